/** Parser for options that take a comma-separated list. */
import { InvalidArgumentError } from 'commander';

/** Returns a parser for a comma-separated list. If `allowed` is given, every item must be in it. */
export const commaSeparatedList =
  (allowed?: readonly string[]) =>
  (text: string, previous: readonly string[] = []): string[] => {
    const items = text.split(',').filter((item) => item !== '');
    const invalid = allowed && items.find((item) => !allowed.includes(item));
    if (invalid !== undefined || items.length === 0) {
      throw new InvalidArgumentError(
        `"${invalid ?? text}" is not one of ${allowed?.join(', ') ?? 'the allowed values'}.`,
      );
    }
    return [...previous, ...items];
  };

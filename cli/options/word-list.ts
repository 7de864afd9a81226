/** Parser for options that take a comma-separated list. */
import { InvalidArgumentError } from 'commander';

/** Returns a parser for a comma-separated list. If `allowed` is given, every item must be in it. */
export const listOf =
  (known?: readonly string[]) =>
  (text: string, before: readonly string[] = []): string[] => {
    const words = text.split(',').filter((word) => word !== '');
    const strange = known && words.find((word) => !known.includes(word));
    if (strange !== undefined || words.length === 0) {
      throw new InvalidArgumentError(
        `"${strange ?? text}" is not one of ${known?.join(', ') ?? 'the allowed values'}.`,
      );
    }
    return [...before, ...words];
  };

/** Parser for options that take a comma-separated list. */
import { InvalidArgumentError } from 'commander';

/** Returns a parser for a comma-separated list. If `allowed` is given, every item must be in it. */
export const commaSeparatedList =
  (allowed?: readonly string[]) =>
  (text: string, previous: readonly string[] = []): string[] => {
    const items = text
      .split(',')
      .map((item) => item.trim())
      .filter((item) => item !== '');
    const invalid = items.length === 0 ? text : items.find((item) => !allowed?.includes(item));
    if (allowed && invalid !== undefined)
      throw new InvalidArgumentError(`"${invalid}" is not one of ${allowed.join(', ')}.`);
    if (items.length === 0) throw new InvalidArgumentError('The list is empty.');
    return [...previous, ...items];
  };

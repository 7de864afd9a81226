/** Options that take several words, separated by commas. */
import { InvalidArgumentError } from 'commander';

/** Words separated by commas; only `known` ones and `all`, if there are some. */
export const listOf =
  (known?: readonly string[]) =>
  (text: string, before: readonly string[] = []): string[] => {
    const words = text.split(',').filter((word) => word !== '');
    const strange = known && words.find((word) => !known.includes(word));
    if (strange !== undefined || words.length === 0) {
      throw new InvalidArgumentError(
        `"${strange ?? text}" is none of ${known?.join(', ') ?? 'them'}.`,
      );
    }
    return [...before, ...words];
  };

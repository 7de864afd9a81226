/**
 * Finds out whether an operator named the district file in the wrong place. Some commands take it
 * first, others last.
 */
import { extname } from 'node:path';

/**
 * Returns the arguments with the file in its right place, if `missing` was taken for the district
 * file and another argument is a file. Whoever typed an extension meant a file.
 */
export const reorderArguments = (
  args: readonly string[],
  missing: string,
  isFile: (name: string) => boolean,
): string[] | undefined => {
  if (extname(missing) !== '') return undefined;
  const place = args.indexOf(missing);
  const file = args.find((arg) => isFile(arg));
  if (place < 0 || file === undefined) return undefined;
  const others = args.filter((arg) => arg !== file);
  return [...others.slice(0, place), file, ...others.slice(place)];
};

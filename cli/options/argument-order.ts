/**
 * Detects a district file that was passed in the wrong argument position. Some commands take the
 * file first, others last.
 */
import { extname } from 'node:path';

/**
 * Returns the arguments with the district file moved to the correct position, if `missing` was
 * parsed as the district file and another argument is an existing file. Returns undefined if
 * `missing` has an extension, because the user then intended it as a file name.
 */
export const reorderArguments = (
  args: readonly string[],
  missing: string,
  isFile: (name: string) => boolean,
): string[] | undefined => {
  if (extname(missing) !== '') return undefined;
  const index = args.indexOf(missing);
  const file = args.find((arg) => isFile(arg));
  if (index < 0 || file === undefined) return undefined;
  const others = args.filter((arg) => arg !== file);
  return [...others.slice(0, index), file, ...others.slice(index)];
};

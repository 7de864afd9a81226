/**
 * Detects a district file that was passed in the wrong argument position. Some commands take the
 * file first, others last.
 */
import { extname } from 'node:path';

/**
 * Suggests a corrected argument list if the district file was passed in the wrong position. The
 * parameter `missing` is the argument that was taken as the district file, but names no existing
 * file. If another argument names an existing file, the suggestion moves it to the district file's
 * position. Returns undefined if `missing` has a file extension, because the user then intended it
 * as a file name.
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

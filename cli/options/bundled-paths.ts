/**
 * Adapts the examples in the help to the working directory. They name the bundled files as seen from
 * the root of a clone, but an installed package has them elsewhere.
 */
import { relative, sep } from 'node:path';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { quoteLocalArgument } from '../../runtime/io/local-command.ts';

const BUNDLED_PATH = /(?<= )(districts|examples)\/[\w./-]+/g;

/** Makes the paths of bundled files relative if they are below `directory`, and else absolute. */
export const locateBundledFiles = (text: string, directory: string): string =>
  text.replace(BUNDLED_PATH, (path) => {
    const absolute = resolvePackagePath(path);
    const below = relative(directory, absolute);
    return quoteLocalArgument((below.startsWith('..') ? absolute : below).replaceAll(sep, '/'));
  });

/** Copies the type declarations of bundled packages into the build, because users lack the packages. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { ResolverFactory } from 'rolldown/experimental';
import { DECLARATION_IMPORT } from './library-files.ts';

const TYPES_FOLDER = 'dist/types';
const UP_TO_PACKAGE = /^.*?\/node_modules\//;

const resolver = new ResolverFactory({ conditionNames: ['import', 'node'], symlinks: false });

/**
 * Makes the declarations `files` import the copies, and follows the imports of each copy.
 *
 * @returns The paths of the originals.
 */
export const bundleTypes = (
  files: Iterable<string>,
  isBundled: (specifier: string) => boolean,
): string[] => {
  const originals = new Map([...files].map((file) => [file, file]));
  for (const [file, original] of originals) {
    const text = readFileSync(original, 'utf8');
    const adapted = text.replace(DECLARATION_IMPORT, (match, named?: string, inline?: string) => {
      const specifier = named ?? inline ?? '';
      if (specifier.startsWith('.') ? file === original : !isBundled(specifier)) return match;
      const path = resolver
        .resolveDtsSync(resolve(original), specifier)
        .path?.replaceAll('\\', '/');
      if (!path?.includes('/node_modules/')) return match;
      const copy = `${TYPES_FOLDER}/${path.replace(UP_TO_PACKAGE, '').replaceAll('node_modules/', '')}`;
      originals.set(copy, path);
      const script = copy.replace(/\.d\.([cm]?)ts$/, '.$1js');
      return `${match.slice(0, -specifier.length)}./${posix.relative(posix.dirname(file), script)}`;
    });
    if (file === original && adapted === text) continue;
    mkdirSync(posix.dirname(file), { recursive: true });
    writeFileSync(file, adapted);
  }
  return [...originals].filter(([file, original]) => file !== original).map(([, path]) => path);
};

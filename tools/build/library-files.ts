/**
 * Finds the modules that the library's entry points need. `tsc` emits all modules, because the tools
 * import them, but the package leaves out the others. The commands have bundles of their own.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { posix } from 'node:path';

/** The programs that the library and the commands start by path. */
const PROGRAMS = [
  'runtime/io/district-program.ts',
  'runtime/io/io-program.ts',
  'xstate-tools/test-generator/command/module-job.ts',
  'xstate-tools/test-generator/command/vitest-program.ts',
];

/** The folders that `tsc` emits for the library and the commands. */
export const LIBRARY_FOLDERS = [
  'actors',
  'cabinet',
  'formats',
  'gateways',
  'library',
  'machines',
  'protocol',
  'runtime',
  'simulation',
  'studies',
  'transport',
  'xstate-tools',
];

/** A static import, a re-export or a dynamic import, except for one that only has types. */
const SOURCE_IMPORT =
  /^(?:import |(?:import|export)(?! type\b)[^;'=]* from )'([^']+)'|\bimport\(\s*'([^']+)'/gm;
export const DECLARATION_IMPORT =
  /^(?:import|export)[^;'"]* from ['"]([^'"]+)|\bimport\(['"]([^'"]+)/gm;

/** The packages that each file imports, for the files that are reachable from some roots. */
type PackagesByFile = ReadonlyMap<string, readonly string[]>;

const followImports = (roots: readonly string[], pattern: RegExp, suffix: string) => {
  const reached = new Map(roots.map((root): [string, string[]] => [root, []]));
  for (const [file, packages] of reached) {
    for (const [, named, dynamic] of readFileSync(file, 'utf8').matchAll(pattern)) {
      const specifier = named ?? dynamic ?? '';
      const target = posix.join(file, '..', specifier).replace(/\.[jt]s$/, suffix);
      if (!specifier.startsWith('.')) packages.push(specifier);
      else if (target.endsWith(suffix) && !reached.has(target)) reached.set(target, []);
    }
  }
  return reached;
};

const ENTRY_POINTS = readdirSync('library')
  .filter((name) => name.endsWith('.ts'))
  .map((name) => `library/${name}`);

const emittedPathOf = (source: string, suffix: string) => `dist/${source.replace(/\.ts$/, suffix)}`;

export const findLibrarySources = (): PackagesByFile =>
  followImports([...ENTRY_POINTS, ...PROGRAMS], SOURCE_IMPORT, '.ts');

/** The result is empty after a build without declarations. */
export const findLibraryDeclarations = (): string[] => {
  const roots = ENTRY_POINTS.map((source) => emittedPathOf(source, '.d.ts')).filter((path) =>
    existsSync(path),
  );
  return [...followImports(roots, DECLARATION_IMPORT, '.d.ts').keys()];
};

/** Lists the unneeded files in an `.npmignore` for each folder, because one long list is slow. */
export const ignoreOtherFiles = (
  sources: readonly string[],
  declarations: readonly string[],
): void => {
  const scripts = sources.map((source) => emittedPathOf(source, '.js'));
  const needed = new Set([...scripts, ...declarations]);
  const folders = new Set(LIBRARY_FOLDERS.map((name) => `dist/${name}`));
  for (const folder of folders) {
    const ignored: string[] = [];
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = `${folder}/${entry.name}`;
      if (entry.isDirectory()) folders.add(path);
      else if (/\.(js|d\.ts)$/.test(path) && !needed.has(path)) ignored.push(`/${entry.name}\n`);
    }
    writeFileSync(`${folder}/.npmignore`, ignored.join(''));
  }
};

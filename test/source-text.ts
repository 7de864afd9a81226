/** Reads the repository's source files, with and without comments, and extracts their imports. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, posix, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('..', import.meta.url));

export interface Source {
  readonly path: string;
  readonly folder: string;
  readonly text: string;
  /** The source text without comments. In `bare`, string literals are also emptied. */
  readonly code: string;
  readonly bare: string;
}

export const readSource = (path: string, folder: string): Source => {
  const text = readFileSync(join(ROOT, path), 'utf8');
  const code = text.replace(/\/\*[\s\S]*?\*\//g, '').replace(/(^|\s)\/\/.*$/gm, '');
  const bare = code.replace(/'(?:[^'\\\n]|\\.)*'/g, "''").replace(/`[^`]*`/g, '``');
  return { path, folder, text, code, bare };
};

export const readFolder = (folder: string): Source[] =>
  readdirSync(join(ROOT, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.tsx?$/.test(entry.name))
    .filter(({ parentPath }) => !parentPath.includes(join('released', 'fixtures')))
    .map((entry) => join(entry.parentPath, entry.name).slice(ROOT.length).replaceAll(sep, '/'))
    .map((path) => readSource(path, folder));

export interface Import {
  readonly from: string;
  /** A path relative to the repository root, or a package name. */
  readonly to: string;
  readonly isLocal: boolean;
  readonly isType: boolean;
  /** True for `import()`, which loads the module only when it is called. */
  readonly isDynamic: boolean;
}

export const importsOf = ({ path, code }: Source): Import[] => {
  const found = [
    ...code.matchAll(/(?:^|\n)(import|export)( type)?\s[^;'"]*?from\s+['"]([^'"]+)['"]/g),
    ...code.matchAll(/(?:^|\n)(import)()\s+['"]([^'"]+)['"]/g),
    ...code.matchAll(/\b(import)()\(\s*['"]([^'"]+)['"]/g),
  ];
  return found.map(([text, , type, to = '']) => {
    const isLocal = to.startsWith('.');
    const target = isLocal ? posix.join(dirname(path), to) : to;
    const isType = type !== undefined && type !== '';
    return { from: path, to: target, isLocal, isType, isDynamic: text.startsWith('import(') };
  });
};

/**
 * Decides which copy of XState the built library loads. The source imports it by name, and
 * the build redirects those imports to files in `dist/runtime/packages`.
 *
 * The library runs on the project's XState where it can, so that both share one copy. Otherwise it
 * uses a bundled copy, because a package manager may provide any version for a peer dependency.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import * as xstate from 'xstate';
import manifest from 'xstate/package.json' with { type: 'json' };
import { LIBRARY_FOLDERS } from './library-files.ts';

export const PACKAGES_FOLDER = 'dist/runtime/packages';

/** The bundled copy of XState, by file name. XState 5.19 has no `xstate/graph`. */
export const BUNDLED_XSTATE = { 'bundled-xstate': 'xstate', 'xstate-graph': 'xstate/graph' };

/** The modules that choose a copy of XState, each with the project's versions that it accepts. */
const XSTATE_CHOICES = {
  // Simulations need compiled machines, which work only with the minor version of this build.
  xstate: new RegExp(`^${manifest.version.split('.', 2).join('\\.')}\\.`),
  'cluster-xstate': /^5\.(19|[2-9]\d|\d{3})\./,
};

/** The file that the library imports in place of a module of XState. */
export const REDIRECTS: Readonly<Record<string, string>> = {
  xstate: 'xstate',
  'xstate/graph': 'xstate-graph',
  'xstate/package.json': 'xstate',
};

const XSTATE_NAMES = Object.keys(xstate).filter((name) => /^(?!default$)[a-z]\w*$/i.test(name));

/** The default export stands in for the manifest of the chosen copy. */
const formatChoice = (versions: RegExp): string =>
  [
    "import * as project from 'xstate';",
    "import manifest from 'xstate/package.json' with { type: 'json' };",
    "import * as bundled from './bundled-xstate.js';",
    `const usesProject = ${versions}.test(manifest.version);`,
    `export const { ${XSTATE_NAMES.join(', ')} } = usesProject ? project : bundled;`,
    `export default { version: usesProject ? manifest.version : '${manifest.version}' };\n`,
  ].join('\n');

const IMPORT = /^((?:import|export|\}).*? from )'([^'.]+[^']*)'( with \{ type: 'json' \})?/gm;

/** Returns the specifier with which the built `file` imports the file `name` of the packages. */
export const formatRedirect = (file: string, name: string): string =>
  `./${relative(dirname(file), PACKAGES_FOLDER).replaceAll('\\', '/')}/${name}.js`;

const redirect = (file: string, text: string): string =>
  text.replace(IMPORT, (line, start: string, specifier: string) => {
    const name = REDIRECTS[specifier];
    return name ? `${start}'${formatRedirect(file, name)}'` : line;
  });

const NO_CHECK = '// @ts-nocheck\n';

/**
 * The inferred type of a machine has the type arguments of this build's XState. With an earlier
 * XState, it becomes `any`, instead of failing a project that does not set `skipLibCheck`.
 */
const tolerateOtherXState = (text: string): string =>
  text.includes('import("xstate")') && !text.startsWith(NO_CHECK) ? NO_CHECK + text : text;

/** Writes the modules that choose XState, and adapts what `tsc` has emitted. */
export const redirectImports = (): void => {
  for (const folder of LIBRARY_FOLDERS) {
    for (const name of readdirSync(join('dist', folder), { recursive: true, encoding: 'utf8' })) {
      if (!/\.(js|d\.ts)$/.test(name)) continue;
      const file = join('dist', folder, name);
      const text = readFileSync(file, 'utf8');
      const adapted = name.endsWith('.js') ? redirect(file, text) : tolerateOtherXState(text);
      if (adapted !== text) writeFileSync(file, adapted);
    }
  }
  mkdirSync(PACKAGES_FOLDER);
  for (const [name, versions] of Object.entries(XSTATE_CHOICES))
    writeFileSync(join(PACKAGES_FOLDER, `${name}.js`), formatChoice(versions));
};

/**
 * A bundler plugin that decides which copy of XState the library loads. The library runs on the
 * project's XState where it can, so that both share one copy. Otherwise it uses a bundled copy,
 * because a package manager may provide any version for a peer dependency.
 */
import type { Plugin } from 'rolldown';
import * as xstate from 'xstate';
import manifest from 'xstate/package.json' with { type: 'json' };

/** The name of the entry that contains the bundled copy. It is beside the library's chunks. */
export const BUNDLED_XSTATE = 'bundled-xstate';

/** Simulations need compiled machines, which work only with the minor version of this build. */
export const SAME_MINOR_VERSION = new RegExp(`^${manifest.version.split('.', 2).join('\\.')}\\.`);

const CHOICE = '\0xstate';
const NAMES = Object.keys(xstate).filter((name) => /^(?!default$)[a-z]\w*$/i.test(name));

/** The default export stands in for the manifest of the chosen copy. */
const formatChoice = (versions: RegExp): string => `
  import * as project from 'xstate';
  import manifest from 'xstate/package.json' with { type: 'json' };
  import * as bundled from './${BUNDLED_XSTATE}.js';
  const usesProject = ${versions}.test(manifest.version);
  export const { ${NAMES.join(', ')} } = usesProject ? project : bundled;
  export default { version: usesProject ? manifest.version : '${manifest.version}' };`;

/** @param versions - The project's versions that are accepted. */
export const chooseXState = (versions: RegExp): Plugin => ({
  name: 'xstate-choice',
  resolveId: {
    filter: { id: new RegExp(`^xstate(/package\\.json)?$|/${BUNDLED_XSTATE}\\.js$`) },
    handler: (id, importer) => {
      if (importer === undefined) return null;
      return importer === CHOICE ? { id, external: 'absolute' } : CHOICE;
    },
  },
  load: { filter: { id: /^\0xstate$/ }, handler: () => formatChoice(versions) },
});

/** Identifies what decides the result of a run, so that a stored run is reused only if that is equal. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { computeDigest } from '../run-cache.ts';

/** The SUMO tools write the time and their temporary paths into comments. */
export const digestScenario = (file: string): string => {
  const folder = dirname(file);
  const texts = readdirSync(folder)
    .sort()
    .map((name) => readFileSync(join(folder, name), 'latin1'));
  return computeDigest(texts.join('\n').replace(/<!--.*?-->/gs, ''));
};

/** Matches static and dynamic imports. A match inside a comment or a string only adds to the digest. */
const IMPORT = /\b(?:from|import)\s*\(?\s*['"]([^'"\n]+)['"]/g;
const TYPE_IMPORT = /^(?:import|export) type \{[^;]*;/gm;
const PACKAGE_NAME = /^(@[^/]+\/)?[^/]+/;

/**
 * Covers a module, the modules that it imports directly or indirectly, and the versions of the
 * packages that they import. A change to any other code keeps the digest, and so does one to a file
 * whose path does not match `covered`.
 */
export const digestModule = (entry: string, covered = /./): string => {
  const files = new Set([entry]);
  const parts: string[] = [];
  // Iterating a set also visits the members that the loop adds.
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    if (covered.test(file)) parts.push(text);
    for (const [, specifier = ''] of text.replace(TYPE_IMPORT, '').matchAll(IMPORT)) {
      const isLocal = specifier.startsWith('.');
      const path = isLocal
        ? join(dirname(file), specifier)
        : resolvePackagePath(`node_modules/${PACKAGE_NAME.exec(specifier)?.[0]}/package.json`);
      if (existsSync(path) && /\.(ts|json)$/.test(path)) files.add(path);
    }
  }
  return computeDigest(parts.join('\n'));
};

/** The code that runs and measures SUMO's own programs. */
const BASELINE_CODE = /[/\\](studies.(drive|comparison)|formats.sumo|simulation.traffic)[/\\]/;

/**
 * The worker imports all the code that a run executes, and no command, web UI or table. A baseline
 * has no nodes, so its runs outlast a change to them.
 */
export const digestRunCode = (): Record<'nodes' | 'baseline', string> => {
  const worker = resolvePackagePath('tools/bench/control/run-worker.ts');
  return { nodes: digestModule(worker), baseline: digestModule(worker, BASELINE_CODE) };
};

/** Reads the worker's files from its tutorial, which is their only source for tests and pictures. */
import { readFileSync } from 'node:fs';
import { resolvePackagePath } from '../../runtime/files/installation.ts';

export const WORKER_TUTORIAL = 'docs/start/first-worker.md';

const page = readFileSync(resolvePackagePath(WORKER_TUTORIAL), 'utf8');
const [machine = '', worker = '', inspection = '', alphabets = '', tests = ''] = [
  ...page.matchAll(/^```ts\n(.*?)^```$/gms),
].map(([, block]) => block);

/** `machine.ts` with its alphabet, `worker.ts`, and the end of the generated test file. */
export const workerSources = { machine: `${machine}\n${alphabets}`, worker, tests };

const replaceOrThrow = (source: string, old: string | RegExp, replacement: string): string => {
  const changed = source.replace(old, () => replacement);
  if (changed === source) throw new Error(`the code of ${WORKER_TUTORIAL} lacks ${old}`);
  return changed;
};

/** Returns `machine.ts` with other options of the member in place of the cluster's name. */
export const configureMachine = (memberOptions: string): string =>
  replaceOrThrow(workerSources.machine, "cluster: 'workers'", memberOptions);

/** Returns `worker.ts` as changed for the inspector. `urlExpression` is source code. */
export const addInspector = (urlExpression: string): string =>
  replaceOrThrow(
    worker,
    /^const actor = .*\n/m,
    replaceOrThrow(inspection, 'createInspector()', `createInspector({ url: ${urlExpression} })`),
  );

/** Returns `machine.ts` after the tutorial's diff. */
export const plantMistake = (): string => {
  const [, removed = '', added = ''] = /^```diff\n-(.*)\n\+(.*)$/m.exec(page) ?? [];
  return replaceOrThrow(workerSources.machine, removed, added);
};

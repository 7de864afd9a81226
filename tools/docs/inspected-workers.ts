/** Runs the README's `worker.ts` with the changes that the manual gives for inspecting it. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resolvePackagePath } from '../../runtime/files/installation.ts';

export const WORKER_IDS = ['w1', 'w2', 'w3'];

const readProgram = (page: string): string =>
  /```ts\n(.*?)```/s.exec(readFileSync(resolvePackagePath(page), 'utf8'))?.[1] ?? '';

interface Options {
  /** An empty folder, which becomes a project that has Greenwave installed. */
  readonly folder: string;
  readonly inspectorUrl: string;
  readonly discoveryPort: number;
}

/** Starts one process for each of `WORKER_IDS`. */
export const startWorkers = (options: Options): Map<string, ChildProcess> => {
  const { folder, inspectorUrl, discoveryPort } = options;
  const worker = readProgram('README.md')
    .replace(/^const actor = .*/ms, () => readProgram('docs/start/own-machines.md'))
    .replace('createInspector()', `createInspector({ url: '${inspectorUrl}' })`)
    .replace("cluster: 'workers'", `$&, discovery: { port: ${discoveryPort} }`);
  writeFileSync(join(folder, 'worker.ts'), worker);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(resolvePackagePath('./'), join(folder, 'node_modules/greenwave'), 'junction');
  symlinkSync(
    resolvePackagePath('node_modules/xstate'),
    join(folder, 'node_modules/xstate'),
    'junction',
  );
  const jiti = resolvePackagePath('node_modules/jiti/lib/jiti-cli.mjs');
  return new Map(
    WORKER_IDS.map((id) => [
      id,
      spawn(process.execPath, [jiti, 'worker.ts', id], {
        cwd: folder,
        stdio: ['ignore', 'ignore', 'inherit'],
      }),
    ]),
  );
};

/** Runs the tutorial's worker in three processes that report to an inspector. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { addInspector, configureMachine } from './worker-tutorial.ts';

export const WORKER_IDS = ['w1', 'w2', 'w3'];

interface Options {
  /** An empty folder, which becomes a project that has Greenwave installed. */
  readonly folder: string;
  readonly inspectorUrl: string;
  readonly discoveryPort: number;
}

/** Starts one process for each of `WORKER_IDS`. */
export const startWorkers = (options: Options): Map<string, ChildProcess> => {
  const { folder, inspectorUrl, discoveryPort } = options;
  const memberOptions = `cluster: 'workers', discovery: { port: ${discoveryPort} }`;
  writeFileSync(join(folder, 'machine.ts'), configureMachine(memberOptions));
  writeFileSync(join(folder, 'worker.ts'), addInspector(`'${inspectorUrl}'`));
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

/** A user's project with the tarball and the programs of the worker and cluster tutorials. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { addInspector, configureMachine, workerSources } from '../../tools/docs/worker-tutorial.ts';
import { blocksOf } from '../docs/blocks.ts';
import { discoveryPort } from '../ports.ts';
import { ROOT } from '../source-text.ts';

export const FORMATS = ['esm', 'cjs'] as const;
export const locateTool = (name: string): string => join(ROOT, 'node_modules/.bin', name);
export const nameBundle = (program: string, format: string): string =>
  `bundles/${program}.${format === 'esm' ? 'mjs' : 'cjs'}`;

/** Prints whether `clusterMember` creates its actors with the project's copy of XState. */
const SHARING = `import { clusterMember } from 'greenwave/cluster';
import { Actor, createActor } from 'xstate';
const inspect = ({ actorRef }) => { console.log(actorRef instanceof Actor); process.exit(); };
createActor(clusterMember, { input: { cluster: 'sharing', id: 'a', inspect } }).start();`;

/** Compiles only if the member has kept its types. */
const MISUSE = `import { type ClusterEvent, clusterMember } from 'greenwave/cluster';
import type { InputFrom } from 'xstate';
type Accepts<Type, Value> = [Value] extends [Type] ? true : false;
export const id: Accepts<InputFrom<typeof clusterMember>['id'], 1> = false;
export const event: Accepts<ClusterEvent['type'], 'cluster.unknown'> = false;`;

const JOINING = `import { joinCluster } from 'greenwave/cluster';
const onEvent = ({ type }) => type === 'election.elected' && console.log('w1 starts the job');
const member = await joinCluster({ OPTIONS, id: 'w1', onEvent });
process.once('SIGTERM', () => member.stop().then(() => console.log('w1 stops the job')));`;

let tarball: Buffer | undefined;

export class InstalledProject {
  readonly folder = mkdtempSync(join(tmpdir(), 'greenwave project-'));
  readonly #env: NodeJS.ProcessEnv;

  /** Packs `greenwave.tgz`. The worker gets a store, and a cluster that no other test has. */
  constructor(env: NodeJS.ProcessEnv = {}) {
    this.#env = { ...process.env, XDG_STATE_HOME: join(this.folder, 'state'), ...env };
    tarball ??= this.#pack();
    writeFileSync(join(this.folder, 'greenwave.tgz'), tarball);
    const [simulation = ''] = blocksOf('docs/start/first-cluster.md', 'ts');
    const options = `cluster: 'installed', data: 'data', discovery: { port: ${discoveryPort(0)} }`;
    this.write('package.json', '{ "type": "module" }');
    this.write('machine.ts', configureMachine(options));
    this.write('worker.ts', workerSources.worker);
    this.write('inspected.ts', addInspector('process.argv[3]'));
    this.write('simulation.ts', simulation);
    // CommonJS has no top-level await.
    this.write('wrapped.ts', `${simulation.replace('\n\n', '\n(async () => {')}})();`);
    this.write('misuse.ts', MISUSE);
    this.write('sharing.js', SHARING);
    this.write('joining.js', JOINING.replace('OPTIONS', options));
  }

  #pack(): Buffer {
    this.run('npm', 'pack', '--ignore-scripts', '--silent', ROOT);
    return readFileSync(join(this.folder, readdirSync(this.folder)[0] ?? ''));
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.folder, name), text);
  }

  /** Returns what the command prints, including its warnings. Fails unless it succeeds. */
  run(program: string, ...args: string[]): string {
    const options = { cwd: this.folder, env: this.#env, encoding: 'utf8' } as const;
    const { stdout, stderr, status } = spawnSync(program, args, options);
    expect(status, stdout + stderr).toBe(0);
    return stdout + stderr;
  }

  /** Compiles the programs strictly, together with the declarations of all packages. */
  compile(...options: string[]): void {
    const strict = ['--strict', '--module', 'nodenext', '--target', 'es2025', '--types', 'node'];
    const files = ['worker.ts', 'inspected.ts', 'simulation.ts', 'wrapped.ts', 'misuse.ts'];
    this.run(locateTool('tsc'), '--ignoreConfig', ...strict, ...options, ...files);
  }

  /** Any warning fails, such as that of machines that are not compiled. */
  expectElection(...command: [string, ...string[]]): void {
    const printed = this.run(...command).replace(/^n\d |\n$/gm, '');
    const roles = printed.match(/leader|follower/g)?.sort();
    expect(roles, printed).toEqual(['follower', 'follower', 'leader']);
    expect(printed).not.toMatch(/greenwave|warning/i);
  }

  /** Runs a worker until it has the job, stops it, and expects no other output. */
  async expectJob(program: string, ...args: string[]): Promise<void> {
    const child = spawn(program, args, { cwd: this.folder, env: this.#env });
    onTestFinished(() => void child.kill('SIGKILL'));
    const closed = once(child, 'close');
    let printed = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (bytes) => {
        printed += bytes;
      });
    await vi.waitUntil(() => printed !== '' || child.exitCode !== null, 120_000);
    child.kill('SIGTERM');
    await closed;
    expect(printed).toBe('w1 starts the job\nw1 stops the job\n');
  }
}

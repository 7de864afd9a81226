/**
 * A process that opens a store on request, with strace attached for the time of that start. It is
 * replaced only when a fault has killed it, because loading Node.js costs more than an opening.
 */
import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { logKey } from '../../../machines/cluster/consensus/log.ts';

/** Only root may attach to a process that is not its child. */
export const canTrace =
  process.geteuid?.() === 0 &&
  spawnSync('strace', ['-qq', '-e', 'trace=none', 'true']).status === 0;

/** For each line of input, opens the store and appends an entry. Prints what it has been told. */
const PROGRAM = `
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
const [module, directory] = process.argv.slice(1);
const { openLevelStore } = await import(module);
const print = (value) => writeSync(1, JSON.stringify(value) + '\\n');
print(null);
for await (const leader of createInterface({ input: process.stdin })) {
  const store = await openLevelStore(directory, () => {});
  print({ loss: store.recovered.loss });
  const index = String(store.recovered.log.entries.length + 1);
  const key = 'log/' + index.padStart(${logKey(1).length - 'log/'.length}, '0');
  const puts = [{ key, value: { term: 1, command: { kind: 'term.open', leader } } }];
  const isDone = await new Promise((resolve) =>
    store.write({ puts, removes: [] }, () => resolve(true), () => resolve(false)));
  if (isDone && !store.isVolatile) print({ confirmed: leader, id: store.id });
  await store.close();
  print(null);
}
`;

export interface Line {
  readonly loss?: string;
  readonly confirmed?: string;
  readonly id?: string;
}

class Opener {
  readonly child: ChildProcessWithoutNullStreams;
  readonly closed: Promise<unknown>;
  errors = '';
  readonly #lines: AsyncIterator<string>;

  constructor(module: string, directory: string) {
    const args = ['--input-type=module', '--eval', PROGRAM, module, directory];
    // strace counts the calls of each thread, so one thread does all file I/O.
    const env = { ...process.env, UV_THREADPOOL_SIZE: '1' };
    this.child = spawn(process.execPath, args, { env });
    this.closed = once(this.child, 'close');
    this.child.stderr.on('data', (data) => {
      this.errors += data;
    });
    this.#lines = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]();
  }

  /** Reads until the process is idle or has ended. */
  async read(): Promise<{ lines: Line[]; isAlive: boolean }> {
    const lines: Line[] = [];
    for (;;) {
      const { done, value } = await this.#lines.next();
      if (done || value === 'null') return { lines, isAlive: !done };
      lines.push(JSON.parse(value));
    }
  }
}

export class TracedOpener {
  readonly #module: string;
  readonly #directory: string;
  readonly #traceFile: string;
  #opener: Opener | undefined;

  /** @param build The checkout whose `openLevelStore` runs. */
  constructor(build: string, directory: string, traceFile: string) {
    this.#module = pathToFileURL(join(build, 'runtime/district/store/district-store.ts')).href;
    this.#directory = directory;
    this.#traceFile = traceFile;
  }

  /** Runs one start under these options of strace. Throws if anything but `SIGKILL` ends it. */
  async start(name: string, options: readonly string[]): Promise<{ lines: Line[]; trace: string }> {
    if (!this.#opener) {
      this.#opener = new Opener(this.#module, this.#directory);
      await this.#opener.read();
    }
    const opener = this.#opener;
    const target = ['-f', '-b', 'execve', '-p', `${opener.child.pid}`, '-o', this.#traceFile];
    const strace = spawn('strace', [...target, ...options]);
    const detached = once(strace, 'close');
    // Its first line says that it has attached to all threads.
    await once(createInterface({ input: strace.stderr }), 'line');
    opener.child.stdin.write(`${name}\n`);
    const { lines, isAlive } = await opener.read();
    if (isAlive) strace.kill();
    else this.#opener = undefined;
    await Promise.all([detached, isAlive || opener.closed]);
    if (!isAlive && opener.child.signalCode !== 'SIGKILL') throw new Error(opener.errors);
    return { lines, trace: readFileSync(this.#traceFile, 'utf8') };
  }

  async stop(): Promise<void> {
    this.#opener?.child.kill();
    await this.#opener?.closed;
  }
}

/** A process of any program, measured from outside by what Linux knows of it. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

/** Linux counts processor time in hundredths of a second for every program that asks. */
const TICK_MS = 10;
/** How many lines are shown of a process that ended by itself. */
const LAST_LINES_MAX = 5;

/** The processor time in `/proc/PID/stat`: of the program and of the kernel for it. In ms. */
export const cpuMsIn = (stat: string): number => {
  // The name of the program stands in brackets and may contain anything.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
};

/** The resident memory in `/proc/PID/status`. In MB. */
export const residentMBIn = (status: string): number =>
  (Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1]) * 1024) / 1e6;

const running = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

export class MeasuredProcess {
  readonly #child: ChildProcess;
  #isEnding = false;

  /**
   * `heard` gets every line that the process prints. Its environment is empty but for the path,
   * because settings and proxies of this machine's user would change what is measured.
   */
  constructor(program: string, args: readonly string[], heard: (line: string) => void = () => {}) {
    const env = { PATH: process.env['PATH'], TZ: 'UTC' };
    // In a group of its own, because Ctrl-C is for this process, which then ends all others.
    const child = spawn(program, args, { env, detached: true, stdio: ['pipe', 'pipe', 'pipe'] });
    this.#child = child;
    running.add(child);
    const last: string[] = [];
    for (const input of [child.stdout, child.stderr]) {
      createInterface({ input }).on('line', (line) => {
        last.push(line);
        if (last.length > LAST_LINES_MAX) last.shift();
        heard(line);
      });
    }
    child.on('close', () => {
      running.delete(child);
      // Nobody waits for the end of a server, so this must end the benchmark.
      if (!this.#isEnding) throw new Error([`${program} has ended:`, ...last].join('\n'));
    });
  }

  /** Since its start. Only Linux knows this and the next. */
  get cpuMs(): number {
    return cpuMsIn(this.#told('stat'));
  }

  get residentMB(): number {
    return residentMBIn(this.#told('status'));
  }

  #told(file: string): string {
    if (process.platform !== 'linux') return '';
    return readFileSync(`/proc/${this.#child.pid}/${file}`, 'utf8');
  }

  /** Writes a line to its standard input. */
  order(line: string): void {
    this.#child.stdin?.write(`${line}\n`);
  }

  signal(name: NodeJS.Signals): void {
    this.#child.kill(name);
  }

  /** Ends it at once, and resolves when it is gone. */
  async kill(): Promise<void> {
    this.#isEnding = true;
    const closed = once(this.#child, 'close');
    this.#child.kill('SIGKILL');
    await closed;
  }
}

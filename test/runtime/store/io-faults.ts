/**
 * Fails each system call that an opening makes on a store's files, as SQLite tests its I/O. strace
 * finds the calls and injects the faults, so the test knows nothing of how a store is opened.
 */
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { logKey } from '../../../machines/cluster/consensus/log.ts';
import { openLevelStore } from '../../../runtime/district/store/district-store.ts';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { type Line, TracedOpener } from './traced-opener.ts';

export const SCENARIOS = ['used', 'new', 'corrupt'] as const;
export type Scenario = (typeof SCENARIOS)[number];

const EFFECTS = ['error=EIO', 'error=ENOSPC', 'signal=KILL'] as const;
const STARTS = 3;

export interface Fault {
  readonly call: string;
  readonly nth: number;
  readonly effect: (typeof EFFECTS)[number];
}

const entry = (leader: string) => ({ term: 1, command: { kind: 'term.open', leader } });

const readFiles = (folder: string) =>
  Object.fromEntries(
    readdirSync(folder)
      .filter((name) => name !== 'LOCK' && name !== 'CREATED')
      .map((name) => [name, readFileSync(join(folder, name), 'hex')]),
  );

export class FaultBench {
  readonly #scenario: Scenario;
  readonly #opener: TracedOpener;
  readonly #template: string;
  readonly #parent: string;
  readonly #store: string;
  readonly #paths = new Set<string>();
  #stored: Line[] = [];

  /** @param build The checkout whose opening gets the faults. */
  constructor(folder: string, scenario: Scenario, build = resolvePackagePath('./')) {
    this.#scenario = scenario;
    this.#template = join(folder, 'template');
    this.#parent = join(folder, 'disk');
    this.#store = join(this.#parent, 'store');
    this.#opener = new TracedOpener(build, this.#store, join(folder, 'trace'));
    onTestFinished(() => this.#opener.stop());
  }

  /** Creates the store, and returns every fault that its opening can meet. */
  async prepare(): Promise<Fault[]> {
    await this.#createTemplate();
    this.#reset();
    for (let start = 0; start < STARTS; start += 1) {
      const { trace } = await this.#opener.start('probe', ['-e', 'trace=%file']);
      for (const [path] of trace.matchAll(/(?<=")\/[^"]*/g))
        if (path.startsWith(this.#parent)) this.#paths.add(path);
    }
    this.#reset();
    const options = ['-e', 'trace=%file,%desc', ...this.#listFilters()];
    const { trace } = await this.#opener.start('probe', options);
    const counts = new Map<string, number>();
    const faults = new Map<string, Fault[]>();
    const calls = trace.matchAll(/^(\d+) +(\w+)\(/gm);
    for (const [threadCall, , call = ''] of calls) {
      const nth = (counts.get(threadCall) ?? 0) + 1;
      counts.set(threadCall, nth);
      faults.set(
        `${call} ${nth}`,
        EFFECTS.map((effect) => ({ call, nth, effect })),
      );
    }
    return [...faults.values()].flat();
  }

  /** Repeats a fault on successive starts, and checks what a healthy start then finds. */
  async check({ call, nth, effect }: Fault): Promise<void> {
    this.#reset();
    const lines = [...this.#stored];
    const options = ['-e', `trace=${call}`, '-e', `inject=${call}:${effect}:when=${nth}`];
    for (let start = 0; start < STARTS; start += 1) {
      const run = await this.#opener.start(`start${start}`, [...options, ...this.#listFilters()]);
      lines.push(...run.lines);
      if (start === 0) expect(run.trace).toMatch(/INJECTED|by SIGKILL/);
    }
    const store = await openLevelStore(this.#store, () => {});
    await store.close();
    expect(store.isSubstitute).toBeUndefined();
    const leaders = store.recovered.log.entries.map(({ command }) => JSON.stringify(command));
    for (const { confirmed, id } of lines.filter((line) => line.confirmed)) {
      expect(leaders).toContain(JSON.stringify(entry(confirmed ?? '').command));
      expect(store.id).toBe(id);
    }
    this.#checkFiles();
    const losses = [...lines.filter((line) => !line.confirmed), store.recovered].map(
      ({ loss }) => loss,
    );
    if (this.#scenario === 'corrupt') expect(losses).not.toContain(undefined);
    else expect(losses).not.toContain('damagedStore');
    expect(losses.at(-1)).toBe(this.#scenario === 'corrupt' ? 'damagedStore' : undefined);
  }

  /** Nothing is left of the attempts, and a corrupt store has one backup with all its bytes. */
  #checkFiles(): void {
    const paths = [this.#parent, this.#store].flatMap((folder) =>
      readdirSync(folder).map((name) => join(folder, name)),
    );
    const backups = paths.filter((path) => /corrupt-\d+$/.test(path));
    expect(backups.map(readFiles)).toEqual(
      this.#scenario === 'corrupt' ? [readFiles(this.#template)] : [],
    );
    const expected = /\/(store|CONFIRMED|CREATED|CURRENT|LOCK|LOG(\.old)?|.*corrupt-\d+|\d+\.ldb)$/;
    const others = paths.filter((path) => !expected.test(path));
    expect(others.map((path) => path.replace(/.*\/|\d+/g, '')).sort()).toEqual([
      '.log',
      'MANIFEST-',
    ]);
    const { dev, ino } = statSync(this.#store);
    expect(readdirSync('/dev/shm').filter((name) => name.includes(`-${dev}-${ino}-`))).toEqual([]);
  }

  /** The first entry ends up in a table, and the second stays in LevelDB's log. */
  async #createTemplate(): Promise<void> {
    if (this.#scenario === 'new') return;
    for (const [k, confirmed] of ['first', 'second'].entries()) {
      const store = await openLevelStore(this.#template, () => {});
      const puts = [{ key: logKey(k + 1), value: entry(confirmed) }];
      await new Promise<void>((done) => store.write({ puts, removes: [] }, done));
      await store.close();
      this.#stored.push({ confirmed, id: store.id });
    }
    if (this.#scenario === 'used') return;
    this.#stored = [];
    const log = join(
      this.#template,
      readdirSync(this.#template).find((name) => /\.log$/.test(name)) ?? '',
    );
    writeFileSync(log, readFileSync(log).subarray(0, -5));
  }

  #reset(): void {
    rmSync(this.#parent, { recursive: true, force: true });
    mkdirSync(this.#parent);
    if (existsSync(this.#template)) cpSync(this.#template, this.#store, { recursive: true });
  }

  #listFilters(): string[] {
    return [...this.#paths].flatMap((path) => ['-P', path]);
  }
}

/** Returns the faults after which the check fails, each with the first line of its reason. */
export const listFailures = async (bench: FaultBench, faults: readonly Fault[]) => {
  const failures: string[] = [];
  for (const fault of faults) {
    await bench.check(fault).catch(({ message }: Error) => {
      failures.push(`${fault.call} ${fault.nth} ${fault.effect}: ${message.slice(0, 300)}`);
    });
  }
  return failures;
};

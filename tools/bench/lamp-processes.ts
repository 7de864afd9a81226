/**
 * Runs a district as real processes for the lamp latency benchmark: one process for all lamp
 * drivers, and one process with its own store for each node. Child processes are killed by PID,
 * even if the benchmark is interrupted.
 */
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as wait } from 'node:timers/promises';
import type { DistrictFile } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { Stop } from '../../protocol/district/log/route.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { startGreenwave } from '../../runtime/io/process-io.ts';

const POLL_INTERVAL_MS = 50;

export class LampProcesses {
  readonly file: string;
  readonly nodes: readonly string[];
  readonly #folder = mkdtempSync(join(tmpdir(), 'greenwave-bench-'));
  readonly #children = new Map<string, ChildProcess>();
  /** Current lamp states of each intersection. */
  readonly #shown = new Map<string, Readonly<Record<string, string>>>();
  /** Time at which each signal group was last reported green. */
  readonly #lastGreenMs = new Map<string, number>();
  readonly #close = () => this.close();

  constructor(district: DistrictFile) {
    this.file = join(this.#folder, 'district.json');
    writeFileSync(this.file, JSON.stringify(district));
    this.nodes = district.intersections.flatMap((one) => nodesOf(one));
    const options = ['--json', '--latch', join(this.#folder, 'latches')];
    const lamps = this.#spawn('', ['lamps', this.file, ...options]);
    if (lamps.stdout)
      createInterface({ input: lamps.stdout }).on('line', (text) => this.#onJournalLine(text));
    process.once('exit', this.#close);
  }

  start(node: string): void {
    const data = join(this.#folder, node);
    const child = this.#spawn(node, ['node', this.file, node, '--json', '--data', data]);
    child.stdout?.resume();
  }

  kill(node: string): void {
    this.#children.get(node)?.kill('SIGKILL');
    this.#children.delete(node);
  }

  shown(intersection: string): Readonly<Record<string, string>> {
    return this.#shown.get(intersection) ?? {};
  }

  hasLampState(intersection: string): boolean {
    return this.#shown.has(intersection);
  }

  /** True if the signal group has been green since `sinceMs`, a `performance.now()` timestamp. */
  wasGreen({ intersection, group }: Stop, sinceMs: number): boolean {
    return (
      (this.#lastGreenMs.get(`${intersection}/${group}`) ?? Number.NEGATIVE_INFINITY) >= sinceMs
    );
  }

  /** Polls until the condition is true. Throws after `timeoutMs`. */
  async waitUntil(
    describe: () => string,
    condition: () => boolean,
    timeoutMs: number,
  ): Promise<void> {
    for (
      const deadlineMs = performance.now() + timeoutMs;
      !condition();
      await wait(POLL_INTERVAL_MS)
    ) {
      if (performance.now() > deadlineMs)
        throw new Error(`timed out after ${timeoutMs} ms waiting for ${describe()}`);
    }
  }

  close(): void {
    process.off('exit', this.#close);
    for (const child of this.#children.values()) child.kill('SIGKILL');
    this.#children.clear();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #spawn(name: string, args: readonly string[]): ChildProcess {
    // The district's times are implausibly short on purpose.
    const child = startGreenwave([...args, '--timing-warnings', 'none'], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    this.#children.set(name, child);
    return child;
  }

  #onJournalLine(text: string): void {
    const line = JSON.parse(text) as JournalLine;
    if (line.kind !== 'lamps') return;
    this.#shown.set(line.intersection, line.lamps);
    for (const [group, lamp] of Object.entries(line.lamps)) {
      if (lamp === 'green')
        this.#lastGreenMs.set(`${line.intersection}/${group}`, performance.now());
    }
  }
}

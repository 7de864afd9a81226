/**
 * Collects the input for `recorder.py`, an independent lamp checker that shares no code with the
 * system under test. The input lists the journal file of each lamp driver, and the nodes whose
 * signals must keep cycling.
 */
import { execFile } from 'node:child_process';
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { python } from './prerequisites.ts';

const recorder = fileURLToPath(new URL('./recorder.py', import.meta.url));

export interface Finding {
  readonly atMs: number;
  readonly text: string;
}

export interface RecorderResult {
  readonly lines: number;
  /** Number of greens per signal group, keyed by `INTERSECTION/GROUP`. */
  readonly greens: Readonly<Record<string, number>>;
  /** Number of greens granted by the leader that were checked against the recorded lamp states. */
  readonly agreed: number;
  /**
   * Number of signal groups whose node was killed: the total, and how many showed green or amber at
   * that time.
   */
  readonly deaths: { readonly all: number; readonly green: number; readonly amber: number };
  readonly conflicts: readonly Finding[];
  readonly cuts: readonly Finding[];
  readonly overruns: readonly Finding[];
  readonly gaps: readonly Finding[];
}

export interface DriverRecord {
  readonly node: string;
  readonly file: string;
  /** Offset of the driver's monotonic clock from that of the test machine. */
  readonly clockMs: number;
  /** Time at which the lamp driver was killed. */
  readonly endedMs?: number;
}

export interface ServiceInterval {
  readonly node: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A node that was killed while its lamp driver kept running. */
export interface Death {
  readonly node: string;
  readonly atMs: number;
}

/** The input file of `recorder.py`. Timestamps are on the test machine's monotonic clock. */
export interface RecordFile {
  readonly district: string;
  readonly drivers: readonly DriverRecord[];
  readonly serving: readonly ServiceInterval[];
  readonly sinceMs?: number;
  readonly nowMs: number;
  readonly deaths?: readonly Death[];
  readonly agreed?: readonly string[];
}

/** Maximum assumed delay until a journal line has been written to its file. */
const SETTLED_MS = 1000;

/**
 * Reads the test machine's monotonic clock. Each host's clock is this clock plus a fixed offset.
 */
export const machineMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/**
 * Runs the independent lamp checker (`recorder.py`) as a child process and returns its findings.
 */
export const runRecorder = (file: string): Promise<RecorderResult> =>
  new Promise((resolve, reject) => {
    execFile(python, ['-B', recorder, file], { maxBuffer: 1 << 26 }, (error, stdout, stderr) => {
      if (error && error.code !== 1) reject(new Error(`${error.message}\n${stderr}`));
      else resolve(JSON.parse(stdout) as RecorderResult);
    });
  });

export class LampRecord {
  readonly #folder: string;
  readonly #district: string;
  readonly #drivers: DriverRecord[] = [];
  readonly #serving: ServiceInterval[] = [];
  readonly #since = new Map<string, number>();
  readonly #deaths: Death[] = [];
  readonly #agreed: string;

  constructor(folder: string, district: string) {
    this.#folder = folder;
    this.#agreed = join(folder, 'agreed.jsonl');
    this.#district = district;
  }

  /** Registers a lamp driver process, or updates its entry with the time at which it was killed. */
  addDriver(driver: DriverRecord): void {
    const known = this.#drivers.findIndex(({ file }) => file === driver.file);
    this.#drivers.splice(known < 0 ? this.#drivers.length : known, 1, driver);
  }

  /** Records a committed right-of-way command. */
  addCommand(group: string, command: object): void {
    appendFileSync(this.#agreed, `${JSON.stringify({ group, command, heardMs: machineMs() })}\n`);
  }

  /** Records the current time as the time at which a node was killed. */
  addDeath(node: string): void {
    this.#deaths.push({ node, atMs: machineMs() });
  }

  /**
   * Declares that, from now on, the signals of these nodes (and of no others) must keep cycling.
   */
  expectLampsOf(nodes: readonly string[]): void {
    const nowMs = machineMs();
    for (const [node, fromMs] of this.#since) {
      if (nodes.includes(node)) continue;
      this.#serving.push({ node, fromMs, untilMs: nowMs });
      this.#since.delete(node);
    }
    for (const node of nodes) if (!this.#since.has(node)) this.#since.set(node, nowMs);
  }

  /** Returns true if the lamps of all these nodes are currently required to keep cycling. */
  expectsLampsOf(nodes: readonly string[]): boolean {
    return nodes.every((node) => this.#since.has(node));
  }

  async check(sinceMs: number): Promise<RecorderResult> {
    const nowMs = machineMs() - SETTLED_MS;
    const open = [...this.#since].map(([node, fromMs]) => ({ node, fromMs, untilMs: nowMs }));
    const file = join(this.#folder, 'record.json');
    const record: RecordFile = {
      district: this.#district,
      drivers: this.#drivers,
      serving: [...this.#serving, ...open],
      sinceMs,
      nowMs,
      deaths: this.#deaths,
      agreed: existsSync(this.#agreed) ? [this.#agreed] : [],
    };
    writeFileSync(file, JSON.stringify(record));
    return runRecorder(file);
  }
}

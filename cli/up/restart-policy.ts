/**
 * Restarts crashed nodes of `greenwave up`, with exponential backoff and jitter and without a retry
 * limit. A node that was stopped deliberately is not restarted unless `--restart` is given.
 */
import { Option } from 'commander';
import { seconds } from '../options/options.ts';
import type { Ended } from './child-process.ts';

/** Restart delay after the first crash. The delay doubles with each consecutive crash. */
const FIRST_MS = 500;
/** Maximum restart delay. */
const MOST_MS = 30_000;
/** The backoff is reset once a node has run for this long. */
const STEADY_MS = 60_000;

/** Signals that operators and the web UI use to stop a process deliberately. */
const ON_PURPOSE: readonly (NodeJS.Signals | null)[] = ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGHUP'];
/**
 * Exit codes for a usage error and for a duplicate node id. A restart would fail in the same way.
 */
const IN_VAIN = [2, 3];

/**
 * Restart mode. A number restarts every exited node after that many seconds, `false` disables
 * restarts, and `undefined` restarts only crashed nodes.
 */
export type RestartAfter = number | false | undefined;

export const restartOptions = (): readonly [Option, Option] => [
  new Option(
    '--restart <seconds>',
    'restart a node this long after it exits, even if it was killed ' +
      '(default: restart only after a crash, with exponential backoff)',
  ).argParser(seconds),
  new Option('--no-restart', 'do not restart crashed nodes'),
];

export interface RestartPolicyOptions {
  readonly after: RestartAfter;
  readonly start: (node: string) => void;
  /** Returns a random number in the range [0, 1). */
  readonly random: () => number;
  readonly now: () => number;
  readonly later: (act: () => void, ms: number) => void;
}

/**
 * The host's random source, clock and timers. A pending restart does not keep this process alive.
 */
export const hostTimers: Pick<RestartPolicyOptions, 'random' | 'now' | 'later'> = {
  random: Math.random,
  now: () => performance.now(),
  later: (act, ms) => void setTimeout(act, ms).unref(),
};

export class RestartPolicy {
  readonly #options: RestartPolicyOptions;
  readonly #startedMs = new Map<string, number>();
  /** Number of consecutive crashes per node since its last stable run. */
  readonly #crashes = new Map<string, number>();
  #isOver = false;

  constructor(options: RestartPolicyOptions) {
    this.#options = options;
  }

  started(node: string): void {
    this.#startedMs.set(node, this.#options.now());
  }

  /**
   * Schedules the restart of an exited node and returns a message for the log. Returns undefined if
   * the node will not be restarted.
   */
  ended(end: Ended): string | undefined {
    const waitMs = this.#isOver ? undefined : this.#waitMs(end);
    if (waitMs === undefined) return undefined;
    const start = () => {
      if (!this.#isOver) this.#options.start(end.name);
    };
    this.#options.later(start, waitMs);
    return `restarting in ${(waitMs / 1000).toFixed(1)} s`;
  }

  /** Disables all further restarts, including pending ones. */
  stop(): void {
    this.#isOver = true;
  }

  #waitMs({ name, code, signal }: Ended): number | undefined {
    const { after, now, random } = this.#options;
    if (after === false || (code !== null && IN_VAIN.includes(code))) return undefined;
    if (after !== undefined) return after * 1000;
    if (code === 0 || ON_PURPOSE.includes(signal)) return undefined;
    const ranMs = now() - (this.#startedMs.get(name) ?? 0);
    const crashes = (ranMs >= STEADY_MS ? 0 : (this.#crashes.get(name) ?? 0)) + 1;
    this.#crashes.set(name, crashes);
    // Apply up to 50 % jitter, so that nodes that crashed together do not restart together.
    return Math.min(MOST_MS, FIRST_MS * 2 ** (crashes - 1)) * (1 - random() / 2);
  }
}

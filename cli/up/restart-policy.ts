/**
 * Restarts crashed nodes of `greenwave up`, with exponential backoff and jitter and without a retry
 * limit. A node that was stopped deliberately is not restarted unless `--restart` is given.
 */
import { Option } from 'commander';
import { parseSeconds } from '../options/options.ts';
import type { ChildExit } from './child-process.ts';

/** Restart delay after the first crash. The delay doubles with each consecutive crash. */
const INITIAL_DELAY_MS = 500;
/** Maximum restart delay. */
const DELAY_MS_MAX = 30_000;
/** The backoff is reset once a node has run for this long. */
const STABLE_UPTIME_MS = 60_000;

/** POSIX signals that indicate a deliberate stop by an operator or the web UI. */
const STOP_SIGNALS: readonly (NodeJS.Signals | null)[] = ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGHUP'];
/**
 * Exit codes for a usage error and for a duplicate node id. A restart would fail in the same way.
 */
const FATAL_EXIT_CODES = [2, 3];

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
  ).argParser(parseSeconds),
  new Option('--no-restart', 'do not restart crashed nodes'),
];

export interface RestartPolicyOptions {
  readonly after: RestartAfter;
  readonly start: (node: string) => void;
  /** Returns a random number in the range [0, 1). */
  readonly random: () => number;
  readonly now: () => number;
  readonly later: (callback: () => void, ms: number) => void;
}

/**
 * The real random number generator, clock and timers. A pending restart timer does not keep this
 * process alive.
 */
export const hostTimers: Pick<RestartPolicyOptions, 'random' | 'now' | 'later'> = {
  random: Math.random,
  now: () => performance.now(),
  later: (callback, ms) => void setTimeout(callback, ms).unref(),
};

export class RestartPolicy {
  readonly #options: RestartPolicyOptions;
  readonly #startedMs = new Map<string, number>();
  /** Number of consecutive crashes of each node since its backoff was last reset. */
  readonly #crashes = new Map<string, number>();
  #isStopped = false;

  constructor(options: RestartPolicyOptions) {
    this.#options = options;
  }

  onNodeStarted(node: string): void {
    this.#startedMs.set(node, this.#options.now());
  }

  /**
   * Schedules the restart of an exited node and returns a message for the log. Returns undefined if
   * the node will not be restarted.
   */
  onNodeExited(exit: ChildExit): string | undefined {
    const delayMs = this.#isStopped ? undefined : this.#computeDelayMs(exit);
    if (delayMs === undefined) return undefined;
    const start = () => {
      if (!this.#isStopped) this.#options.start(exit.name);
    };
    this.#options.later(start, delayMs);
    return `restarting in ${(delayMs / 1000).toFixed(1)} s`;
  }

  /** Disables all further restarts, including pending ones. */
  stop(): void {
    this.#isStopped = true;
  }

  #computeDelayMs({ name, code, signal }: ChildExit): number | undefined {
    const { after, now, random } = this.#options;
    if (after === false || (code !== null && FATAL_EXIT_CODES.includes(code))) return undefined;
    if (after !== undefined) return after * 1000;
    if (code === 0 || STOP_SIGNALS.includes(signal)) return undefined;
    const uptimeMs = now() - (this.#startedMs.get(name) ?? 0);
    const crashes = (uptimeMs >= STABLE_UPTIME_MS ? 0 : (this.#crashes.get(name) ?? 0)) + 1;
    this.#crashes.set(name, crashes);
    // Apply up to 50 % jitter, so that nodes that crashed together do not restart together.
    return Math.min(DELAY_MS_MAX, INITIAL_DELAY_MS * 2 ** (crashes - 1)) * (1 - random() / 2);
  }
}

/**
 * Restarts crashed nodes of `greenwave up`: after ever longer waits while they keep crashing, not
 * all at the same moment, and without ever giving up. A node that somebody ended on purpose stays
 * down, unless `--restart` is given.
 */
import { Option } from 'commander';
import { seconds } from '../options/options.ts';
import type { Ended } from './child-process.ts';

/** The wait after the first crash. It doubles with each further one. In milliseconds. */
const FIRST_MS = 500;
/** The longest wait. In milliseconds. */
const MOST_MS = 30_000;
/** After running for so long, a node starts again with the shortest wait. In milliseconds. */
const STEADY_MS = 60_000;

/** Signals by which operators and the page end a process. */
const ON_PURPOSE: readonly (NodeJS.Signals | null)[] = ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGHUP'];
/**
 * Exit codes for an operator's mistake and for a second node with the same id: a restart would end
 * the same way.
 */
const IN_VAIN = [2, 3];

/**
 * Seconds until any node that ended is restarted. False: nodes are not restarted. Undefined: only
 * crashed ones are.
 */
export type RestartAfter = number | false | undefined;

export const restartOptions = (): readonly [Option, Option] => [
  new Option(
    '--restart <seconds>',
    'start a node again so long after it died, also when it was killed (default: soon after a crash, later after each that follows)',
  ).argParser(seconds),
  new Option('--no-restart', 'leave a node that crashed as it is'),
];

export interface RestartPolicyOptions {
  readonly after: RestartAfter;
  readonly start: (node: string) => void;
  /** At least 0, less than 1. */
  readonly random: () => number;
  readonly now: () => number;
  readonly later: (act: () => void, ms: number) => void;
}

/** The host's clock and timers. A pending restart does not keep this process alive. */
export const hostTimers: Pick<RestartPolicyOptions, 'random' | 'now' | 'later'> = {
  random: Math.random,
  now: () => performance.now(),
  later: (act, ms) => void setTimeout(act, ms).unref(),
};

export class RestartPolicy {
  readonly #options: RestartPolicyOptions;
  readonly #startedMs = new Map<string, number>();
  /** How often each node has crashed without running steadily in between. */
  readonly #crashes = new Map<string, number>();
  #isOver = false;

  constructor(options: RestartPolicyOptions) {
    this.#options = options;
  }

  started(node: string): void {
    this.#startedMs.set(node, this.#options.now());
  }

  /**
   * Schedules the restart of a node that ended, if there is to be one, and returns a text about it.
   */
  ended(end: Ended): string | undefined {
    const waitMs = this.#isOver ? undefined : this.#waitMs(end);
    if (waitMs === undefined) return undefined;
    const start = () => {
      if (!this.#isOver) this.#options.start(end.name);
    };
    this.#options.later(start, waitMs);
    return `it is started again in ${(waitMs / 1000).toFixed(1)} s`;
  }

  /** Nothing is restarted any more. */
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
    // Half of the wait is random, so that nodes that crashed together do not restart together.
    return Math.min(MOST_MS, FIRST_MS * 2 ** (crashes - 1)) * (1 - random() / 2);
  }
}

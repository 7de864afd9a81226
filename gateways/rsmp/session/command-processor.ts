/**
 * Processes a supervisor's command requests: validates them against the SXL, executes them at the
 * intersection, and responds with the requested values.
 *
 * The district usually rejects a command quickly, so the acknowledgement is delayed briefly and the
 * supervisor receives the reason for a rejection. A request is rejected only if no part of it can
 * take effect. In every other failure, the response marks the affected values as unknown.
 * A rate limit rejects a flood of commands before it reaches the district.
 */
import { type Arguments, normaliseLetterCase, validateCommand } from '../exchange-list/commands.ts';
import { type CoreVersion, isCoreAtLeast, type SxlVersion } from '../exchange-list/versions.ts';
import {
  type Command,
  type Equipment,
  type SiteNames,
  UncertainOutcomeError,
} from './equipment.ts';

/**
 * How long the site delays the acknowledgement of a command. If the district rejects the command
 * within this time, the site reports the rejection instead.
 */
const ACK_DELAY_MS = 1_000;
/** Token bucket rate limit for commands: the burst size, and the time to refill one token. */
const BURST_MAX = 30;
const REFILL_INTERVAL_MS = 200;

interface Options {
  readonly equipment: Equipment;
  readonly names: SiteNames;
  readonly sxlVersion: SxlVersion;
  /** Returns the core version of the current connection. */
  readonly core: () => CoreVersion;
  readonly now: () => number;
  readonly setTimeout: (callback: () => void, ms: number) => unknown;
}

interface Item {
  readonly cCI: string;
  readonly n: string;
  readonly cO: string;
  readonly v: string;
}

export type CommandResult =
  | { readonly problem: string }
  | {
      readonly results: readonly Readonly<Record<string, unknown>>[];
      readonly isRestart: boolean;
      /** The reason why some values are unknown. */
      readonly failure?: string;
    };

export class CommandProcessor {
  readonly #options: Options;
  #tokens = BURST_MAX;
  #refilledMs: number;

  constructor(options: Options) {
    this.#options = options;
    this.#refilledMs = options.now();
  }

  /** Executes a command request. Calls `accept` when the message can be acknowledged. */
  async execute(id: string, items: readonly Item[], accept: () => void): Promise<CommandResult> {
    const { names, sxlVersion, equipment, core } = this.#options;
    const component = names.componentOf(id);
    if (!component) {
      accept();
      return { results: toReturnValues(items, () => 'undefined'), isRestart: false };
    }
    const codes = new Set(items.map(({ cCI }) => cCI));
    // Apply the rate limit before validation, so that it also limits attempts to guess security
    // codes.
    if (!this.#takeTokens(codes.size)) return { problem: 'Too many commands' };
    const commands: Command[] = [];
    for (const code of codes) {
      const commandItems = items.filter(({ cCI }) => cCI === code);
      const given: Arguments = Object.fromEntries(commandItems.map(({ n, v }) => [n, v]));
      if (Object.keys(given).length < commandItems.length) {
        return { problem: `${code} has the same argument more than once` };
      }
      // RSMP is case-sensitive since core 3.2.
      const values = isCoreAtLeast(core(), '3.2') ? given : normaliseLetterCase(code, given);
      const command = { component, code, values };
      const problem =
        validateCommand(sxlVersion, {
          kind: component.kind,
          code,
          operations: commandItems.map(({ cO }) => cO),
          values,
        }) ?? equipment.authorise(command);
      if (problem !== undefined) return { problem };
      commands.push(command);
    }
    return this.#executeAll(items, commands, accept);
  }

  async #executeAll(
    items: readonly Item[],
    commands: readonly Command[],
    accept: () => void,
  ): Promise<CommandResult> {
    let isAccepted = false;
    const acceptOnce = () => {
      if (!isAccepted) accept();
      isAccepted = true;
    };
    this.#options.setTimeout(acceptOnce, ACK_DELAY_MS);
    const executed: Command[] = [];
    let failure: string | undefined;
    try {
      for (const command of commands) {
        await this.#options.equipment.execute(command);
        executed.push(command);
      }
    } catch (error) {
      failure = (error as Error).message;
      if (!isAccepted && executed.length === 0 && !(error instanceof UncertainOutcomeError)) {
        isAccepted = true;
        return { problem: failure };
      }
    }
    acceptOnce();
    const ageOf = (code: string) =>
      executed.some((command) => command.code === code) ? 'recent' : 'unknown';
    return {
      results: toReturnValues(items, ageOf),
      isRestart: executed.some(
        ({ code, values: { status } }) => code === 'M0004' && status === 'True',
      ),
      ...(failure !== undefined && { failure }),
    };
  }

  #takeTokens(count: number): boolean {
    const now = this.#options.now();
    const newTokens = Math.floor((now - this.#refilledMs) / REFILL_INTERVAL_MS);
    this.#refilledMs += newTokens * REFILL_INTERVAL_MS;
    this.#tokens = Math.min(BURST_MAX, this.#tokens + newTokens);
    if (this.#tokens < count) return false;
    this.#tokens -= count;
    return true;
  }
}

const toReturnValues = (
  items: readonly Item[],
  ageOf: (code: string) => 'recent' | 'undefined' | 'unknown',
) =>
  items.map(({ cCI, n, v }) => {
    const age = ageOf(cCI);
    return { cCI, n, v: age === 'recent' ? v : null, age };
  });

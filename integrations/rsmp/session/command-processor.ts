/**
 * Processes a supervisor's command requests: validates them against the SXL, executes them at the
 * intersection, and responds with the requested values.
 *
 * The district usually rejects a command quickly, so the acknowledgement is delayed briefly and the
 * supervisor receives the reason for a rejection. A rate limit rejects a flood of commands before
 * it reaches the district.
 */
import { type Arguments, validateCommand } from '../exchange-list/commands.ts';
import type { SxlVersion } from '../exchange-list/versions.ts';
import type { Command, Equipment, SiteNames } from './equipment.ts';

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
  | { readonly results: readonly Readonly<Record<string, unknown>>[]; readonly isRestart: boolean };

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
    const { names, sxlVersion, equipment } = this.#options;
    const component = names.componentOf(id);
    if (!component) {
      accept();
      return { results: toReturnValues(items, 'undefined'), isRestart: false };
    }
    const codes = new Set(items.map(({ cCI }) => cCI));
    // Apply the rate limit before validation, so that it also limits attempts to guess security
    // codes.
    if (!this.#takeTokens(codes.size)) return { problem: 'Too many commands' };
    const commands: Command[] = [];
    for (const code of codes) {
      const commandItems = items.filter(({ cCI }) => cCI === code);
      const values: Arguments = Object.fromEntries(commandItems.map(({ n, v }) => [n, v]));
      const command = { component, code, values };
      const problem =
        validateCommand(sxlVersion, {
          kind: component.kind,
          code,
          operation: commandItems[0]?.cO ?? '',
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
    const isRestart = commands.some(({ code }) => code === 'M0004');
    let isAccepted = false;
    const acceptOnce = () => {
      if (!isAccepted) accept();
      isAccepted = true;
    };
    this.#options.setTimeout(acceptOnce, ACK_DELAY_MS);
    try {
      for (const command of commands) await this.#options.equipment.execute(command);
    } catch (error) {
      if (!isAccepted) {
        isAccepted = true;
        return { problem: (error as Error).message };
      }
      return { results: toReturnValues(items, 'unknown'), isRestart: false };
    }
    acceptOnce();
    return { results: toReturnValues(items, 'recent'), isRestart };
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

const toReturnValues = (items: readonly Item[], age: 'recent' | 'undefined' | 'unknown') =>
  items.map(({ cCI, n, v }) => ({ cCI, n, v: age === 'recent' ? v : null, age }));

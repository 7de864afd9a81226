/**
 * Processes a supervisor's command requests: validates them against the SXL, executes them at the
 * intersection, and responds with the requested values.
 *
 * The district usually rejects a command quickly, so the acknowledgement is delayed briefly and the
 * supervisor receives the reason for a rejection. A rate limit rejects a flood of commands before
 * it reaches the district.
 */
import { type Arguments, commandProblem } from '../exchange-list/commands.ts';
import type { ListVersion } from '../exchange-list/versions.ts';
import type { Command, Equipment, SiteNames } from './equipment.ts';

/** How long the acknowledgement is delayed in case the district rejects the command. */
const WAIT_MS = 1_000;
/** Token bucket rate limit for commands: the burst size, and the time to refill one token. */
const AT_ONCE_MAX = 30;
const RENEWED_MS = 200;

interface Options {
  readonly equipment: Equipment;
  readonly names: SiteNames;
  readonly list: ListVersion;
  readonly now: () => number;
  readonly setTimeout: (fire: () => void, ms: number) => unknown;
}

interface Item {
  readonly cCI: string;
  readonly n: string;
  readonly cO: string;
  readonly v: string;
}

export type CommandAnswer =
  | { readonly problem: string }
  | { readonly results: readonly Readonly<Record<string, unknown>>[]; readonly isRestart: boolean };

export class CommandDesk {
  readonly #options: Options;
  #room = AT_ONCE_MAX;
  #renewedMs: number;

  constructor(options: Options) {
    this.#options = options;
    this.#renewedMs = options.now();
  }

  /** Executes a command request. Calls `accept` when the message can be acknowledged. */
  async carryOut(id: string, items: readonly Item[], accept: () => void): Promise<CommandAnswer> {
    const { names, list, equipment } = this.#options;
    const component = names.componentOf(id);
    if (!component) {
      accept();
      return { results: resultsOf(items, 'undefined'), isRestart: false };
    }
    const codes = new Set(items.map(({ cCI }) => cCI));
    // Apply the rate limit before validation, so that it also limits attempts to guess security
    // codes.
    if (!this.#takeRoom(codes.size)) return { problem: 'Too many commands' };
    const commands: Command[] = [];
    for (const code of codes) {
      const own = items.filter(({ cCI }) => cCI === code);
      const values: Arguments = Object.fromEntries(own.map(({ n, v }) => [n, v]));
      const command = { component, code, values };
      const problem =
        commandProblem(list, { kind: component.kind, code, call: own[0]?.cO ?? '', values }) ??
        equipment.refusal(command);
      if (problem !== undefined) return { problem };
      commands.push(command);
    }
    return this.#finish(items, commands, accept);
  }

  async #finish(
    items: readonly Item[],
    commands: readonly Command[],
    accept: () => void,
  ): Promise<CommandAnswer> {
    const isRestart = commands.some(({ code }) => code === 'M0004');
    let isAccepted = false;
    const acceptOnce = () => {
      if (!isAccepted) accept();
      isAccepted = true;
    };
    this.#options.setTimeout(acceptOnce, WAIT_MS);
    try {
      for (const command of commands) await this.#options.equipment.carryOut(command);
    } catch (error) {
      if (!isAccepted) {
        isAccepted = true;
        return { problem: (error as Error).message };
      }
      return { results: resultsOf(items, 'unknown'), isRestart: false };
    }
    acceptOnce();
    return { results: resultsOf(items, 'recent'), isRestart };
  }

  #takeRoom(count: number): boolean {
    const now = this.#options.now();
    const renewed = Math.floor((now - this.#renewedMs) / RENEWED_MS);
    this.#renewedMs += renewed * RENEWED_MS;
    this.#room = Math.min(AT_ONCE_MAX, this.#room + renewed);
    if (this.#room < count) return false;
    this.#room -= count;
    return true;
  }
}

const resultsOf = (items: readonly Item[], age: 'recent' | 'undefined' | 'unknown') =>
  items.map(({ cCI, n, v }) => ({ cCI, n, v: age === 'recent' ? v : null, age }));

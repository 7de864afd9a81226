/** Operates a simulated or real district for the model, and checks its journals and lamps. */
import { expect } from 'vitest';
import { isFlashing, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';

const NODES = ['n1', 'n2', 'n3'];
const POLL_MS = 100;
const WAIT_MS_MAX = 40_000;
/** How long a condition that should last is watched. */
const HOLD_MS = 2_000;

/** A district of three `crossroads`. Commands address the intersection of the given node. */
export interface System {
  start(node: string): unknown;
  stop(node: string): unknown;
  kill(node: string): unknown;
  order(node: string, mode: 'flash' | 'normal'): unknown;
  preempt(node: string, group: string, forMs: number): unknown;
  /** The journal of the node since its last start. */
  journalOf(node: string): readonly JournalLine[];
  lampsOf(node: string): Lamps;
  now(): number;
  pass(ms: number): Promise<unknown>;
}

export const intersectionOf = (node: string): string => node.replace('n', 'x');

export class DistrictDriver {
  readonly #system: System;
  readonly #down: string[] = [];
  /** The node whose signals the model describes. */
  #watched = '';
  #preemption = { fromMs: 0, forMs: 0, passedMs: 0 };

  constructor(system: System) {
    this.#system = system;
  }

  async startAll(): Promise<void> {
    for (const node of NODES) await this.#system.start(node);
    const hasPlan = (node: string) =>
      this.#listFacts(node).some(
        (fact) =>
          fact.type === 'replica.committed' &&
          fact.command.kind === 'plan.adopt' &&
          fact.command.plan.intersections.length === NODES.length,
      );
    await this.#waitFor('a plan for all intersections', () => NODES.every(hasPlan));
    this.#watched = NODES.find((node) => this.#findLeader(node) !== node) ?? '';
  }

  /** Ends the leader, unless that is the watched node. */
  async endNode(how: 'stop' | 'kill'): Promise<void> {
    const others = this.#running.filter((node) => node !== this.#watched);
    const node = others.find((one) => this.#findLeader(one) === one) ?? others[0] ?? '';
    this.#down.push(node);
    await this.#system[how](node);
  }

  async restartNode(): Promise<void> {
    await this.#system.start(this.#down.shift() ?? '');
  }

  async order(mode: 'flash' | 'normal'): Promise<void> {
    await this.#system.order(this.#watched, mode);
  }

  async preempt(group: string, forMs: number): Promise<void> {
    this.#preemption = { fromMs: this.#system.now(), forMs, passedMs: 0 };
    await this.#system.preempt(this.#watched, group, forMs);
  }

  /** Assertions take time too, so only the rest of the delay passes. */
  advancePreemption(ms: number): Promise<void> {
    this.#preemption.passedMs += ms;
    return this.#passSincePreemption(this.#preemption.passedMs);
  }

  async #passSincePreemption(ms: number): Promise<void> {
    await this.#system.pass(Math.max(0, this.#preemption.fromMs + ms - this.#system.now()));
  }

  expectLeader(): Promise<void> {
    return this.#waitFor('one running leader', () =>
      this.#running.some((leader) =>
        this.#running.every((node) => this.#findLeader(node) === leader),
      ),
    );
  }

  expectNoLeader(): Promise<void> {
    return this.#expectLasting('no leader', () => this.#findLeader(this.#watched) === undefined);
  }

  async expectCycling(): Promise<void> {
    for (const group of this.#lamps['EW'] === 'green' ? ['NS'] : ['NS', 'EW'])
      await this.#waitFor(`green for ${group}`, () => this.#lamps[group] === 'green');
  }

  expectFlashing(): Promise<void> {
    return this.#expectLasting('flashing', () => Object.values(this.#lamps).every(isFlashing));
  }

  /** Expects green throughout the second half of the preemption, which exceeds a normal green. */
  async expectPreempted(group: string): Promise<void> {
    const { fromMs, forMs } = this.#preemption;
    await this.#passSincePreemption(forMs / 2);
    await this.#expectLasting('a held green', () => this.#lamps[group] === 'green', fromMs + forMs);
  }

  get #running(): string[] {
    return NODES.filter((node) => !this.#down.includes(node));
  }

  get #lamps(): Lamps {
    return this.#system.lampsOf(this.#watched);
  }

  #listFacts(node: string) {
    return this.#system
      .journalOf(node)
      .flatMap((line) => (line.kind === 'fact' ? [line.event] : []));
  }

  #findLeader(node: string): string | undefined {
    const last = this.#listFacts(node).findLast(({ type }) =>
      /^election\.(elected|lost)$/.test(type),
    );
    return last?.type === 'election.elected' ? last.leader : undefined;
  }

  async #waitFor(what: string, holds: () => boolean): Promise<void> {
    const deadlineMs = this.#system.now() + WAIT_MS_MAX;
    while (!holds() && this.#system.now() < deadlineMs) await this.#system.pass(POLL_MS);
    expect(holds(), `waiting for ${what}`).toBe(true);
  }

  async #expectLasting(what: string, holds: () => boolean, untilMs?: number): Promise<void> {
    await this.#waitFor(what, holds);
    const endMs = untilMs ?? this.#system.now() + HOLD_MS;
    while (this.#system.now() < endMs) {
      expect(holds(), `still ${what}`).toBe(true);
      await this.#system.pass(POLL_MS);
    }
  }
}

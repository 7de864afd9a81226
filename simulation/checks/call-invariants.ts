/**
 * Checks that no preemption is served late or again. A script registers each call that it places, and
 * the checker compares that with what the nodes do. It knows nothing of their countdowns.
 */

import type { Intersection } from '../../protocol/district/district.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import { nodesOf } from '../../protocol/district/queries.ts';

export const callInvariants = {
  'calls end on time': 'no intersection serves a preemption more than 2 s after its time is over',
  'calls are served': 'a node that returns serves a preemption for the rest of its time',
} as const;

/** How far the end of a call may be from its time. */
export const CALL_TOLERANCE_MS = 2_000;
/** A node that was silent for longer has been stalled, and could not end a call. */
const SILENCE_MS_MAX = 1_500;

interface PlacedCall {
  readonly id: string;
  readonly intersection: string;
  readonly untilMs: number;
  wasServed: boolean;
}

type Violate = (invariant: 'calls end on time', node: string, message: string) => void;

export class CallChecker {
  readonly #intersections: readonly Intersection[];
  readonly #now: () => number;
  readonly #violate: Violate;
  /** For each node, the call at its intersection that ends last. */
  readonly #calls = new Map<string, PlacedCall>();
  /** The nodes that serve a preemption, with their last event and the end of their last silence. */
  readonly #serving = new Map<string, { lastMs: number; resumedMs: number }>();

  constructor(intersections: readonly Intersection[], now: () => number, violate: Violate) {
    this.#intersections = intersections;
    this.#now = now;
    this.#violate = violate;
  }

  /** Registers a call that the leader appends now. Its intersection must have no cabinet input. */
  register({ id, intersection }: { id: string; intersection: string }, lifetimeMs: number): void {
    const call = { id, intersection, untilMs: this.#now() + lifetimeMs, wasServed: false };
    const nodes = this.#intersections.filter((one) => one.id === intersection).flatMap(nodesOf);
    for (const node of nodes) {
      if ((this.#calls.get(node)?.untilMs ?? 0) < call.untilMs) this.#calls.set(node, call);
    }
  }

  isServing(node: string): boolean {
    return this.#serving.has(node);
  }

  onStart(node: string): void {
    this.#serving.delete(node);
  }

  onEvent(node: string, event: Emitted): void {
    if (this.#calls.size === 0) return;
    if (event.type === 'replica.request' && event.command.kind === 'right.grant') {
      const { intersection, last } = event.command;
      const granted = [...this.#calls.values()].find((one) => one.intersection === intersection);
      if (granted && granted.id === last.call) this.#check(node, granted, 'grants a green for');
    }
    const call = this.#calls.get(node);
    if (!call) return;
    const now = this.#now();
    if (event.type === 'mode.changed' && event.reason !== 'preemption') this.#serving.delete(node);
    else if (event.type === 'mode.changed' && !this.#serving.has(node)) {
      this.#check(node, call, call.wasServed ? 'repeats' : 'begins');
      this.#serving.set(node, { lastMs: now, resumedMs: 0 });
      call.wasServed = true;
    }
    const serving = this.#serving.get(node);
    if (!serving) return;
    if (now - serving.lastMs > SILENCE_MS_MAX) serving.resumedMs = now;
    serving.lastMs = now;
    if (now - serving.resumedMs > CALL_TOLERANCE_MS) this.#check(node, call, 'still serves');
  }

  #check(node: string, { id, untilMs }: PlacedCall, verb: string): void {
    const lateMs = this.#now() - untilMs;
    if (lateMs <= CALL_TOLERANCE_MS) return;
    const message = `${node} ${verb} preemption ${id} ${(lateMs / 1000).toFixed(1)} s after its time`;
    this.#violate('calls end on time', node, message);
  }
}

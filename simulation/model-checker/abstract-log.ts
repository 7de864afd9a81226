/**
 * An abstraction of the replicated log that is held outside the nodes of a model. Entries are
 * committed in a single order, and each node learns of them after an arbitrary delay. A model with
 * an abstract log needs no replica or election machines, whose safety other models check, so their
 * messages do not enlarge its state space.
 *
 * The abstraction must allow every behaviour of the real log. A request is committed immediately,
 * later or never. The list of committed entries is append-only.
 */
import type { BusEvent, Emitted } from '../../protocol/district/events/event.ts';
import type { FaultKind } from './fault-budget.ts';
import type { NodeView, Transition } from './node-model.ts';

/** One possible effect of a transition on the abstract log. */
export interface LogOutcome {
  /** The state of the log after the transition, as plain data. */
  readonly log: unknown;
  /**
   * The type of fault that this outcome involves, such as a lost message, or null if it involves no
   * fault.
   */
  readonly fault: FaultKind | null;
}

/**
 * Maximum number of outcomes per transition. The limit comes from the numeric encoding of
 * transitions.
 */
export const OUTCOMES_MAX = 3;

/** An event that the abstract log can deliver to a node in the current state. */
export interface LogOffer {
  readonly event: Emitted;
  readonly fault: FaultKind | null;
}

export interface AbstractLog {
  readonly initial: unknown;
  /** Returns true if an event on a node's bus can affect the abstract log. */
  readonly isRelevant: (event: BusEvent, node: string) => boolean;
  /**
   * Returns the possible effects of a node's transition on the log, starting with the fault-free
   * one. There are at most `OUTCOMES_MAX`.
   */
  readonly outcomes: (log: unknown, transition: Transition) => readonly LogOutcome[];
  /**
   * Returns the transitions of the simplified log that involve no node. In each of them, one
   * in-flight request reaches the log.
   */
  readonly arrivals: (log: unknown) => readonly LogOutcome[];
  readonly offers: (log: unknown, view: NodeView) => readonly LogOffer[];
  /**
   * Returns a key that identifies the node's position in the log. Nodes with equal keys can receive
   * the same log events.
   */
  readonly positionOf: (view: NodeView) => string;
}

/** A model's own state stands for the log, so that different orders of entries lead to one state. */
export const noLog: AbstractLog = {
  initial: null,
  isRelevant: () => false,
  outcomes: (log) => [{ log, fault: null }],
  arrivals: () => [],
  offers: () => [],
  positionOf: () => '',
};

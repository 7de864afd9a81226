/**
 * The definition of a model: the machines that it runs, its initial state, its bounds and the
 * properties to check. A model contains no protocol logic. It selects machines, and supplies the
 * events that the omitted machines would emit.
 */
import type { BusEvent, Emitted } from '../../protocol/district/events/event.ts';
import type { AbstractLog } from './abstract-log.ts';
import type { Disk } from './disk-model.ts';
import type { Bounds } from './fault-budget.ts';
import type { NodeSetup, NodeView, Timer, Transition } from './node-model.ts';

/** The size of a model's complete state space within its bounds. */
export interface StateSpaceSize {
  readonly states: number;
  readonly transitions: number;
  readonly depth: number;
}

export interface Model {
  readonly name: string;
  /** One-line description of the model. */
  readonly title: string;
  readonly setup: NodeSetup;
  readonly bounds: Bounds;
  /**
   * Descriptions of the model's other constraints and assumptions, which `greenwave check` prints.
   */
  readonly limits: readonly string[];
  /** The expected size of the complete state space, if it has been recorded. */
  readonly counts?: StateSpaceSize;
  /**
   * Maximum number of steps for the reachability analysis of local states. If the analysis exceeds
   * this limit, the search runs without the state-space reductions that depend on it.
   */
  readonly reachabilityStepsMax?: number;
  /** Returns the initial contents of a node's disk. */
  readonly disks?: (node: string) => Disk;
  /**
   * Initialisation steps that lead to the initial state. All messages are delivered in order, and
   * no faults occur.
   */
  readonly initSteps?: readonly InitStep[];
  /** State constraint: returns true if a node's local state is within the bounds. */
  readonly isWithinBounds?: (view: NodeView) => boolean;
  readonly mayFire?: (view: NodeView, timer: Timer) => boolean;
  readonly mayFireClockTimer?: (view: NodeView, timerId: string) => boolean;
  /** Returns true if a node may crash. By default, every node may. */
  readonly mayCrash?: (view: NodeView) => boolean;
  /** Returns the client requests, or messages of nodes outside the model, that may arrive now. */
  readonly requests?: (view: NodeView) => readonly (Emitted | BusEvent)[];
  /**
   * A simplified log that replaces Raft replication in this model. A model that uses it has no
   * history variables.
   */
  readonly abstractLog?: AbstractLog;
  /** If true, the model has no history variables, because those describe a single log. */
  readonly hasSeveralClusters?: boolean;
  /**
   * Action properties, checked on every local transition. Each returns a description of the
   * violation, if any.
   */
  readonly stepProperties: readonly ((transition: Transition) => string | undefined)[];
  /**
   * Returns a summary of a node's state that contains only what the invariant reads. The summary
   * must be small, plain data, because the model checker compares summaries.
   */
  readonly summary: (view: NodeView) => unknown;
  /**
   * Checks the invariant on the state summaries of all nodes, given in node order. Returns a
   * description of the violation, if any.
   */
  readonly invariant?: (summaries: readonly unknown[]) => string | undefined;
  /**
   * Reachability properties. Each must hold for at least one transition; otherwise the model may
   * pass vacuously.
   */
  readonly sometimes: Readonly<Record<string, (transition: Transition) => boolean>>;
}

/** One initialisation step of a model. */
export type InitStep =
  | { readonly node: string; readonly fires: string }
  | { readonly node: string; readonly asks: Emitted }
  /**
   * A client request whose messages are still in flight in the initial state. It must be the last
   * initialisation step.
   */
  | { readonly node: string; readonly begins: Emitted }
  /**
   * Isolates this node from the rest of the cluster for the remaining initialisation steps.
   * Isolated nodes can still reach each other.
   */
  | { readonly cutsOff: string }
  /**
   * Holds back all later messages of this type that are addressed to this node, so that they are
   * still in flight when the search starts.
   */
  | { readonly delays: string; readonly to: string };

export const isHeartbeatTimer = ({ actorId, id }: Timer): boolean =>
  actorId === 'detector' && id.includes('.beat.');

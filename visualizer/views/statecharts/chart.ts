/**
 * A machine's statechart as plain JSON, derived from the machine definition. A state is identified
 * by its path from the root, such as `follower.voting`. The root has the empty path.
 */

export interface ChartState {
  readonly path: string;
  readonly name: string;
  readonly description?: string;
  readonly kind: 'atomic' | 'compound' | 'parallel' | 'final' | 'history';
  /** The path of the initial child state. */
  readonly initial?: string;
  readonly entry: readonly string[];
  readonly exit: readonly string[];
  readonly invokes: readonly string[];
  readonly states: readonly ChartState[];
}

/**
 * The kind of trigger of a transition. An `always` transition is taken as soon as its guard is
 * true, and a `done` transition when a child state is final.
 */
export type TriggerKind = 'event' | 'after' | 'always' | 'done';

export interface ChartTransition {
  readonly from: string;
  /** The target state. Absent for a targetless transition, which only runs actions. */
  readonly to?: string;
  readonly kind: TriggerKind;
  /** The event type or the delay name. */
  readonly trigger: string;
  readonly description?: string;
  readonly guard?: string;
  /** The definition of a named guard that combines other guards, such as `isVoter and isReady`. */
  readonly guardExpression?: string;
  readonly actions: readonly string[];
  /** True if the state is exited and re-entered, which restarts its delayed transitions. */
  readonly isReentry: boolean;
}

export interface Chart {
  readonly name: string;
  readonly root: ChartState;
  readonly transitions: readonly ChartTransition[];
}

/** Returns a state and all its descendants. */
export const flattenStates = (state: ChartState): ChartState[] => [
  state,
  ...state.states.flatMap(flattenStates),
];

/** Returns true if `path` equals `other` or is a descendant of it. */
export const isWithin = (path: string, other: string): boolean =>
  other === '' || path === other || path.startsWith(`${other}.`);

/** The event that the clock sends for every deadline. */
export const DEADLINE_EVENT = 'clock.due';

export const isTimer = ({ kind, trigger }: ChartTransition): boolean =>
  kind === 'after' || trigger === DEADLINE_EVENT;

/** Returns the event types that the machine handles, sorted by name. */
export const listHandledEvents = ({ transitions }: Chart): string[] =>
  [
    ...new Set(transitions.flatMap(({ kind, trigger }) => (kind === 'event' ? [trigger] : []))),
  ].sort();

export const formatTrigger = ({
  kind,
  trigger,
}: Pick<ChartTransition, 'kind' | 'trigger'>): string =>
  kind === 'after' ? `after ${trigger}` : trigger;

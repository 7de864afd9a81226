/**
 * A machine's statechart as plain JSON, derived from the machine definition. A state is identified
 * by its path from the root, such as `follower.voting`. The root has the empty path.
 */

export interface ChartState {
  readonly path: string;
  readonly name: string;
  readonly description?: string;
  readonly kind: 'atomic' | 'compound' | 'parallel' | 'final' | 'history';
  /** True for a deep history state. */
  readonly isDeep?: true;
  /** The path of the initial child state. */
  readonly initial?: string;
  readonly entry: readonly string[];
  readonly exit: readonly string[];
  /** The invoked actors, each with XState's id and the name that the chart shows. */
  readonly invokes: readonly {
    readonly id: string;
    readonly name: string;
    /** True if the definition does not name the actor, so that `name` is a placeholder. */
    readonly isAnonymous?: true;
  }[];
  /** True if a part of the state's definition is missing, because the sender has cut it. */
  readonly isCut?: true;
  /** True if the state is not in the definition, but a machine has reported it. */
  readonly isUnknown?: true;
  readonly states: readonly ChartState[];
}

/**
 * The kind of trigger of a transition. An `always` transition is taken as soon as its guard is
 * true, a `done` transition when a child state is final, and an `actor` transition on an outcome of
 * an invoked actor. A `default` transition leads from a history state that has recorded nothing.
 */
export type TriggerKind = 'event' | 'after' | 'always' | 'done' | 'actor' | 'default';

export interface ChartTransition {
  readonly from: string;
  /** The target state. Absent for a targetless transition, which only runs actions. */
  readonly to?: string;
  /** Instead of `to`, a target that is not in a cut definition. */
  readonly lostTarget?: string;
  readonly kind: TriggerKind;
  /** The event type or the delay name. */
  readonly trigger: string;
  /** The type of the event that XState itself sends for the trigger. */
  readonly eventType?: string;
  /** The position among the source's transitions with this trigger, if it is not the first. */
  readonly alternative?: number;
  /** The trigger in the project's terms, such as `election.poll (PreVote)`. */
  readonly term?: string;
  /** When the transition is taken, in words, if its trigger does not say so. */
  readonly condition?: string;
  readonly description?: string;
  readonly guard?: string;
  /** The definition of a named guard that combines other guards, such as `isVoter and isReady`. */
  readonly guardExpression?: string;
  readonly actions: readonly string[];
  /** True if the state is exited and re-entered, which restarts its delayed transitions. */
  readonly isReentry: boolean;
  /** True if the target, the guard or an action is missing, because the sender has cut it. */
  readonly isCut?: true;
}

export interface Chart {
  readonly name: string;
  readonly root: ChartState;
  readonly transitions: readonly ChartTransition[];
}

/**
 * A key may be any text. In a path it is percent-encoded where it has the separator, or a character
 * that the ids of the layout graph use. The empty key is `%`.
 */
export const appendToPath = (path: string, key: string): string => {
  const encoded = key.replace(/[%.#/>]/g, (char) => `%${char.charCodeAt(0).toString(16)}`) || '%';
  return path === '' ? encoded : `${path}.${encoded}`;
};

/** Returns the keys of the states on a path. */
export const splitPath = (path: string): string[] =>
  path === '' ? [] : path.split('.').map((key) => (key === '%' ? '' : decodeURIComponent(key)));

export const formatPath = (path: string): string => splitPath(path).join('.');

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

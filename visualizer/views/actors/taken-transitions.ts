/**
 * Finds the transitions of an actor's last event in its chart. `greenwave/inspect` names them.
 * `@statelyai/inspect` sends only the event and the new state, so every route that fits is returned.
 */

import type { TransitionAddress } from '../../../xstate-tools/inspector-client/microstep.ts';
import type { ActorState } from '../../model/actor-log.ts';
import { listActiveStates, listEnteredStates } from '../statecharts/activity.ts';
import {
  appendToPath,
  type Chart,
  type ChartTransition,
  flattenStates,
  isWithin,
} from '../statecharts/chart.ts';

/** With more candidates, a highlight says nothing, and the search would slow down the page. */
const CANDIDATES_MAX = 100;

interface Change {
  readonly from: unknown;
  readonly to: unknown;
  readonly eventType: string;
}

export const listTakenTransitions = (
  chart: Chart,
  { value, lastEvent }: ActorState,
): ChartTransition[] => {
  if (lastEvent?.transitions)
    return [...lastEvent.transitions, ...(lastEvent.failedTransitions ?? [])].flatMap((one) =>
      resolveAddress(chart, one),
    );
  if (!lastEvent?.before || lastEvent.type === 'xstate.stop') return [];
  return findFittingTransitions(chart, {
    from: lastEvent.before.value,
    to: value,
    eventType: lastEvent.type,
  });
};

/** Returns XState's event descriptor of a transition. The default of a history state has none. */
export const descriptorOf = ({ kind, trigger, eventType }: ChartTransition): string | undefined => {
  if (kind === 'always') return '';
  return kind === 'event' ? trigger : eventType;
};

/** A chart has one transition for each target. */
export const resolveAddress = (
  chart: Chart,
  { source, eventType, index }: TransitionAddress,
): ChartTransition[] => {
  const from = source.reduce(appendToPath, '');
  return chart.transitions.filter(
    (one) =>
      one.from === from && descriptorOf(one) === eventType && (one.alternative ?? 0) === index,
  );
};

/** `*` matches any event, and `mouse.*` matches `mouse` and `mouse.click`. */
const matches = ({ kind, trigger, eventType }: ChartTransition, type: string): boolean => {
  if (kind !== 'event') return eventType === type;
  if (trigger === '*' || trigger === type) return true;
  return trigger.endsWith('.*') && `${type}.`.startsWith(trigger.slice(0, -1));
};

const parentOf = (path: string): string => path.replace(/\.?[^.]*$/, '');

/**
 * Returns the transitions of all routes from the one state value to the other. A route begins with
 * the event. It continues with eventless transitions, and with any event while it has not arrived,
 * if an action may have raised one.
 */
export const findFittingTransitions = (chart: Chart, change: Change): ChartTransition[] => {
  const [before, after] = [listActiveStates(change.from), listActiveStates(change.to)];
  const states = new Map(flattenStates(chart.root).map((state) => [state.path, state]));
  const bySource = Map.groupBy(chart.transitions, ({ from }) => from);
  const isHistory = (path: string) => states.get(path)?.kind === 'history';
  const isInOtherRegion = (path: string, other: string): boolean =>
    !isWithin(other, path) &&
    (isWithin(other, parentOf(path))
      ? states.get(parentOf(path))?.kind === 'parallel'
      : isInOtherRegion(parentOf(path), other));
  const listEntered = ({ to }: ChartTransition): string[] => {
    if (to === undefined) return [];
    return isHistory(to)
      ? [...states.keys()].filter((path) => isWithin(path, parentOf(to)))
      : listEnteredStates(chart, to);
  };
  const hasArrived = (transition: ChartTransition): boolean => {
    const { from, to } = transition;
    if (to === undefined)
      return (
        before.has(from) && [...before].every((path) => !isWithin(path, from) || after.has(path))
      );
    return isHistory(to)
      ? after.has(parentOf(to))
      : listEntered(transition).every((path) => after.has(path) || isHistory(path));
  };
  const listNext = (transition: ChartTransition): ChartTransition[] => {
    const { from, to } = transition;
    const entered = listEntered(transition);
    const active = [...states.keys()].filter((path) =>
      to === undefined
        ? isWithin(from, path) || before.has(path)
        : isWithin(to, path) ||
          entered.includes(path) ||
          (before.has(path) && isInOtherRegion(path, to)),
    );
    const exited = to === undefined ? [] : [...before].filter((path) => !active.includes(path));
    const mayRaise = [
      ...transition.actions,
      ...active
        .filter((path) => entered.includes(path) || !before.has(path))
        .flatMap((path) => states.get(path)?.entry ?? []),
      ...exited.flatMap((path) => states.get(path)?.exit ?? []),
    ].some((action) => action !== 'assign');
    const entersFinal = entered.some((path) => states.get(path)?.kind === 'final');
    const takesEvents = mayRaise && !hasArrived(transition);
    return active
      .flatMap((path) => bySource.get(path) ?? [])
      .filter(
        ({ kind }) =>
          kind === 'always' ||
          (kind === 'done' && entersFinal) ||
          (kind === 'event' && takesEvents),
      );
  };

  const enabled = chart.transitions.filter(
    (one) => before.has(one.from) && matches(one, change.eventType),
  );
  // An unguarded transition takes precedence over those of its ancestors, and over later alternatives.
  const isShadowed = (one: ChartTransition) =>
    enabled.some(
      (other) =>
        other.guard === undefined &&
        (other.from === one.from
          ? other.trigger === one.trigger && (other.alternative ?? 0) < (one.alternative ?? 0)
          : isWithin(other.from, one.from)),
    );
  const reachable = new Set(enabled.filter((one) => !isShadowed(one)));
  // XState checks the eventless transitions after any event, also one that it has ignored.
  if ([...reachable].every(({ guard }) => guard !== undefined))
    for (const one of chart.transitions)
      if (one.kind === 'always' && before.has(one.from)) reachable.add(one);
  const predecessors = new Map<ChartTransition, ChartTransition[]>();
  // A set also visits the elements that are added during the iteration.
  for (const transition of reachable)
    for (const next of listNext(transition)) {
      if (reachable.add(next).size > CANDIDATES_MAX) return [];
      predecessors.getOrInsert(next, []).push(transition);
    }
  const fitting = new Set([...reachable].filter(hasArrived));
  for (const transition of fitting)
    for (const earlier of predecessors.get(transition) ?? []) fitting.add(earlier);
  return [...reachable].filter((one) => fitting.has(one));
};

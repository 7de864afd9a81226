/**
 * Determines the active states of a chart, and infers which transitions led from one state value to
 * the next.
 */
import { UNJOURNALED_FACTS } from '../../../protocol/district/events/local-events.ts';
import {
  appendToPath,
  type Chart,
  type ChartTransition,
  flattenStates,
  isWithin,
} from './chart.ts';
import { isCut, toFields } from './definition-values.ts';

/** Returns the paths of all active states in a state value, including the root's empty path. */
export const listActiveStates = (value: unknown): ReadonlySet<string> => {
  const active = new Set<string>();
  const walk = (inner: unknown, path: string): void => {
    active.add(path);
    if (typeof inner === 'string' && !isCut(inner)) active.add(appendToPath(path, inner));
    for (const [key, child] of Object.entries(toFields(inner)))
      walk(child, appendToPath(path, key));
  };
  if (value !== undefined) walk(value, '');
  return active;
};

/**
 * Returns all transitions that could have led from one state value to another. There may be
 * several, because a journal records a machine's new state but not the trigger. `eventType` is the
 * type of the most recent event that the machine handles. Eventless (`always`) transitions are
 * taken immediately, so transient states never appear in a journal.
 */
export const inferTransitions = (
  chart: Chart,
  before: unknown,
  after: unknown,
  eventType: string | undefined,
): readonly ChartTransition[] => {
  const [activeBefore, activeAfter] = [listActiveStates(before), listActiveStates(after)];
  const entered = [...activeAfter.difference(activeBefore)];
  if (activeBefore.size === 0 || entered.length === 0) return [];
  const possible = chart.transitions.filter(
    ({ from, to }) => to !== undefined && activeBefore.has(from),
  );
  const targetsEnteredState = ({ to = '' }: ChartTransition) =>
    activeAfter.has(to) && entered.some((path) => isWithin(path, to) || isWithin(to, path));
  const leadsToNewState = (transition: ChartTransition) =>
    targetsEnteredState(transition) &&
    listEnteredStates(chart, transition.to ?? '').every((path) => activeAfter.has(path));
  const direct = filterByTrigger(possible.filter(leadsToNewState), eventType);
  if (direct.length > 0) return direct;
  const steps = possible.flatMap((first) => {
    const intermediate = new Set(listEnteredStates(chart, first.to ?? ''));
    const continuesToNewState = (next: ChartTransition) =>
      next.kind === 'always' && intermediate.has(next.from) && leadsToNewState(next);
    return chart.transitions.filter(continuesToNewState).map((next) => ({ first, next }));
  });
  if (steps.length === 0) return filterByTrigger(possible.filter(targetsEnteredState), eventType);
  const firstSteps = filterByTrigger([...new Set(steps.map(({ first }) => first))], eventType);
  const secondSteps = steps
    .filter(({ first }) => firstSteps.includes(first))
    .map(({ next }) => next);
  return [...new Set([...firstSteps, ...secondSteps])];
};

/**
 * A timer or a disk write leaves no line in the journal. Such a trigger is assumed if no recorded
 * event fits, or if it belongs to a state inside the one that handles the event.
 */
const filterByTrigger = (
  candidates: readonly ChartTransition[],
  eventType: string | undefined,
): readonly ChartTransition[] => {
  const recorded = candidates.filter(
    ({ kind, trigger }) => kind === 'event' && trigger === eventType,
  );
  const unrecorded = candidates.filter(
    ({ kind, trigger, from }) =>
      (kind !== 'event' || UNJOURNALED_FACTS.has(trigger)) &&
      recorded.every((other) => other.from !== from && isWithin(from, other.from)),
  );
  const best = [unrecorded, recorded].find(({ length }) => length > 0) ?? candidates;
  // The transitions of a state take precedence over those of its ancestors.
  return best.filter(
    ({ from }) => !best.some((one) => one.from !== from && isWithin(one.from, from)),
  );
};

/** Returns the path of a target state and of the descendants that are entered with it. */
export const listEnteredStates = ({ root }: Chart, target: string): string[] => {
  const entered = new Set([target]);
  for (const { path, kind, initial, states } of flattenStates(root)) {
    if (!entered.has(path)) continue;
    if (initial !== undefined) entered.add(initial);
    if (kind === 'parallel') for (const region of states) entered.add(region.path);
  }
  return [...entered];
};

/**
 * Infers which transitions an actor has taken. `@statelyai/inspect` sends the event and the new
 * state, but neither the transitions nor the results of guards.
 */
import { listActiveStates } from '../statecharts/activity.ts';
import { type Chart, type ChartTransition, flattenStates, isWithin } from '../statecharts/chart.ts';

interface Change {
  readonly from: unknown;
  readonly to: unknown;
  readonly eventType: string;
}

/** `*` matches any event, and `mouse.*` matches `mouse` and `mouse.click`. */
const matches = ({ kind, trigger, eventType }: ChartTransition, type: string): boolean => {
  if (kind !== 'event') return eventType === type;
  if (trigger === '*' || trigger === type) return true;
  return trigger.endsWith('.*') && `${type}.`.startsWith(trigger.slice(0, -1));
};

/** Returns the transitions that fit the change, or none if it is unclear how they led there. */
export const findTakenTransitions = (chart: Chart, change: Change): ChartTransition[] => {
  const [before, after] = [listActiveStates(change.from), listActiveStates(change.to)];
  const histories = flattenStates(chart.root).filter(({ kind }) => kind === 'history');
  const isReached = ({ to }: ChartTransition) =>
    to !== undefined &&
    after.has(histories.some(({ path }) => path === to) ? to.replace(/\.?[^.]*$/, '') : to);
  const enabled = chart.transitions.filter(
    (one) => one.to !== undefined && before.has(one.from) && matches(one, change.eventType),
  );
  const isAutomatic = ({ kind }: ChartTransition) => kind === 'always' || kind === 'done';
  const entering = chart.transitions.filter(
    (one) => isAutomatic(one) && isReached(one) && !before.has(one.to ?? ''),
  );
  const direct = enabled.filter(isReached);
  // The transitions of a state take precedence over those of its ancestors.
  if (direct.length > 0)
    return direct.filter(
      ({ from }) => !direct.some((other) => other.from !== from && isWithin(other.from, from)),
    );
  const chains = enabled.flatMap((first) =>
    entering.flatMap((next) => (isWithin(first.to ?? '', next.from) ? [first, next] : [])),
  );
  if (chains.length > 0) return chains;
  return entering.filter(({ kind, from }) => kind === 'always' && before.has(from));
};

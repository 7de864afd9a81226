/** Forecasts a node's signals from the state of its machines. */

import type { Context as Coordination } from '../../../machines/signals/coordination/coordination.ts';
import type { Context as Leaseholder } from '../../../machines/signals/shared-intersection/holder.ts';
import {
  controllerStateOf,
  type Context as Phases,
} from '../../../machines/signals/signal-control/phases.ts';
import { findPlan } from '../../../machines/signals/signal-control/stages/splits.ts';
import {
  forecastGrantedChanges,
  forecastGrantedStates,
} from '../../../machines/signals/signal-forecast/granted-changes.ts';
import {
  forecastSignals,
  toRelativeChanges,
} from '../../../machines/signals/signal-forecast/signal-forecast.ts';
import { forecastStates } from '../../../machines/signals/signal-forecast/state-forecast.ts';
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { StateForecast } from '../../../protocol/cabinet/state-forecast.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import type { GroupForecast } from '../../../protocol/district/status/signal-forecast.ts';

/** Returns the snapshot of a machine, or undefined if the machine is not running. */
export type StateOf = (
  concern: 'phases' | 'holder' | 'coordination',
) => { readonly value: unknown; readonly context: unknown } | undefined;

/** The states in which the `phases` machine controls the lamps. */
const SEQUENCED_STATES: ReadonlySet<unknown> = new Set([
  'allRed',
  'green',
  'amber',
  'redClearance',
]);

/** Returns true if the `phases` machine currently controls the lamps. */
export const followsPhases = ({ value }: { readonly value: unknown }): boolean =>
  SEQUENCED_STATES.has(typeof value === 'string' ? value : Object.keys(value ?? {})[0]);

/**
 * Forecasts the signal changes of the node's signal groups, starting from time `at` on the node's
 * clock. Returns null while the lamps are not following a predictable sequence.
 */
export const computeNodeForecast = (stateOf: StateOf, at: number): GroupForecast[] | null => {
  const phases = stateOf('phases');
  const context = phases?.context as Phases | undefined;
  if (!phases || !context?.intersection) return null;
  const { intersection, shown, next, timing } = context;
  if (isShared(intersection)) {
    const changes = forecastGrantedChanges(stateOf('holder')?.context as Leaseholder, at);
    if (changes.size === 0) return null;
    return [...changes].map(([group, groupChanges]) => ({
      group,
      isGreen: isGreen(shown?.[group]),
      ...toRelativeChanges(groupChanges, at),
    }));
  }
  const controllerState = controllerStateOf(context, at);
  if (!controllerState || !followsPhases(phases)) return null;
  return forecastSignals({ ...controllerState, next, timing, shown }, at);
};

/** Forecasts when the current lamp state of each of the node's signal groups ends. */
export const computeStateForecast = (stateOf: StateOf, at: number): StateForecast | undefined => {
  const phases = stateOf('phases');
  const context = phases?.context as Phases | undefined;
  if (!phases || !context?.intersection) return undefined;
  const { intersection, shown, next, timing } = context;
  if (isShared(intersection))
    return forecastGrantedStates(stateOf('holder')?.context as Leaseholder, at);
  const controllerState = controllerStateOf(context, at);
  if (!controllerState || !followsPhases(phases)) return undefined;
  const plans = (stateOf('coordination')?.context as Coordination | undefined)?.filed ?? [];
  const timings =
    intersection.control === 'coordinated'
      ? plans.flatMap((plan) => findPlan({ plan, intersection }) ?? [])
      : [];
  const hasFreePlan = timings.some(({ free }) => free);
  const hasActuatedPlan = hasFreePlan || timings.some(({ coordinated }) => coordinated);
  // The controller treats a green as late until the driver confirms it, and then takes that back.
  const { current } = context;
  return forecastStates(
    { ...controllerState, current, next, timing, shown, hasActuatedPlan, hasFreePlan },
    at,
  );
};

/** Forecasts the signals that one node serves, from the state of its machines. */

import type { Context as Holder } from '../../machines/shared-intersection/holder.ts';
import { controllerStateOf, type Context as Phases } from '../../machines/signal-control/phases.ts';
import { grantedChanges } from '../../machines/signal-forecast/granted-changes.ts';
import { forecastSignals, toldChanges } from '../../machines/signal-forecast/signal-forecast.ts';
import type { Context as Arrivals } from '../../machines/vehicle-detection/arrivals.ts';
import { isGreen } from '../../protocol/cabinet/lamp.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { GroupForecast } from '../../protocol/signal-forecast.ts';

/** The snapshot of a machine, or undefined when it does not run. */
export type StateOf = (
  concern: 'phases' | 'holder' | 'arrivals',
) => { readonly value: unknown; readonly context: unknown } | undefined;

/** The states of `phases.ts` in which the lamps follow its sequences. */
const FOLLOWED: ReadonlySet<unknown> = new Set(['allRed', 'green', 'amber', 'redClearance']);

/** Whether the lamps follow sequences of `phases.ts`. */
export const followsPhases = ({ value }: { readonly value: unknown }): boolean =>
  FOLLOWED.has(typeof value === 'string' ? value : Object.keys(value ?? {})[0]);

/** At an instant of the node's clock; null while its lamps follow nothing that is known ahead. */
export const nodeForecast = (stateOf: StateOf, at: number): GroupForecast[] | null => {
  const phases = stateOf('phases');
  const context = phases?.context as Phases | undefined;
  if (!phases || !context?.intersection) return null;
  const { intersection, shown, next, timing } = context;
  if (isShared(intersection)) {
    const changes = grantedChanges(stateOf('holder')?.context as Holder, at);
    if (changes.size === 0) return null;
    return [...changes].map(([group, known]) => ({
      group,
      isGreen: isGreen(shown?.[group]),
      ...toldChanges(known, at),
    }));
  }
  const situation = controllerStateOf(context, at);
  if (!situation || !followsPhases(phases)) return null;
  const waits = (stateOf('arrivals')?.context as Arrivals | undefined)?.estimator.groups ?? [];
  return forecastSignals({ ...situation, next, timing, shown, waits }, at);
};

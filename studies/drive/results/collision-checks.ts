/**
 * Turns on SUMO's check for collisions inside junctions. SUMO applies one action to all collisions,
 * and only `warn` leaves the vehicles alone, so any other would let the check change the traffic.
 */
import { isEnabled } from '../../../formats/sumo/io/config.ts';
import { parseSumoTime } from '../../../formats/sumo/io/time.ts';
import type { SumoScenario } from '../../../formats/sumo/scenario.ts';

type Values = SumoScenario['values'];

/** Returns no option if the scenario decides on the check itself, or acts on collisions. */
export const selectCollisionOptions = (values: Values): Record<string, string> => {
  const isPassive =
    (values.get('collision.action') ?? 'warn') === 'warn' &&
    !(parseSumoTime(values.get('collision.stoptime') ?? '0') > 0);
  return isPassive && !values.has('collision.check-junctions')
    ? { 'collision.check-junctions': 'true', 'collision.action': 'warn' }
    : {};
};

export const checksJunctionCollisions = (values: Values, roads: SumoScenario['roads']): boolean =>
  isEnabled(values.get('collision.check-junctions')) &&
  values.get('collision.action') !== 'none' &&
  !isEnabled(values.get('ignore-accidents')) &&
  !isEnabled(values.get('no-internal-links')) &&
  roads.connections.some(({ via }) => via !== undefined);

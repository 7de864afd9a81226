/** Finds the signal groups with a queue that needs most of a green. */
import { SATURATED } from '../../intersection-model/tuning.ts';
import type { TrafficEstimate } from './traffic-estimate.ts';

export const listSaturatedGroups = ({ lanes }: TrafficEstimate): string[] =>
  lanes.flatMap(({ vehicles }) => vehicles[SATURATED.vehicles - 1]?.groups ?? []);

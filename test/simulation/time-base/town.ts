/** A street with a usual plan and a timed one, whose cycles divide neither an hour nor a day. */

import { lan } from '../../../protocol/cluster/timing.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { ConfiguredPlan } from '../../../protocol/district/plan.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import {
  createCrossroads,
  createDistrict,
} from '../../../simulation/district/generated-district.ts';

/** The amber and red clearance with which each split ends. */
export const CHANGE_S = 4;
export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;

const createIntersection = (k: number): Intersection => ({
  // The index 1 gives a crossroads without a crossing.
  ...createCrossroads(`${k + 1}`, 1, 1),
  position: [k * 200, 0],
  control: 'coordinated',
});

const createPlan = (id: string, cycleS: number, count: number): ConfiguredPlan => ({
  id,
  cycleS,
  intersections: Array.from({ length: count }, (_, k) => ({
    id: `x${k + 1}`,
    offsetS: (k * 7) % cycleS,
    splits: [
      { stage: 'ns', splitS: cycleS / 2 },
      { stage: 'ew', splitS: cycleS / 2 },
    ],
  })),
});

/** Heartbeats and clock synchronisation are slower than by default, because they would take most of a long run's time. */
export const slowTiming = () => {
  const timing = lan();
  const keys = [
    'beatMs',
    'heartbeatTimeoutMs',
    'electionTimeoutMs',
    'leaderSilenceMs',
    'acceptablePauseMs',
    'deviationFloorMs',
    'announceMs',
  ] as const;
  for (const key of keys) timing[key] *= 8;
  timing.timeSyncMs *= 3;
  return timing;
};

export interface TownOptions {
  readonly count: number;
  readonly timeZone: string;
  /** The hours of the plan `rush`. */
  readonly hours: { readonly from: string; readonly to: string };
}

export const createTown = ({ count, timeZone, hours }: TownOptions): District => ({
  ...createDistrict(count, { shape: 'line' }),
  timeZone,
  intersections: Array.from({ length: count }, (_, k) => createIntersection(k)),
  plans: [createPlan('usual', 28, count), { ...createPlan('rush', 34, count), hours }],
});

export const FREE_SPLITS_S = { ns: 29, ew: 12 };

/** The plan `night`, under which every intersection runs free. */
export const createFreePlan = (count: number): ConfiguredPlan => ({
  id: 'night',
  cycleS: FREE_SPLITS_S.ns + FREE_SPLITS_S.ew,
  intersections: Array.from({ length: count }, (_, k) => ({
    id: `x${k + 1}`,
    free: true,
    offsetS: 0,
    splits: Object.entries(FREE_SPLITS_S).map(([stage, splitS]) => ({ stage, splitS })),
  })),
});

/** Returns the district file as it was before the last intersection was built. */
export const withoutLast = (district: District): District => ({
  ...district,
  intersections: district.intersections.slice(0, -1),
  plans: district.plans.map((plan) => ({
    ...plan,
    intersections: plan.intersections.slice(0, -1),
  })),
});

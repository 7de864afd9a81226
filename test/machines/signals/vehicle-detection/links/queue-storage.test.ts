/** Tests that adaptive control empties a link before its queue blocks the intersection upstream. */

import { describe, expect, test } from 'vitest';
import { planNextStage } from '../../../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import {
  weighLane,
  weighVehicles,
} from '../../../../../machines/signals/signal-control/planner/vehicle-weights.ts';
import { addStorageRatios } from '../../../../../machines/signals/vehicle-detection/links/queue-storage.ts';
import type { Link, Stage } from '../../../../../protocol/district/district.ts';
import { junction, traffic } from '../../signal-control/traffic-estimates.ts';

/** A link of 170 m stores 20 vehicles. */
const linkTo = (group: string, lengthM = 170): Link => ({
  from: `before-${group}`,
  to: junction.id,
  lengthM,
  speedMps: 14,
  toGroups: [group],
});
const queue = (count: number) => Array<number>(count).fill(0);
const estimate = (a: number, b: number, links: readonly Link[]) =>
  addStorageRatios(traffic(queue(a), queue(b)).lanes, { intersection: junction, links });

describe('the storage ratio', () => {
  test.each([
    ['is the share of the link that the queue fills', 10, [linkTo('b')], 0.5],
    ['is at most 1', 30, [linkTo('b')], 1],
    ['refers to the shortest of several links', 10, [linkTo('b', 900), linkTo('b')], 0.5],
    ['stays low for two vehicles on a very short link', 2, [linkTo('b', 15)], 0.25],
    ['is absent at the edge of the district', 10, [linkTo('a')], undefined],
    ['ignores outbound links', 10, [{ ...linkTo('b'), from: junction.id, to: 'next' }], undefined],
  ])('%s', (_, count, links, ratio) => {
    expect(estimate(0, count, links).map(({ storageRatio }) => storageRatio)).toEqual([ratio]);
  });

  test('also applies between two junctions of the intersection', () => {
    const intersection = { ...junction, lanes: [{ id: 'B_0', speedMps: 14, lengthM: 75 }] };
    const lanes = addStorageRatios(traffic(queue(5), queue(5)).lanes, { intersection, links: [] });
    expect(lanes.map(({ storageRatio }) => storageRatio)).toEqual([undefined, 0.5]);
  });

  test('also weighs a lane with passengers and a priority call', () => {
    const lanes = estimate(5, 20, [linkTo('a'), linkTo('b')]);
    const weighted = weighVehicles({ ...junction, weigh: 'people' }, lanes, [
      { group: 'b', etaS: 5 },
    ]);
    expect(weighted.map(weighLane)).toEqual([1, 3]);
  });
});

describe('of two equal queues, the one at red', () => {
  test.each([
    ['gets green if it fills its link', [linkTo('b')], 'B'],
    ['waits if its link is long', [linkTo('b', 900)], undefined],
    ['waits if both fill their links', [linkTo('a'), linkTo('b')], undefined],
    ['waits at an isolated intersection', [], undefined],
  ])('%s', (_, links, next) => {
    const expected = traffic([], [], { lanes: estimate(18, 18, links) });
    const stage = junction.stages[0] as Stage;
    expect(planNextStage({ intersection: junction, stage, expected, walks: [] })?.id).toBe(next);
  });
});

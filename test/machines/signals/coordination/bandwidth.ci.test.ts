/**
 * Compares the computed green bands with the result of an exhaustive search over all offsets
 * (`exhaustive-bandwidth.ts`).
 */
import { describe, expect, test } from 'vitest';
import arterial from '../../../../districts/arterial.json' with { type: 'json' };
import { maximiseBandwidth } from '../../../../machines/signals/coordination/bandwidth.ts';
import { findCorridors } from '../../../../machines/signals/coordination/corridors.ts';
import { computeStageWindows } from '../../../../machines/signals/coordination/green-windows.ts';
import { computePlanOffsets } from '../../../../machines/signals/coordination/offsets.ts';
import { buildPlan } from '../../../../machines/signals/coordination/plan-builder.ts';
import { checkDistrict } from '../../../../protocol/district/check-district.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import type { District } from '../../../../protocol/district/resolved-district.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import {
  findOptimum,
  type GreenWindow,
  measureBands,
  type Street,
  type Widths,
} from './exhaustive-bandwidth.ts';

/** Minimum acceptable fraction of the optimal bandwidth. */
const SHARE = 0.95;
const SEEDS = Array.from({ length: 10 }, (_, k) => k + 1);

const anyStreet = (seed: number): Street => {
  const random = seeded(seed);
  const between = (low: number, high: number) => low + random() * (high - low);
  const cycleS = Math.round(between(45, 75));
  const green = (): GreenWindow => [between(0, cycleS), cycleS * between(0.3, 0.65)];
  let [outS, backS] = [0, 0];
  const lights = Array.from({ length: 3 + Math.floor(random() * 3) }, (_, k) => {
    if (k > 0) {
      const lengthM = between(120, 700);
      outS += lengthM / between(9, 16);
      backS += lengthM / between(9, 16);
    }
    return { out: green(), outS, back: green(), backS };
  });
  return { cycleS, lights };
};

const optimiseBands = ({ cycleS, lights }: Street, ratio: number) =>
  maximiseBandwidth(
    lights.map(({ out, outS, back, backS }) => ({
      out: { fromS: out[0], lengthS: out[1] },
      outS,
      back: { fromS: back[0], lengthS: back[1] },
      backS,
    })),
    cycleS,
    ratio,
  );

/**
 * Objective functions. `sum` adds both bandwidths. `weighted` follows Little, Kelson and Gartner
 * (1981): the inbound band has less weight, and must be at least `ratio` times the outbound band.
 * If the outbound band alone scores higher, that score is used.
 */
const sum = ({ out, back }: Widths) => out + back;
const weighted =
  (ratio: number) =>
  ({ out, back }: Widths) =>
    Math.max(out, Math.min(out, back / ratio) + ratio * back);

describe('on ten random streets', () => {
  test.each(SEEDS)('the total bandwidth is at least 95 % of the optimum (seed %i)', (seed) => {
    const street = anyStreet(seed);
    const { offsetsS, outS, backS } = optimiseBands(street, 1);
    const widths = measureBands(street, offsetsS);
    expect(sum(widths)).toBeGreaterThanOrEqual(SHARE * findOptimum(street, sum));
    expect(widths.out).toBeGreaterThan(outS - 0.2);
    expect(widths.back).toBeGreaterThan(backS - 0.2);
  });

  test.each(SEEDS)(
    'the weighted bandwidth is near the optimum with half the traffic inbound (seed %i)',
    (seed) => {
      const street = anyStreet(seed);
      const widths = measureBands(street, optimiseBands(street, 0.5).offsetsS);
      const best = findOptimum(street, weighted(0.5));
      expect(weighted(0.5)(widths)).toBeGreaterThanOrEqual(SHARE * best);
    },
  );
});

describe('on the bundled arterial', () => {
  const checked = checkDistrict(arterial);
  const district = (checked as { district: District }).district;
  const state = {
    voters: [],
    members: district.intersections.map((intersection) => ({
      node: intersection.node ?? '',
      store: intersection.id,
      intersection,
      links: district.links.filter(({ from }) => from === intersection.id),
    })),
  };

  /** Builds the arterial's travel times and through greens from the district file and a plan. */
  const streetOf = (plan: Plan): Street => {
    let atS = 0;
    const lights = district.intersections.map(({ id, groups, stages }, k) => {
      const before = district.intersections[k - 1];
      if (before) {
        const link = district.links.find(({ from, to }) => from === before.id && to === id);
        atS += (link?.lengthM ?? Number.NaN) / (link?.speedMps ?? Number.NaN);
      }
      const greenOf = (from: string, to: string): GreenWindow => {
        const group = groups.find(({ movements }) =>
          movements?.some((one) => one.from === `${id}.${from}` && one.to === `${id}.${to}`),
        );
        const splits = plan.intersections.find((one) => one.id === id)?.splits ?? [];
        let [sinceS, fromS, untilS] = [0, Number.NaN, Number.NaN];
        for (const { stage, splitS } of splits) {
          const isGreen = stages.find((one) => one.id === stage)?.green.includes(group?.id ?? '');
          if (isGreen && Number.isNaN(fromS)) fromS = sinceS;
          sinceS += splitS;
          if (isGreen) untilS = sinceS - (group?.amberS ?? 0) - (group?.redClearanceS ?? 0);
        }
        return [fromS, untilS - fromS];
      };
      return { out: greenOf('W', 'E'), outS: atS, back: greenOf('E', 'W'), backS: atS };
    });
    return { cycleS: plan.cycleS, lights };
  };

  test('the total bandwidth is at least 95 % of the optimum', () => {
    const plan = buildPlan(state, 'p');
    const street = streetOf(plan);
    const widths = measureBands(
      street,
      plan.intersections.map(({ offsetS }) => offsetS),
    );
    expect(sum(widths)).toBeGreaterThanOrEqual(SHARE * findOptimum(street, sum));
  });

  test('the total bandwidth is also near the optimum with the splits of the configured plan', () => {
    const configured = district.plans[0] as Plan;
    const { cycleS } = configured;
    const timings = configured.intersections.flatMap(({ id, splits }) => {
      const intersection = district.intersections.find((one) => one.id === id);
      if (!intersection) return [];
      return [
        {
          intersection,
          splits,
          windows: computeStageWindows(intersection, splits),
          flows: undefined,
        },
      ];
    });
    const offsets = computePlanOffsets(
      timings,
      findCorridors(district.intersections, district.links),
      cycleS,
    );
    const street = streetOf(configured);
    const widths = measureBands(
      street,
      configured.intersections.map(({ id }) => offsets.get(id) ?? Number.NaN),
    );
    expect(sum(widths)).toBeGreaterThanOrEqual(SHARE * findOptimum(street, sum));
    expect(Math.min(widths.out, widths.back)).toBeGreaterThan(10);
  });
});

test('a one-way street has a band as wide as its shortest green', () => {
  const green = (fromS: number, lengthS: number) => ({ fromS, lengthS });
  const stops = [
    { out: green(0, 30), outS: 0 },
    { out: green(12, 20), outS: 40 },
  ];
  expect(maximiseBandwidth(stops, 60)).toMatchObject({ outS: 20, backS: 0 });
  expect(maximiseBandwidth(stops, 60).offsetsS).toEqual([45, 18]);
});

test('an intersection that is always green in one direction does not narrow the band in that direction', () => {
  const green = (fromS: number, lengthS: number) => ({ fromS, lengthS });
  const stops = [
    { out: green(0, 30), outS: 0, back: green(0, 30), backS: 0 },
    { out: green(0, 60), outS: 17, back: green(5, 30), backS: 17 },
    { out: green(5, 30), outS: 23, back: green(0, 60), backS: 23 },
  ];
  expect(maximiseBandwidth(stops, 60)).toMatchObject({ outS: 30, backS: 30 });
});

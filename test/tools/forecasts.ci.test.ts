/**
 * Compares signal forecasts with the actual lamp changes. Every change must occur within its
 * forecast bounds, unless a later event has invalidated the forecast.
 */
import { existsSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { importSumo } from '../../formats/sumo/import/import-sumo.ts';
import { sumOf } from '../../protocol/arithmetic.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { CONTROLS, type Control } from '../../protocol/district/district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import { createSharedDistrict } from '../../simulation/district/shared-district.ts';
import {
  evaluateForecasts,
  type ForecastOutcome,
  isWithinBounds,
} from '../../tools/bench/forecasts/forecast-evaluation.ts';
import { externalData } from '../external-data.ts';
import { timed } from '../machines/signals/shared-intersection/timed-intersection.ts';
import { sampled, sized } from '../size.ts';

const createDistrictWith = (control: Control): District => {
  const plain = createDistrict(3);
  return { ...plain, intersections: plain.intersections.map((one) => ({ ...one, control })) };
};

/**
 * Two intersections that state every timing rule. The second has a tight waiting limit and a push
 * button.
 */
const createTimedDistrict = (control: Control, isActuated: boolean): District => {
  const { nodes: _, ...single } = timed;
  const groups = single.groups.map((one) => (one.id === 'walk' ? { ...one, onCall: true } : one));
  const intersections = [{}, { maxWaitS: 80, groups }].map((changes, k) => ({
    ...single,
    ...changes,
    id: `x${k + 1}`,
    node: `n${k + 1}`,
    position: [300 * k, 0] as [number, number],
    control,
  }));
  const splits = [
    { stage: 'lead', splitS: 14 },
    { stage: 'ns', splitS: 36 },
    { stage: 'ew', splitS: 25 },
  ];
  const planned = intersections.map(({ id }, k) => ({
    id,
    offsetS: 20 * k,
    splits,
    ...(isActuated && { coordinated: ['N', 'S'] }),
  }));
  const plans = [{ id: 'p', cycleS: 75, intersections: planned }];
  return { ...createDistrict(2), intersections, links: [], plans };
};

/**
 * Returns the forecasts that no later event has invalidated, and the subset whose bounds were
 * violated.
 */
const classifyForecasts = (all: readonly ForecastOutcome[]) => {
  const known = all.filter(({ isDisturbed }) => !isDisturbed);
  return { known, wrong: known.filter((one) => !isWithinBounds(one)) };
};

describe('every lamp change occurs within its forecast bounds, even after preemptions and node failures', () => {
  const run = { seed: 21, minutes: 3, hasDisturbances: true };

  test.each(CONTROLS)('under %s control with sensors', async (control) => {
    const forecasts = await evaluateForecasts({
      ...run,
      district: createDistrictWith(control),
      isSensing: true,
    });
    const { known, wrong } = classifyForecasts(forecasts);
    expect(wrong).toEqual([]);
    expect(known.length).toBeGreaterThan(200);
  });

  test('under a plan without sensors, where the bounds are at most 300 ms apart', async () => {
    const calm = { ...run, hasDisturbances: false };
    const forecasts = await evaluateForecasts({
      ...calm,
      district: createDistrictWith('coordinated'),
      isSensing: false,
    });
    const { known, wrong } = classifyForecasts(forecasts);
    expect(wrong).toEqual([]);
    const widths = known.map(
      ({ expected }) => (expected.latestMs ?? Infinity) - expected.earliestMs,
    );
    expect(widths.length).toBeGreaterThan(400);
    expect(Math.max(...widths)).toBeLessThanOrEqual(300);
  });

  test.each(
    sampled<[Control, boolean, boolean]>(3, [
      ['fixed', false, false],
      ['coordinated', false, false],
      ['coordinated', true, false],
      ['coordinated', true, true],
      ['actuated', true, false],
      ['adaptive', true, false],
    ]),
  )(
    'with timing rules under %s control (sensors: %s, actuated coordination: %s)',
    async (control, isSensing, isActuated) => {
      const district = createTimedDistrict(control, isActuated);
      const { known, wrong } = classifyForecasts(
        await evaluateForecasts({ ...run, minutes: 5, district, isSensing }),
      );
      expect(wrong).toEqual([]);
      expect(known.length).toBeGreaterThan(200);
    },
  );

  test('at a shared intersection with timing rules', async () => {
    const district = { ...createSharedDistrict([3]), intersections: [timed] };
    const { known, wrong } = classifyForecasts(
      await evaluateForecasts({ ...run, minutes: 5, district, isSensing: false }),
    );
    expect(wrong).toEqual([]);
    expect(known.length).toBeGreaterThan(50);
  });

  test('at an intersection that two nodes share', async () => {
    const forecasts = await evaluateForecasts({
      ...run,
      district: createSharedDistrict([2]),
      isSensing: false,
    });
    const { known, wrong } = classifyForecasts(forecasts);
    expect(wrong).toEqual([]);
    expect(known.length).toBeGreaterThan(50);
  });
});

describe.skipIf(!existsSync(externalData('scenarios')))(
  'on a street that did not set the confidences',
  () => {
    test.each(sized<Control[]>(['adaptive'], ['adaptive', 'actuated']))(
      '%s forecasts are right at least as often as they claim',
      async (control) => {
        const imported = await importSumo(externalData('scenarios/cologne3/cologne3.sumocfg'));
        const checked = checkDistrict(imported.district);
        if ('problems' in checked) throw new Error(JSON.stringify(checked.problems));
        const { district } = checked;
        const intersections = district.intersections.map((one) => ({ ...one, control }));
        const forecasts = await evaluateForecasts({
          district: { ...district, intersections },
          seed: 31,
          minutes: 10,
          isSensing: true,
          hasDisturbances: true,
        });
        const errors = classifyForecasts(forecasts).known.flatMap(
          ({ expected: { likelyMs, confidence = 0 }, actualMs }) =>
            likelyMs === undefined
              ? []
              : [confidence - (Math.abs(likelyMs - actualMs) <= 2_000 ? 100 : 0)],
        );
        expect(errors.length).toBeGreaterThan(2_000);
        expect(sumOf(errors) / errors.length).toBeLessThanOrEqual(0);
      },
    );
  },
);

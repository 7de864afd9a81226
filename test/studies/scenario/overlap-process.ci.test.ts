/** Signals with overlaps run their plan, whichever import has described them. Needs netconvert. */
import { describe, expect, test } from 'vitest';
import { importSumo } from '../../../formats/sumo/import/import-sumo.ts';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { stripIntersectionLabels } from '../../../protocol/district/numbers.ts';
import { findPlanDepartures } from '../../../simulation/timing-check/plan-oracle.ts';
import { inTemporaryFolder } from '../../../studies/retime-sumo/plain-run.ts';
import { buildScenario, writeScenario } from '../../../studies/scenario/scenario.ts';
import { runRingPlan } from '../../machines/signals/signal-control/ring-plan-run.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';
import { seeded } from '../../transport/seeded-random.ts';
import { buildSheet, formatUtdf, OVERLAP_SIGNALS, type OverlapSignal } from './overlap-signals.ts';

warnIfSumoMissing('signals with overlaps');

const SEEDS = [1, 2];

/** With new phasing, the import adds stages with every possible arrow, as release 0.5.0 did. */
const importThroughSumo = (signal: OverlapSignal, { allowNewPhasing = false } = {}) =>
  inTemporaryFolder(async (folder) => {
    const built = await buildScenario(readTables(formatUtdf(signal)), { ids: ['1'] });
    const { scenario } = writeScenario(folder, built);
    return (await importSumo(scenario, { keepClearanceTimes: true, allowNewPhasing })).district;
  });

const describeSignal = (signal: OverlapSignal, { intersections, plans }: DistrictFile) => {
  const [described] = intersections;
  const plan = plans?.[0]?.intersections[0];
  if (!described || !plan) throw new Error('the import has no coordinated signal');
  const intersection = { ...stripIntersectionLabels(described), control: 'coordinated' as const };
  return { sheet: buildSheet(signal, intersection), intersection, plan };
};

const findFailures = (signal: OverlapSignal, district: DistrictFile): string[] =>
  SEEDS.flatMap((seed) => {
    const described = describeSignal(signal, district);
    const { bench, record } = runRingPlan(seeded(seed), described);
    return [...bench.faults, ...findPlanDepartures(described.sheet, record)];
  });

/** Lists the stages that show an overlap's arrow without its parent. */
const listStrayArrows = (signal: OverlapSignal, district: DistrictFile): string[] => {
  const { sheet, intersection } = describeSignal(signal, district);
  return (intersection.adaptiveStages ?? []).flatMap(({ id: stage, green }) =>
    sheet.overlaps
      .filter(({ id, parents }) => green.includes(id) && !parents.some((p) => green.includes(p)))
      .map(({ id }) => `${id} in ${stage}`),
  );
};

describe.each(Object.entries(OVERLAP_SIGNALS))('a signal with %s', (_, signal) => {
  test('runs its plan after the Synchro import', () => {
    const { district } = importUtdf(formatUtdf(signal), { name: 'overlaps' });
    expect(findFailures(signal, district)).toEqual([]);
  });

  test.skipIf(!isInstalled)(
    'runs its plan after the SUMO import, which adds no arrows',
    async () => {
      const district = await importThroughSumo(signal);
      expect(listStrayArrows(signal, district)).toEqual([]);
      expect(findFailures(signal, district)).toEqual([]);
    },
  );

  test.skipIf(!isInstalled)('runs its plan although other stages have more arrows', async () => {
    const district = await importThroughSumo(signal, { allowNewPhasing: true });
    expect(listStrayArrows(signal, district)).not.toEqual([]);
    expect(findFailures(signal, district)).toEqual([]);
  });
});

/** Searches for yellow traps, and for commands that the lamp driver refuses or alters. */
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { importUtdf } from '../../../../formats/synchro/import/import-utdf.ts';
import { checkIntersection } from '../../../../protocol/district/check-intersection.ts';
import { withLabels } from '../../../../protocol/district/numbers.ts';
import { withDefaults } from '../../../../protocol/district/resolved-district.ts';
import { findUnacceptedTraps } from '../../../../protocol/district/yellow-traps.ts';
import { createRandom } from '../../../../simulation/district/random.ts';
import { externalData } from '../../../external-data.ts';
import { sampled, sized } from '../../../size.ts';
import { CONTROLS, runDisturbed } from './disturbed-signal.ts';
import { createPlan, drawJunction } from './random-junction.ts';

const TEMPE = externalData('field/tempe/UTDF.csv');
const listSeeds = (length: number) => Array.from({ length }, (_, seed) => seed);

test.each(CONTROLS)(
  'generated junctions pass the gate, and show no trap under %s control',
  (control) => {
    const findings = listSeeds(sized(12, 300)).flatMap((seed) => {
      const random = createRandom(seed, control);
      const signal = drawJunction(random);
      expect([...checkIntersection(signal), ...findUnacceptedTraps(signal, [])]).toEqual([]);
      return runDisturbed({ signal, control, seed, plan: createPlan(signal) }).findings;
    });
    expect(findings).toEqual([]);
  },
);

describe.skipIf(!existsSync(TEMPE))('every layout of Tempe with a permitted turn', () => {
  test('shows no trap under any control', () => {
    const district = withDefaults(
      importUtdf(readFileSync(TEMPE, 'utf8'), { name: 'tempe' }).district,
    );
    const layouts = Map.groupBy(
      withLabels(district).filter(
        ({ opposing = [], yieldsByLaw = [] }) => opposing.length + yieldsByLaw.length > 0,
      ),
      ({ stages, groups }) =>
        JSON.stringify([
          stages.map(({ green, permissive }) => [green, permissive]),
          groups.map(({ id, head }) => [id, head]),
        ]),
    );
    expect(layouts.size).toBeGreaterThan(80);
    // At the small size, the layouts take turns with the controls.
    const findings = sampled(3, [...layouts.values()]).flatMap((signals, k) =>
      listSeeds(sized(1, 8)).flatMap((seed) => {
        const signal = signals[seed % signals.length] as (typeof signals)[number];
        const control = CONTROLS[(seed + k) % CONTROLS.length] ?? 'fixed';
        const plan = district.plans.find((one) =>
          one.intersections.some(({ id }) => id === signal.id),
        );
        return runDisturbed({ signal, control, seed, plan }).findings;
      }),
    );
    expect(findings).toEqual([]);
  });
});

/**
 * A long zone cannot tell a blocked exit from a moving queue. This test closes both ends of a street
 * with short blocks in SUMO, and compares how soon it locks up under adaptive and actuated control.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readTables } from '../../../../formats/synchro/utdf/tables.ts';
import { drive } from '../../../../studies/drive/drive-run.ts';
import { prepareDrive } from '../../../../studies/drive/drive-setup.ts';
import { inTemporaryFolder } from '../../../../studies/retime-sumo/plain-run.ts';
import { buildScenario, writeScenario } from '../../../../studies/scenario/scenario.ts';
import { isInstalled, warnIfSumoMissing } from '../../../simulation/traffic/small-town.ts';
import { editCorridor } from '../../scenario/corridor-fixture.ts';

warnIfSumoMissing('a street with blocked exits');

/** The time varies by about 90 s between seeds, so a few of them show nothing. */
const SEEDS = Array.from({ length: 18 }, (_, k) => k + 1);
const CLOSED_FROM_S = 180;
const END_S = 900;
/**
 * The street has locked up once it completes less than this share of its demand in this time. The
 * share must be small, because most trips lead to a closed exit under any control.
 */
const LOCK_UP = { share: 0.05, withinS: 120 };
/** One vehicle that turns into a full link can block its lane, so even this mean varies. */
const TOLERANCE = 0.1;

const SHORT_BLOCKS = editCorridor(
  'Distance,1,800,800,900,500',
  'Distance,2,800,800,500,500',
  'Distance,3,800,800,500,1400',
);
const CLOSURE = `<variableSpeedSign id="closure" lanes="1-10_0 1-10_1 3-4_0 3-4_1">
  <step time="${CLOSED_FROM_S}" speed="0"/>
</variableSpeedSign>`;

test.skipIf(!isInstalled)(
  'with zones, a street whose exits are blocked locks up no sooner than under actuated control',
  { timeout: 1_800_000 },
  () =>
    inTemporaryFolder(async (folder) => {
      const built = await buildScenario(readTables(SHORT_BLOCKS), {
        ids: ['1', '2', '3'],
      });
      const { scenario } = writeScenario(folder, built);
      const additional = join(folder, 'corridor.add.xml');
      const text = readFileSync(additional, 'utf8');
      writeFileSync(additional, text.replace('</additional>', `${CLOSURE}</additional>`));
      const demandVph = built.routes.reduce((sum, { volumeVph }) => sum + volumeVph, 0);
      const tripsMin = (LOCK_UP.share * demandVph * LOCK_UP.withinS) / 3600;

      const measureLockUpS = async (control: 'actuated' | 'adaptive', seed: number) => {
        const options = { sensing: 'existing', endS: END_S, teleportAfterS: 0 } as const;
        const setup = await prepareDrive(scenario, { ...options, control, seed }, () => {});
        const arrivalsS: number[] = [];
        let lockUpS: number | undefined;
        await drive({
          ...setup,
          onStep: async ({ step: { timeS, arrived } }) => {
            arrivalsS.push(...arrived.map(() => timeS));
            const trips = arrivalsS.filter((atS) => atS > timeS - LOCK_UP.withinS).length;
            if (timeS > CLOSED_FROM_S && trips < tripsMin) lockUpS ??= timeS - CLOSED_FROM_S;
          },
        });
        return lockUpS ?? END_S - CLOSED_FROM_S;
      };
      const meanS = { actuated: 0, adaptive: 0 };
      for (const control of ['actuated', 'adaptive'] as const) {
        for (const seed of SEEDS)
          meanS[control] += (await measureLockUpS(control, seed)) / SEEDS.length;
      }
      expect(meanS.actuated).toBeLessThan(END_S - CLOSED_FROM_S);
      expect(meanS.adaptive).toBeGreaterThanOrEqual((1 - TOLERANCE) * meanS.actuated);
    }),
);

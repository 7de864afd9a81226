/**
 * Compares the signal states under `--control fixed` with SUMO's own, second by second, for every
 * program type that SUMO's tools generate and for real networks.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { compareStates } from '../../formats/sumo/import/state-comparison.ts';
import { canRun, folder, generate, same, walks } from '../../formats/sumo/state-comparison.ts';
import { removeFolder } from '../../remove-folder.ts';
import { warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';

warnIfSumoMissing('the comparison of generated signal programs with SUMO');
afterAll(() => removeFolder(folder));

describe.skipIf(!canRun)('signal states match SUMO’s in generated networks', () => {
  test.each([
    ['with split phasing', '--tls.layout incoming'],
    ['with pedestrian crossings', walks],
    ['with traffic lights that control several junctions', '--tls.join --tls.join-dist 260'],
  ])('%s', async (_, options) => {
    const compared = await compareStates(generate(options));
    expect(compared).toMatchObject(same);
    expect(compared.lights).toBeGreaterThan(0);
  });

  test('with offsets', async () => {
    const programs = join(folder, 'offsets.add.xml');
    const offsets = ['A0', 'B0'].map(
      (id, k) => `<tlLogic id="${id}" programID="0" offset="${17 + 30 * k}"/>`,
    );
    writeFileSync(programs, `<additional>${offsets.join('')}</additional>`);
    expect(await compareStates(generate(''), programs)).toMatchObject({ ...same, lights: 2 });
  });
});

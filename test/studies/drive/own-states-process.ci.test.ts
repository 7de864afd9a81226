/**
 * Compares the signal states under `--control fixed` with SUMO's own, second by second, for every
 * program type that SUMO's tools generate and for real networks.
 */

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { externalData } from '../../external-data.ts';
import { compareStates } from '../../formats/sumo/import/state-comparison.ts';
import {
  hasScenarios,
  SCENARIOS,
  scenarioFile,
  warnIfScenariosMissing,
} from '../../formats/sumo/read-fixture.ts';
import { canRun, folder, generate, same, walks } from '../../formats/sumo/state-comparison.ts';
import { removeFolder } from '../../remove-folder.ts';
import { warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';
import { sized } from '../../size.ts';

warnIfSumoMissing('the comparison of generated signal programs with SUMO');
warnIfScenariosMissing('the comparison of real signal programs with SUMO');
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

  test.each(
    [
      '',
      '--default.lanenumber 2',
      '--default.lanenumber 3',
      '--turn-lanes 1',
      '--tls.default-type actuated',
      '--tls.default-type delay_based',
      '--default.lanenumber 3 --tls.layout incoming --tls.allred.time 2',
      '--default.lanenumber 3 --tls.left-green.time 0',
      '--turn-lanes 1 --tls.left-green.time 10',
      '--tls.allred.time 3',
      '--tls.yellow.time 5',
      '--tls.cycle.time 60',
      '--tls.green.time 20',
      '--default.lanenumber 2 --tls.minor-left.max-speed 5',
      '--tls.group-signals',
      '--default.lanenumber 3 --lefthand',
      `${walks} --lefthand`,
      `${walks} --tls.allred.time 2`,
      `${walks} --tls.crossing-min.time 10`,
      `${walks} --tls.crossing-clearance.time 10`,
      `${walks} --tls.scramble.time 8`,
      `${walks} --tls.layout incoming`,
      `${walks} --tls.default-type actuated`,
      `${walks} --tls.group-signals`,
      '--bikelanes.guess',
    ].slice(0, sized(1, Infinity)),
  )('netgenerate %s', async (options) => {
    expect(await compareStates(generate(options))).toMatchObject(same);
  });

  test('a joined light, with a warning about its long intergreens', async () => {
    const network = generate('--tls.join --tls.join-dist 260 --tls.layout incoming');
    const warned = [expect.stringMatching(/^joinedS_A0_B0/)];
    expect(await compareStates(network)).toMatchObject({ ...same, warned });
  });
});

const shared = (path: string) => externalData(`scenarios/${path}`);

describe.skipIf(!canRun || !hasScenarios)('signal states match SUMO’s in real networks', () => {
  test.each(SCENARIOS.filter((name) => sized(name === 'cologne1', true)))('%s', async (name) => {
    expect(await compareStates(scenarioFile(name))).toMatchObject(same);
  });

  const network = shared('pasubio/pasubio_buslanes.net.xml');
  test.skipIf(!existsSync(network))('pasubio', async () => {
    const programs = shared('pasubio/pasubio_tls.add.xml');
    // One light has long intergreens, and the programs of two have yellow traps.
    const warned = ['230', '218 program utopia', '231 program utopia'];
    expect(await compareStates(network, programs)).toMatchObject({ ...same, warned });
  });

  const town = shared('hamburg/network.net.xml.gz');
  test.skipIf(!existsSync(town))(
    'hamburg, except for traffic lights with import warnings',
    async () => {
      const { differing, warned, ...rest } = await compareStates(town);
      const named = (id: string) => warned.some((place) => place.split(' ')[0] === id);
      expect(Object.keys(differing).filter((id) => !named(id))).toEqual([]);
      expect(rest).toMatchObject({ lights: 43, unsafe: 0 });
      expect(Object.keys(differing).length).toBeLessThan(6);
    },
  );
});

/**
 * Compares the signal states under `--control fixed` with SUMO's own, second by second, for every
 * program type that SUMO's tools generate and for real networks.
 */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { findSumo, hasSumo } from '../../../integrations/sumo/executables.ts';
import { externalData } from '../../external-data.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';
import { compareStates } from './import/state-comparison.ts';
import { hasScenarios, SCENARIOS, scenarioFile, warnIfScenariosMissing } from './read-fixture.ts';

const canRun = isInstalled && hasSumo('netgenerate', process.env);
warnIfSumoMissing('the comparison of generated signal programs with SUMO');
warnIfScenariosMissing('the comparison of real signal programs with SUMO');

const folder = mkdtempSync(join(tmpdir(), 'greenwave-types-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Generates two adjacent traffic lights with the given netgenerate options. */
const generate = (options: string): string => {
  const network = join(folder, 'made.net.xml');
  const grid =
    '--grid --grid.x-number 2 --grid.y-number 1 --grid.length 200 --grid.attach-length 200';
  const all = `${grid} -j traffic_light --no-turnarounds --xml-validation never ${options}`;
  execFileSync(
    findSumo('netgenerate', process.env),
    [...all.split(' ').filter(Boolean), '-o', network],
    {
      stdio: 'pipe',
    },
  );
  return network;
};

const same = { differing: {}, unsafe: 0, warned: [] };
const walks = '--default.lanenumber 2 --sidewalks.guess --crossings.guess';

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

  test.each([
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
    '--tls.join --tls.join-dist 260 --tls.layout incoming',
    '--bikelanes.guess',
  ])('netgenerate %s', async (options) => {
    expect(await compareStates(generate(options))).toMatchObject(same);
  });
});

const shared = (path: string) => externalData(`scenarios/${path}`);

/** Networks with many traffic lights need a longer timeout. */

describe.skipIf(!canRun || !hasScenarios)('signal states match SUMO’s in real networks', () => {
  test.each(SCENARIOS)('%s', async (name) => {
    expect(await compareStates(scenarioFile(name))).toMatchObject(same);
  });

  const network = shared('pasubio/pasubio_buslanes.net.xml');
  test.skipIf(!existsSync(network))('pasubio', async () => {
    const programs = shared('pasubio/pasubio_tls.add.xml');
    // The programs of two traffic lights have yellow traps.
    const warned = ['218', '231', '231'].map((id) => `${id} program utopia`);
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

/**
 * Compares what lamps show under `--control fixed` with what SUMO itself shows, second by second: for
 * every type of program that SUMO's own tools make, and for real ones.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { findSumo, hasSumo } from '../../../integrations/sumo/program.ts';
import { isInstalled, tellSumoLeftOut } from '../../simulation/traffic/small-town.ts';
import { compareStates } from './import/shown-states.ts';
import { hasScenarios, SCENARIOS, scenarioFile, tellLeftOut } from './read-fixture.ts';

const isHere = isInstalled && hasSumo('netgenerate', process.env);
tellSumoLeftOut('the programs of lights, beside SUMO’s own');
tellLeftOut('the programs of real lights, beside SUMO’s own');

const folder = mkdtempSync(join(tmpdir(), 'greenwave-types-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Two traffic lights beside each other, made with these options. */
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

describe.skipIf(!isHere)('each light shows what SUMO shows', () => {
  test.each([
    ['lights that wait for one approach after the other', '--tls.layout incoming'],
    ['crossings for people', walks],
    ['lights of several junctions', '--tls.join --tls.join-dist 260'],
  ])('%s', async (_, options) => {
    const compared = await compareStates(generate(options));
    expect(compared).toMatchObject(same);
    expect(compared.lights).toBeGreaterThan(0);
  });

  test('also with offsets', async () => {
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
  ])('netgenerate %s', { tags: 'long' }, async (options) => {
    expect(await compareStates(generate(options))).toMatchObject(same);
  });
});

const shared = (path: string) =>
  fileURLToPath(new URL(`../../../../shared/scenarios/${path}`, import.meta.url));

/** Cities of many lights take their time. */
const long = { tags: 'long', timeout: 300_000 };

describe.skipIf(!isHere || !hasScenarios)('each real light shows what SUMO shows', () => {
  test.each(SCENARIOS)('%s', long, async (name) => {
    expect(await compareStates(scenarioFile(name))).toMatchObject(same);
  });

  const network = shared('pasubio/pasubio_buslanes.net.xml');
  test.skipIf(!existsSync(network))('pasubio', long, async () => {
    const programs = shared('pasubio/pasubio_tls.add.xml');
    expect(await compareStates(network, programs)).toMatchObject(same);
  });

  const town = shared('hamburg/network.net.xml.gz');
  test.skipIf(!existsSync(town))('hamburg, but for lights that warnings name', long, async () => {
    const { differing, warned, ...rest } = await compareStates(town);
    const named = (id: string) => warned.some((place) => place.split(' ')[0] === id);
    expect(Object.keys(differing).filter((id) => !named(id))).toEqual([]);
    expect(rest).toMatchObject({ lights: 43, unsafe: 0 });
    expect(Object.keys(differing).length).toBeLessThan(6);
  });
});

/** A run warns of ambers and intergreens that no street has, and its remedies remove them. */
import { expect, test } from 'vitest';
import { readSumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import {
  importScenarioDistrict,
  type SignalSettings,
} from '../../../studies/drive/scenario-district.ts';
import { buildNetwork, type NetworkSketch } from '../../formats/sumo/import/network-sketch.ts';

const CROSSROADS = { links: ['W>E s', 'N>S s'], foes: ['0>1'] };
const STATE_LIST = { ...CROSSROADS, program: '40 Gr, 40 rG, 40 yr, 40 ry' };
const LONG_RED = { ...CROSSROADS, program: '30 Gr, 3 yr, 30 rr, 30 rG, 3 ry, 20 rr' };

const prepare = async (sketch: NetworkSketch, settings: Partial<SignalSettings>) => {
  const messages: string[] = [];
  const { district } = importScenarioDistrict(
    { roads: await readSumoNetwork([buildNetwork(sketch)]), network: 'town', beginS: 0 },
    { control: 'adaptive', redClearance: 'network', minGreen: 5, forecasts: true, ...settings },
    (warnings) => messages.push(...warnings.map(({ message }) => message)),
  );
  return { district, messages: messages.filter((message) => message.includes('implausible')) };
};

test.each<[string, NetworkSketch, Partial<SignalSettings>, RegExp[]]>([
  ['a list of states', STATE_LIST, {}, [/amber of 40 s.*--amber 3/, /intergreen of 80 s/]],
  ['that list with --amber', STATE_LIST, { amber: 3 }, []],
  ['odd ambers', { ...CROSSROADS, program: '30 Gr, 1 yr, 30 rG, 12 ry' }, {}, [/of 1 s or 12 s/]],
  ['a long red', LONG_RED, {}, [/intergreen of 23 s or 33 s.*--red-clearance 2/]],
  ['that red with --red-clearance', LONG_RED, { redClearance: 2 }, []],
  ['that red at road works', { ...LONG_RED, links: ['W>E s A', 'E>W s B'], foes: [] }, {}, []],
])('the warnings for %s name only the implausible times', async (_, sketch, settings, expected) => {
  const { messages } = await prepare(sketch, settings);
  expect(messages).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});

test('--amber shortens every yellow within an intergreen, as it does in the baseline', async () => {
  const { district } = await prepare(STATE_LIST, { amber: 3 });
  expect(district.intersections[0]?.intergreensS).toEqual({ 'N-s': { 'W-s': 6 } });
});

/**
 * Tests how lamp states map to SUMO's signal state string, and that a district from another network
 * is rejected.
 */
import { beforeAll, describe, expect, test } from 'vitest';
import { readSumoNetwork, type SumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import {
  type ControlledLinksByLight,
  type MatchedLight,
  matchLights,
  toStateString,
} from '../../../formats/sumo/signal-heads.ts';
import type { ControlledLink } from '../../../formats/sumo/traci/value-types.ts';
import type { Lamp, Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { SumoTrafficLight } from '../../../studies/drive/simulator/traffic-light.ts';
import { importText, twoLights } from './read-fixture.ts';
import { hexOf } from './traci/recorded-responses.ts';

let network: SumoNetwork;
let intersections: readonly Intersection[];
let lights: ControlledLinksByLight;
let matched: readonly MatchedLight[];

/** Builds the controlled links that SUMO would report for each traffic light. */
const controlledLinksOf = ({ connections }: SumoNetwork): ControlledLinksByLight => {
  const seen = new Map<string, ControlledLink[][]>();
  for (const { signal, from, fromLane, to, toLane, via = '' } of connections) {
    if (!signal) continue;
    const links = seen.get(signal.light) ?? [];
    while (links.length <= signal.link) links.push([]);
    links[signal.link]?.push({ from: `${from}_${fromLane}`, to: `${to}_${toLane}`, via });
    seen.set(signal.light, links);
  }
  return seen;
};

beforeAll(async () => {
  network = await readSumoNetwork([twoLights]);
  ({ intersections } = (await importText(twoLights)).district);
  lights = controlledLinksOf(network);
  matched = matchLights(intersections, lights, network);
});

const lightOf = (id: string) => {
  const light = matched.find(({ intersection }) => intersection === id);
  if (!light) throw new Error(`no traffic light for ${id}`);
  return light;
};

const all = (id: string, lamp: Lamp): Lamps =>
  Object.fromEntries(
    (intersections.find((one) => one.id === id)?.groups ?? []).map((group) => [group.id, lamp]),
  );

describe('the characters of a signal state', () => {
  test('follow the signal group of each link', () => {
    expect(lightOf('west').heads.map((head) => head?.group)).toEqual([
      'E-s',
      'E-l',
      'S-r',
      'S-l',
      'W-r',
      'W-s',
      'W-s',
    ]);
    expect(lightOf('east').heads.map((head) => head?.kind)).toContain('pedestrian');
  });

  test('are lower case for a permissive green, and red for a group without a lamp state', () => {
    const lamps: Lamps = {
      'E-s': 'green',
      'E-l': 'greenPermissive',
      'W-r': 'amber',
      'W-s': 'redAmber',
    };
    expect(toStateString(lightOf('west').heads, lamps)).toBe('Ggrryuu');
  });

  test('a flashing green keeps the priority of the green before it', () => {
    const { heads } = lightOf('west');
    expect(toStateString(heads, all('west', 'flashingGreen'), 'GgGgggG')).toBe('GgGgggG');
  });

  test.each<[Lamp, string]>([
    ['red', 'rrrrsrr'],
    ['green', 'GGGGGGG'],
    ['greenPermissive', 'ggggggg'],
    ['amber', 'yyyyyyy'],
    ['redAmber', 'uuuuuuu'],
    ['flashingRed', 'sssssss'],
  ])('%s is %s', (lamp, state) => {
    expect(toStateString(lightOf('west').heads, all('west', lamp))).toBe(state);
  });

  test.each<Lamp>(['dark', 'flashingAmber'])('%s falls back to the priority signs', (lamp) => {
    expect(toStateString(lightOf('west').heads, all('west', lamp))).toBe('OoooOOO');
    const connections = network.connections.map((one) => ({ ...one, hasPriority: false }));
    const [dark] = matchLights(intersections, lights, { ...network, connections });
    expect(toStateString(dark?.heads ?? [], all('west', lamp))).toBe('ooooooo');
  });

  test('let pedestrians start only on green', () => {
    const { heads } = lightOf('east');
    const crossing = heads.findIndex((head) => head?.kind === 'pedestrian');
    const shown = (lamp: Lamp) => toStateString(heads, all('east', lamp))[crossing];
    expect(
      ['green', 'amber', 'redAmber', 'red', 'flashingRed'].map((lamp) => shown(lamp as Lamp)),
    ).toEqual(['G', 'r', 'r', 'r', 'r']);
  });

  test('are s for a red on which SUMO’s programs allow a turn after stopping', async () => {
    const never = twoLights.replaceAll('rrGGsrr', 'rrGGrrr').replaceAll('srr"', 'rrr"');
    const { district } = await importText(never);
    const [west] = matchLights(district.intersections, lights, network);
    expect(toStateString(west?.heads ?? [], {})).toBe('rrrrrrr');
    expect(toStateString(lightOf('west').heads, {})).toBe('rrrrsrr');
  });
});

describe('a district that does not match the network', () => {
  test('is rejected with a list of all mismatched links', () => {
    const changed = new Map(lights);
    const west = [...(lights.get('west') ?? [])];
    const [first = [], second = []] = west;
    changed.set('west', [second, first, ...west.slice(2)]);
    expect(() => matchLights(intersections, changed, network)).toThrow(
      /^the district does not match the network; import it again:\n {2}west E-s: link 0, .* is link 1 of west\n {2}west E-l: link 1, .* is link 0 of west$/,
    );
  });

  test('is rejected if a traffic light is missing, or if the district has no movements', () => {
    const without = new Map([...lights].filter(([light]) => light !== 'east'));
    expect(() => matchLights(intersections, without, network)).toThrow(
      'is not controlled by any traffic light',
    );
    const bare = intersections.map((one) => ({
      ...one,
      groups: one.groups.map(({ movements: _, ...group }) => group),
    }));
    expect(() => matchLights(bare, lights, network)).toThrow(
      'west has no movements; create the district with greenwave import',
    );
  });
});

describe('a SUMO traffic light', () => {
  const textOf = (trafficLight: SumoTrafficLight) =>
    trafficLight
      .commands()
      .map(({ bytes }) => Buffer.from(hexOf(bytes), 'hex').toString('latin1').slice(-7));

  test('sends no commands until lamp states are set', () => {
    const trafficLight = new SumoTrafficLight(lightOf('west'));
    expect(trafficLight.commands()).toEqual([]);
    trafficLight.checkState('anything');
    expect(trafficLight.fault).toBeUndefined();
  });

  test('sends the state of all links in one command, and only when it changes', () => {
    const trafficLight = new SumoTrafficLight(lightOf('west'));
    trafficLight.show({ 'E-s': 'green' });
    expect(textOf(trafficLight)).toEqual(['Grrrsrr']);
    expect(textOf(trafficLight)).toEqual([]);
    trafficLight.show({ 'E-s': 'green' });
    expect(textOf(trafficLight)).toEqual([]);
    trafficLight.show({ 'E-s': 'amber' });
    expect(textOf(trafficLight)).toEqual(['yrrrsrr']);
  });

  test('reports a fault if SUMO shows a different state, and resends the state', () => {
    const trafficLight = new SumoTrafficLight(lightOf('west'));
    trafficLight.show({ 'E-s': 'green' });
    trafficLight.commands();
    trafficLight.checkState('Grrrsrr');
    expect(trafficLight.fault).toBeUndefined();
    trafficLight.checkState('GGrrrrr');
    expect(trafficLight.fault).toBe('SUMO shows GGrrrrr at west, but was set to Grrrsrr');
    expect(textOf(trafficLight)).toEqual(['Grrrsrr']);
    trafficLight.checkState('Grrrsrr');
    expect(trafficLight.fault).toBeUndefined();
  });
});

/** Tests the placement of detectors, and the content of the generated detector file. */
import { beforeAll, describe, expect, test } from 'vitest';
import {
  computeAreaSites,
  computeLoopSites,
  formatDetectorsFile,
  partsOf,
} from '../../../formats/sumo/detectors.ts';
import { type ApproachLane, findApproachLanes } from '../../../formats/sumo/network/approach.ts';
import { readSumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { importText, twoLights } from './read-fixture.ts';

let lanes: readonly ApproachLane[];

beforeAll(async () => {
  const { district } = await importText(twoLights);
  lanes = findApproachLanes(district.intersections, await readSumoNetwork([twoLights]));
});

describe('approach lanes', () => {
  test('are the lanes that end at a stop line, excluding pedestrian lanes', () => {
    expect(lanes.map(({ intersection, id }) => `${intersection} ${id}`)).toEqual([
      'west ew2_0',
      'west south_0',
      'west in_0',
      'west in_1',
      'east north_0',
      'east north_1',
      'east we2_0',
    ]);
  });

  test('list the signal groups that their vehicles can use', () => {
    const groups = new Map(lanes.map((one) => [one.id, one.groups]));
    expect(groups.get('in_0')).toEqual(['W-r', 'W-s']);
    expect(groups.get('in_1')).toEqual(['W-s']);
  });

  test('extend upstream through unsignalised junctions, and end at a merge', () => {
    const lanesById = new Map(lanes.map((one) => [one.id, one]));
    expect(lanesById.get('ew2_0')?.stretches.map(({ lane, endM }) => [lane.id, endM])).toEqual([
      ['ew2_0', 0],
      ['ew1_0', 138],
    ]);
    expect(lanesById.get('ew2_0')?.reachM).toBe(200);
    // The detection zone of lane `we2_0` does not extend upstream, because two lanes merge into it.
    expect(lanesById.get('we2_0')?.stretches.map(({ lane }) => lane.id)).toEqual(['we2_0']);
    expect(lanesById.get('we2_0')?.reachM).toBe(138);
  });
});

describe('loops', () => {
  test('extend ten metres upstream from the stop line on bicycle lanes', () => {
    const stretches = (one: ApproachLane) =>
      one.stretches.map((part) => ({ ...part, lane: { ...part.lane, kind: 'bicycle' as const } }));
    const cycling = lanes.map((one) => ({ ...one, stretches: stretches(one) }));
    const site = computeLoopSites(cycling).find(({ id }) => id.endsWith('in_0'));
    expect(site).toMatchObject({ positionM: 180, lengthM: 9.9, distanceM: 2 });
    expect(formatDetectorsFile(site ? [site] : [], [])).toContain('pos="180" length="9.9"');
  });

  test('are placed at each stop line, and five seconds upstream of it', () => {
    const at = (lane: string) =>
      computeLoopSites(lanes)
        .filter((site) => site.lanes.includes(lane))
        .map(({ place, lane: where, positionM, distanceM }) => [
          place,
          where,
          positionM,
          distanceM,
        ]);
    expect(at('in_0')).toEqual([
      ['stopLine', 'in_0', 187, 2],
      ['advance', 'in_0', 120.55, 69.45],
    ]);
    expect(at('we2_0')).toEqual([
      ['stopLine', 'we2_0', 135, 2],
      ['advance', 'we2_0', 96.35, 41.65],
    ]);
  });

  describe('upstream', () => {
    const lane = { kind: 'vehicle', speedMps: 10, shape: [] } as const;
    const approach = (id: string, parts: readonly (readonly [number, boolean])[]): ApproachLane => {
      let endM = 0;
      const stretches = parts.map(([lengthM, isJoined], k) => {
        const part = { lane: { ...lane, id: `${id}${k}`, lengthM }, endM, isJoined };
        endM += lengthM;
        return part;
      });
      const about = { intersection: 'x', street: 'W', groups: ['W-s'], speedMps: 10 };
      return { ...about, id, stretches, reachM: endM };
    };
    const distances = (lanes: readonly ApproachLane[]) =>
      computeLoopSites(lanes).flatMap(({ place, distanceM }) =>
        place === 'advance' ? [distanceM] : [],
      );

    test('are aligned across all lanes of a street', () => {
      expect(distances([approach('a', [[200, false]]), approach('b', [[40, false]])])).toEqual([
        26, 26,
      ]);
    });

    test('are placed downstream of a merge, unless the merge is too close to the stop line', () => {
      const from = (lengthM: number) => [
        approach('a', [
          [lengthM, true],
          [200, false],
        ]),
      ];
      expect(distances(from(40))).toEqual([26]);
      expect(distances(from(15))).toEqual([50]);
    });

    test('are placed beyond the first metres of a long lane, where vehicles are inserted', () => {
      expect(distances([approach('a', [[50, false]])])).toEqual([36]);
      expect(distances([approach('a', [[20, false]])])).toEqual([19.9]);
    });
  });

  test('that serve several lanes are created once, with the groups of all those lanes', () => {
    const lane = { id: 'far_0', kind: 'vehicle', lengthM: 300, speedMps: 20, shape: [] } as const;
    const pocket = (id: string, group: string): ApproachLane => ({
      intersection: 'x',
      id,
      street: id,
      groups: [group],
      speedMps: 20,
      reachM: 200,
      stretches: [
        { lane: { ...lane, id, lengthM: 30 }, endM: 0, isJoined: false },
        { lane, endM: 40, isJoined: false },
      ],
    });
    const pockets = [pocket('left_0', 'W-l'), pocket('through_0', 'W-s')];
    const sites = computeLoopSites(pockets).filter(({ place }) => place === 'advance');
    expect(sites).toMatchObject([
      {
        lane: 'far_0',
        positionM: 230,
        distanceM: 110,
        lanes: ['left_0', 'through_0'],
        groups: ['W-l', 'W-s'],
      },
    ]);
    expect(
      computeAreaSites(pockets).map(({ lane, nearM, farM, groups }) => [lane, nearM, farM, groups]),
    ).toEqual([
      ['left_0', 0, 30, ['W-l']],
      ['far_0', 40, 200, ['W-l', 'W-s']],
      ['through_0', 0, 30, ['W-s']],
    ]);
  });

  test('are placed at the start of a very short approach', () => {
    const lane = { id: 'short_0', kind: 'vehicle', lengthM: 1, speedMps: 10, shape: [] } as const;
    const short = {
      intersection: 'x',
      id: 'short_0',
      street: 'short',
      groups: ['W-s'],
      speedMps: 10,
      reachM: 1,
    };
    const sites = computeLoopSites([{ ...short, stretches: [{ lane, endM: 0, isJoined: false }] }]);
    expect(sites.map(({ positionM }) => positionM)).toEqual([0.1, 0.1]);
  });
});

describe('the stop-line loop lies under the first vehicle', () => {
  const LANE = /<lane id="south_0"[^>]*\/>/;
  const EDGE = /<edge id="south"[^>]*>/;
  const loopsOf = async (text: string, lane: string) => {
    const { district } = await importText(text);
    const all = findApproachLanes(district.intersections, await readSumoNetwork([text]));
    return computeLoopSites(all).filter((site) => site.lanes.includes(lane));
  };
  const onEdge = (offset: string) => twoLights.replace(EDGE, `$&<stopOffset ${offset}/>`);
  const onLane = (text: string, offset: string) =>
    text.replace(LANE, (lane) => `${lane.slice(0, -2)}><stopOffset ${offset}/></lane>`);

  test.each([
    ['of an edge', onEdge('value="10"'), 178],
    ['behind a bike box', onEdge('value="10" exceptions="bicycle"'), 178],
    ['for lorries only', onEdge('value="10" vClasses="truck"'), 187],
    ['of a lane, which overrides that of its edge', onLane(onEdge('value="10"'), 'value="5"'), 183],
  ])('with a set-back stop line %s', async (_, text, positionM) => {
    expect((await loopsOf(text, 'south_0'))[0]).toMatchObject({ positionM, distanceM: 2 });
  });

  test('on each connection into a lane that is shorter than a vehicle', async () => {
    const text = twoLights.replace(/(<lane id="we2_0"[^>]*length=")[^"]*/, '$10.2');
    const { connections } = await readSumoNetwork([text]);
    const internal = connections.flatMap(({ to, via }) => (to === 'we2' && via) || []);
    const [site] = await loopsOf(text, 'we2_0');
    expect(internal.length).toBeGreaterThan(1);
    expect((site ? partsOf(site) : []).map(({ lane }) => lane).sort()).toEqual(internal.sort());
  });
});

test('the detector file lists each detector with its lane and position, and disables its output', () => {
  const sites = computeLoopSites(lanes.filter(({ id }) => id === 'south_0'));
  const text = formatDetectorsFile(sites, []);
  expect(text.split('\n')).toEqual([
    '<additional>',
    '  <inductionLoop id="greenwave~stopLine~west~south_0" lane="south_0" pos="187" length="1" friendlyPos="true" period="60" file="NUL"/>',
    '  <inductionLoop id="greenwave~advance~west~south_0" lane="south_0" pos="120.55" friendlyPos="true" period="60" file="NUL"/>',
    '</additional>',
    '',
  ]);
});

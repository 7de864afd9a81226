/** Tests the import of traffic lights on a small hand-written network. */
import { describe, expect, test } from 'vitest';
import { checkDistrict } from '../../../../protocol/district/check-district.ts';
import { statedMaxGreenS } from '../../../../protocol/district/signal-rules.ts';
import { importText, importTwoLights, twoLights } from '../read-fixture.ts';

const NIGHT = 'GGgrGGG';

describe('importing a network', () => {
  test('the district is valid and has one node per traffic light', async () => {
    const { district } = await importTwoLights();
    expect(checkDistrict(district)).toHaveProperty('district');
    expect(district.intersections.map(({ id, node }) => [id, node])).toEqual([
      ['west', 'n1'],
      ['east', 'n2'],
    ]);
    expect(district.expect).toBe(2);
  });

  test('the first warning for a network with coordinates in degrees gives the remedy', async () => {
    const degrees = twoLights.replaceAll(/ ([xy])="([^"]+)"/g, (_, axis, metres) => {
      return ` ${axis}="${metres / 111_000}"`;
    });
    expect((await importText(degrees)).warnings[0]?.message).toContain('netconvert --proj.utm');
    expect(JSON.stringify((await importText(twoLights)).warnings)).not.toContain('degrees');
  });

  test('the import is deterministic', async () => {
    expect((await importTwoLights()).district).toEqual((await importTwoLights()).district);
  });

  test('links from one edge that always show the same state form one signal group', async () => {
    const { west } = await importTwoLights();
    expect(
      west.groups.map(({ id, movements = [] }) => [id, movements.map(({ link }) => link)]),
    ).toEqual([
      ['E-s', [0]],
      ['E-l', [1]],
      ['S-r', [2]],
      ['S-l', [3]],
      ['W-r', [4]],
      ['W-s', [5, 6]],
    ]);
  });

  test('foes become conflicts, and permissive turns in safe stages become yields', async () => {
    const { west } = await importTwoLights();
    expect(west.conflicts).toEqual([
      ['E-s', 'S-l'],
      ['E-l', 'S-l'],
      ['E-l', 'W-r'],
      ['E-l', 'W-s'],
      ['S-r', 'W-s'],
      ['S-l', 'W-s'],
    ]);
    // The junction's right-of-way matrix says that the left turn `S-l` yields to three more signal
    // groups, but no stage of the network gives that turn a permissive green.
    expect(west.yields).toEqual([
      ['E-l', 'W-r'],
      ['E-l', 'W-s'],
      ['S-r', 'W-s'],
    ]);
  });

  test('a group may be permissive in one stage and protected in another', async () => {
    const { west } = await importTwoLights();
    expect(west.stages).toEqual([
      { id: 's1', green: ['E-s', 'W-r', 'W-s'], permissive: ['E-l', 'S-r'] },
      { id: 's2', green: ['E-s', 'E-l', 'S-r'] },
      { id: 's3', green: ['S-r', 'S-l'] },
    ]);
    expect(west.programs).toMatchObject([
      {
        id: 'day',
        offsetS: 7,
        steps: [
          { stage: 's1', greenS: 30, splitS: 34 },
          { stage: 's2', greenS: 8, splitS: 13 },
          { stage: 's3', greenS: 20, splitS: 25 },
        ],
      },
    ]);
  });

  test('lanes that leave one edge and merge are listed as merges, not as conflicts', async () => {
    const { east } = await importTwoLights();
    expect(east.merges).toEqual([['N-r1', 'N-r2']]);
    expect(east.stages[0]?.green).toEqual(['N-r1', 'N-r2', 'W-l']);
    expect(east.conflicts.map((pair) => pair.join(' '))).not.toContain('N-r1 N-r2');
  });

  test('foes that lead from one edge to different edges conflict', async () => {
    const text = twoLights
      .replace('response="0000000" foes="0001000"', 'response="0000000" foes="0001010"')
      .replace('response="1110000" foes="1111000"', 'response="1110001" foes="1111001"');
    const { west } = await importTwoLights(text);
    expect(west.conflicts).toContainEqual(['E-s', 'E-l']);
    expect(west.yields).toContainEqual(['E-l', 'E-s']);
    expect(west.merges).toBeUndefined();
  });

  test('a crossing becomes a pedestrian group whose clearance time is the crossing time', async () => {
    const { east } = await importTwoLights();
    const crossed = east.groups.find(({ id }) => id === 'N-ped');
    expect(crossed).toMatchObject({ kind: 'pedestrian', amberS: 8, crossingLengthM: 9.6 });
  });

  test('a turn on red after stopping is imported as red, and flagged on its movement', async () => {
    const { west } = await importTwoLights();
    const turns = west.groups.flatMap(({ movements = [] }) => movements);
    expect(turns.filter((turn) => turn.stopThenTurn).map(({ link }) => link)).toEqual([4]);
    const last = west.stages.find(({ id }) => id === 's3');
    expect([...(last?.green ?? []), ...(last?.permissive ?? [])]).not.toContain('W-r');
  });

  test('an imported maximum green is no limit until the user changes it', async () => {
    const { west } = await importTwoLights();
    for (const group of west.groups) {
      expect(statedMaxGreenS(group)).toBeUndefined();
      expect(statedMaxGreenS({ ...group, maxGreenS: 30 })).toBe(30);
    }
  });

  test('signal times are taken from the programs', async () => {
    const { west, east } = await importTwoLights();
    const times = west.groups.map((group) => [group.id, group.minGreenS, group.maxGreenS]);
    expect(times).toContainEqual(['W-s', 4, 55]);
    expect(times).toContainEqual(['S-l', 5, 50]);
    const amber = Object.fromEntries(west.groups.map(({ id, amberS }) => [id, amberS]));
    expect(amber).toEqual({ 'E-s': 3, 'E-l': 3, 'S-r': 4, 'S-l': 3, 'W-r': 4, 'W-s': 4 });
    // Only the greens of the last stage are followed by an all-red phase.
    const red = west.groups.filter(({ redClearanceS }) => redClearanceS > 0);
    expect(red.map(({ id, redClearanceS }) => [id, redClearanceS])).toEqual([
      ['S-r', 2],
      ['S-l', 2],
    ]);
    expect(west.groups.filter(({ redAmberS }) => redAmberS === 2).map(({ id }) => id)).toEqual([
      'S-r',
      'S-l',
    ]);
    // The all-red phase after the pedestrian green counts as pedestrian clearance, not as red
    // clearance of the vehicles.
    expect(east.groups.map(({ redClearanceS }) => redClearanceS)).toEqual([0, 0, 0, 3]);
  });

  test('timing options override the times in the programs', async () => {
    const { west, east } = await importTwoLights(twoLights, {
      amberS: 2,
      redClearanceS: 1.5,
      minGreenS: 60,
    });
    for (const group of [...west.groups, ...east.groups]) {
      expect(group).toMatchObject({ minGreenS: 60, maxGreenS: 60 });
      const times = group.kind === 'pedestrian' ? [8, 3] : [2, 1.5];
      expect([group.amberS, group.redClearanceS]).toEqual(times);
    }
  });

  test('links run from stop line to stop line, through unsignalised junctions', async () => {
    const { district } = await importTwoLights();
    expect(district.links).toEqual([
      {
        from: 'west',
        to: 'east',
        lengthM: 14 + 138 + 10 + 138,
        speedMps: 10.41,
        lanes: 1,
        fromGroups: ['S-r', 'W-s'],
        toGroups: ['W-l'],
      },
      {
        from: 'east',
        to: 'west',
        lengthM: 138 + 138,
        speedMps: 13.89,
        lanes: 1,
        fromGroups: ['N-r1', 'N-r2'],
        toGroups: ['E-s', 'E-l'],
      },
    ]);
  });
});

describe('edge cases in networks', () => {
  test('a program whose states differ in length is skipped', async () => {
    const { west, warnings } = await importTwoLights(twoLights.replace(NIGHT, `${NIGHT}r`));
    expect(west.programs?.map(({ id }) => id)).toEqual(['day']);
    expect(warnings).toEqual([
      {
        place: 'west program night',
        message: 'the states of phases 0 and 1 differ in length; the program is skipped',
      },
    ]);
  });

  test('a stage is generated for a group that is never green in any program', async () => {
    const { west, warnings } = await importTwoLights(twoLights.replaceAll('rrGG', 'rrGr'));
    expect(west.stages.at(-1)).toEqual({ id: 's4', green: ['S-l', 'S-r', 'W-r'] });
    expect(warnings.map(({ message }) => message)).toContain(
      'no safe phase gives green to S-l, so the import adds 1 stage',
    );
  });

  test('spaces and slashes in an id are replaced, with a warning', async () => {
    const { district, warnings } = await importTwoLights(
      twoLights.replaceAll('"west"', '"J 1/west"'),
    );
    expect(district.intersections[0]?.id).toBe('J_1_west');
    expect(warnings).toContainEqual({ place: 'J 1/west', message: 'is renamed to J_1_west' });
    expect(district.links?.map(({ from, to }) => `${from} ${to}`)).toEqual([
      'J_1_west east',
      'east J_1_west',
    ]);
  });

  test('a traffic light with unknown conflicts stays under SUMO’s control, and the others are imported', async () => {
    const text = twoLights.replace(/ *<request index="6".*\n/, '');
    const { district, warnings } = await importText(text);
    expect(district.intersections.map(({ id }) => id)).toEqual(['east']);
    expect(warnings).toEqual([
      {
        place: 'west',
        message:
          'junction west has 6 right-of-way rows for 7 movements, so its conflicts are unknown; ' +
          'SUMO keeps control of this traffic light',
      },
    ]);
    const alone = text.replace(/ *<request index="0".*\n/g, '');
    await expect(importText(alone)).rejects.toThrow(
      /^no traffic light can be imported: west junction west has 5 right-of-way rows .* \(and 1 more warning\)$/,
    );
  });

  test('stages are generated for a traffic light whose programs are invalid', async () => {
    const { district, warnings } = await importText(
      twoLights.replaceAll(/state="[a-zA-Z]+"/g, 'state="?"'),
    );
    expect(warnings.some(({ message }) => message.includes('the program is skipped'))).toBe(true);
    for (const { stages, programs } of district.intersections) {
      expect(stages.length).toBeGreaterThan(0);
      expect(programs).toEqual([]);
    }
  });

  test('a network without traffic lights is rejected', async () => {
    await expect(importText('<net/>')).rejects.toThrow('no traffic light controls a movement');
  });
});

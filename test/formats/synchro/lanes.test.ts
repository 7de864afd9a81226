/** Tests the lanes of an import from Synchro, and the tables that refer to them. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert, describe, expect, onTestFinished, test } from 'vitest';
import { readWiring } from '../../../gateways/inputs/wiring/read-wiring.ts';
import { deriveDetectorLogics, findSensorLogic } from '../../../gateways/rsmp/gateway/detectors.ts';
import { numbersOf } from '../../../protocol/district/numbers.ts';
import { importNode, mainStreet, withRows } from './utdf-fixture.ts';

/** Returns the turns of each lane of the west approach, from the kerb. */
const listTurns = (text: string) => {
  const { lanes = [], groups = [] } = importNode(text).intersection ?? {};
  const movements = groups.flatMap((group) => group.movements ?? []);
  return lanes
    .filter(({ approach }) => approach === '1.W-10')
    .map(({ id }) => movements.filter(({ from }) => from === id).map((one) => one.direction))
    .map((turns) => turns.sort().join(''));
};

describe('the lanes of a Synchro file', () => {
  test.each([
    ['a bay and two through lanes', '1,2,0', '0,2,', ['rs', 's', 'l']],
    ['a double bay, and a right turn without a signal', '2,1,1', '0,0,', ['s', 'l', 'l']],
    ['a bay beside a shared lane', '1,2,0', '0,3,', ['rs', 'ls', 'l']],
    ['one lane for all turns', '0,1,0', ',3,', ['lrs']],
    ['no lanes', ',,', ',2,', ['r', 's', 'l']],
  ])('are imported for an approach with %s', (_, lanes, shared, turns) => {
    const rows = [`Lanes,1,1,1,0,1,1,0,${lanes},1,2,0`, `Shared,1,0,2,,0,2,,${shared},0,2,`];
    expect(listTurns(withRows(...rows))).toEqual(turns);
  });

  test('have detector channels of their own', () => {
    const { stopLines } = numbersOf(importNode(mainStreet).district).intersections.get('1') ?? {};
    expect(new Set(stopLines?.values()).size).toBe(10);
  });

  test('give RSMP a detector for a sensor that is named after their approach', () => {
    const { district, intersection } = importNode(mainStreet);
    const numbers = numbersOf(district).intersections.get('1');
    assert(intersection && numbers);
    const logics = deriveDetectorLogics(intersection, numbers);
    expect(findSensorLogic(logics, 'stopLine 1.W-10')?.of).toBe('1.W-10_0');
  });

  test('are all covered by a loop that a wiring table puts on their approach', () => {
    const folder = mkdtempSync(join(tmpdir(), 'lanes-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const channels = [
      { kind: 'loop', lane: '1.W-10', file: 'a' },
      { kind: 'loop', lane: '1.W-10', distanceM: 40, file: 'b' },
      { kind: 'loop', lane: '1.E-3_2', file: 'c' },
    ];
    const file = join(folder, 'wiring.json');
    writeFileSync(file, JSON.stringify({ intersection: '1', channels }));
    const wiring = readWiring(file, importNode(mainStreet).district.intersections);
    expect(wiring.channels.map(({ sensor }) => sensor)).toMatchObject([
      {
        name: 'stopLine 1.W-10',
        lanes: ['1.W-10_0', '1.W-10_1', '1.W-10_2'],
        groups: ['W-l', 'W-sr'],
      },
      { name: 'advance 1.W-10' },
      { lanes: ['1.E-3_2'], groups: ['E-l'] },
    ]);
    expect(wiring.undetected.filter((id) => /^[EW]/.test(id))).toEqual(['E-sr']);
  });
});

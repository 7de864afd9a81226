/** Which right turns may go on red, and what they wait. */
import { expect, test } from 'vitest';
import { readLaneColumns } from '../../../formats/synchro/utdf/lanes.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { generateUtdfJunction, type Junction } from '../../../tools/bench/utdf-junction.ts';
import { analyse, street } from './street-fixture.ts';

const BUSY = { isShared: false, rightVph: 300, mainVph: 1300, allowsTurnOnRed: true };
const analyseTurn = (changes: Partial<Junction>) =>
  analyse(generateUtdfJunction({ ...BUSY, ...changes }))(changes.isShared ? 'EBL' : 'EBR');

test('a busy turn on red waits and queues, but less than one that must wait for green', () => {
  const { delayS, queueM, stoppedShare } = analyseTurn({});
  expect(delayS).toBeGreaterThan(10);
  expect(delayS).toBeLessThan(analyseTurn({ allowsTurnOnRed: false }).delayS - 5);
  expect(queueM).toBeGreaterThan(0);
  expect(stoppedShare).toBeGreaterThan(60 / 90);
});

// The delays of `tools/bench/turns-on-red.ts`, to which the gap times are fitted.
test.each([
  [false, 100, 600, 18],
  [false, 300, 600, 21.6],
  [false, 100, 1300, 23.7],
  [false, 300, 1300, 27.9],
  [true, 100, 600, 23.8],
  [true, 200, 1300, 28.7],
])(
  'a turn on red has the delay that it has in SUMO: shared %s, %i into %i veh/h',
  (isShared, rightVph, mainVph, sumoS) => {
    expect(Math.abs(analyseTurn({ isShared, rightVph, mainVph }).delayS - sumoS)).toBeLessThan(3);
  },
);

test('the delay rises with the turning traffic and with the traffic into which it merges', () => {
  const { delayS } = analyseTurn({});
  expect(analyseTurn({ rightVph: 100 }).delayS).toBeLessThan(delayS - 3);
  expect(analyseTurn({ mainVph: 300 }).delayS).toBeLessThan(delayS - 3);
});

test('on an empty road, the vehicles that meet a red have the delay of a stop sign (HCM 2000, chapter 17)', () => {
  const stopSignS = 3600 / (3600 / 6 - 100) + 12;
  const { delayS } = analyseTurn({ rightVph: 100, mainVph: 0 });
  expect(Math.abs(delayS - (stopSignS * 65.5) / 90)).toBeLessThan(1);
});

test('a shared lane gains less from turns on red than an exclusive one', () => {
  const gain = (isShared: boolean) =>
    1 -
    analyseTurn({ isShared, rightVph: 100, mainVph: 600 }).delayS /
      analyseTurn({ isShared, rightVph: 100, allowsTurnOnRed: false }).delayS;
  expect(gain(true)).toBeGreaterThan(0);
  expect(gain(true)).toBeLessThan(gain(false) - 0.1);
});

const readRightTurns = (text: string) => {
  const warnings: string[] = [];
  const allowed = readLaneColumns(readTables(text), '1', ({ message }) => warnings.push(message))
    .filter(({ turn, allowsTurnOnRed }) => turn === 'r' && allowsTurnOnRed)
    .map(({ key }) => key);
  return { allowed, warnings: warnings.filter((message) => message.includes('on red')) };
};

test('every right turn of a crossroads may go on red', () => {
  expect(readRightTurns(street(1))).toEqual({
    allowed: ['nbr', 'sbr', 'ebr', 'wbr'],
    warnings: [],
  });
});

test('a right turn from a ramp across the main road does not go on red, but one into it does', () => {
  const ramp = `[Network]\nRECORDNAME,DATA\nMetric,0\n[Nodes]\nINTID,X,Y\n1,0,0
[Links]\nRECORDNAME,INTID,EB,WB,NW,SW\nUp ID,1,10,11,12,13
[Lanes]\nRECORDNAME,INTID,EBT,WBT,NWR,NWR2
Dest Node,1,11,10,13,11\nLanes,1,3,3,2,1\nAllow RTOR,1,1,1,1,1
[Timeplans]\nRECORDNAME,INTID,DATA\n[Phases]\nRECORDNAME,INTID,D1\n`;
  expect(readRightTurns(ramp)).toEqual({
    allowed: ['nwr2'],
    warnings: ['NWR crosses EBT, WBT, so it is modelled without turns on red, despite Allow RTOR'],
  });
});

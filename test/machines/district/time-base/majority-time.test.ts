/** Tests the vote on majority time, and the comparison of the hosts' clocks with its result. */
import { expect, test } from 'vitest';
import {
  type ClockReadings,
  compareClocks,
  type MajorityTime,
  readMajorityTime,
  voteOnMajorityTime,
} from '../../../../machines/district/time-base/majority-time.ts';

/** The clocks of n1, which votes, and of its peers n2, n3 and so on, in seconds. */
const read = (
  [ownS, ...peersS]: readonly [number, ...(number | undefined)[]],
  { isLeader = false, at = 0 } = {},
): ClockReadings => ({
  id: 'n1',
  at,
  isLeader,
  ownMs: ownS * 1000,
  peersMs: new Map(peersS.map((s, k) => [`n${k + 2}`, s === undefined ? s : s * 1000])),
});
const isSet = (wallMs: number) => wallMs > 0;

test.each([
  ['its own clock if a majority agrees with it', read([100, 130, 900]), 100],
  ['the median if its own clock is wrong', read([900, 100, 110]), 110],
  ['the clocks that it has heard', read([100, 110, undefined, undefined]), 100],
  ['its own clock if it leads without peers', read([100], { isLeader: true }), 100],
  ['nothing if it is alone and does not lead', read([100]), undefined],
  ['nothing before a peer has been heard', read([100, undefined], { isLeader: true }), undefined],
  ['nothing from two clocks that are 31 s apart', read([100, 131]), undefined],
  ['nothing from a tie', read([100, 100, 900, 900]), undefined],
])('a node takes %s', (_, readings, expectedS) => {
  expect(voteOnMajorityTime({}, readings).offsetMs).toBe(expectedS && expectedS * 1000);
});

test.each([
  ['the host clock, unconfirmed, before any majority', {}, 7_000, true],
  ['the host clock while it agrees', { offsetMs: 30_000 }, 7_000, false],
  ['the continued majority time otherwise', { offsetMs: 60_000 }, 65_000, false],
])('without a majority, a reading gives %s', (_, before, wallMs, isUnconfirmed) => {
  const time = voteOnMajorityTime(before, read([2]));
  expect(readMajorityTime(time, { wallMs: 7_000, at: 5_000 })).toEqual({ wallMs, isUnconfirmed });
});

test('the time of a lone leader follows its clock until a majority has agreed', () => {
  const series = [
    read([100], { isLeader: true }),
    read([500, 0]),
    read([500, 500]),
    read([900, 500]),
  ];
  let time: MajorityTime = {};
  const offsetsMs = series.map((readings) => {
    time = voteOnMajorityTime(time, readings);
    return time.offsetMs;
  });
  expect(offsetsMs).toEqual([100_000, 500_000, 500_000, 500_000]);
});

/** Votes and compares for each reading in turn, and returns the faults of each comparison. */
const listFaults = (...series: ClockReadings[]): string[][] => {
  let time: MajorityTime = {};
  return series.map((readings) => {
    const { next, faults } = compareClocks(voteOnMajorityTime(time, readings), readings, isSet);
    time = next;
    return faults.map(({ node, fault, byMs }) => `${node} ${fault} ${byMs / 1000}`);
  });
};

test('a clock is reported once it has differed in two successive comparisons', () => {
  const [wrong, right] = [read([100, 100, 40]), read([100, 100, 100])];
  expect(listFaults(wrong, right, wrong, wrong)).toEqual([[], [], [], ['n3 differs -60']]);
});

test('a majority of unset clocks does not blame the clock that is set', () => {
  const readings = read([100, 0, 0]);
  expect(listFaults(readings, readings)[1]).toEqual(['n2 differs -100', 'n3 differs -100']);
});

test('a jump is reported for ten minutes, unless the clocks jump back', () => {
  const [before, after] = [read([100, 100]), read([400, 400])];
  const later = [600_000, 600_001].map((at) => ({ ...after, at }));
  const jump = ['n1 jumped 300'];
  expect(listFaults(before, after, ...later)).toEqual([[], jump, jump, []]);
  expect(listFaults(before, after, before)).toEqual([[], jump, []]);
});

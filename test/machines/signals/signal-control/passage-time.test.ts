/** Tests that loop detectors extend a green as they do in a NEMA controller. */
import { describe, expect, test } from 'vitest';
import { hasActuation } from '../../../../machines/signals/signal-control/actuated/detector-calls.ts';
import { fromStages, splits, vehicles } from './dual-ring.ts';
import { ALWAYS, runLoops, stream } from './loop-run.ts';
import { traffic } from './traffic-estimates.ts';

test.each([
  { passageS: 3, gapS: 2.5, isExtended: true },
  { passageS: 3, gapS: 2.9, isExtended: false },
  { passageS: 5, gapS: 2.9, isExtended: true },
  { passageS: 0, gapS: 0, isExtended: true },
  { passageS: 0, gapS: 0.1, isExtended: false },
])('a gap of $gapS s, passage time $passageS s: extended is $isExtended', (row) => {
  const expected = traffic([], [], { actuations: [{ groups: ['a'], gapS: row.gapS }] });
  expect(hasActuation(expected, vehicles('a', { passageS: row.passageS }))).toBe(row.isExtended);
  expect(hasActuation(expected, vehicles('b', { passageS: row.passageS }))).toBe(false);
});

test.each([
  ['only a stop-line loop', 2.5, true],
  ['an advance loop', 0.5, true],
  ['an advance loop', 1, false],
])(
  'without a stated passage time, with %s, a gap of %d s extends: %s',
  (loops, gapS, isExtended) => {
    const actuations = [{ groups: ['a'], gapS }];
    const gaps = loops === 'an advance loop' ? [] : actuations;
    expect(hasActuation(traffic([], [], { actuations, gaps }), vehicles('a'))).toBe(isExtended);
  },
);

const plan = { offsetS: 0, splits: splits({ main: 41, side: 29 }), coordinated: ['main'] };

describe.each(['actuated', 'coordinated'] as const)('under %s control', (control) => {
  const intersection = fromStages(
    [vehicles('main', { recall: 'minimum' }), vehicles('side', { maxGreenS: 25, passageS: 2 })],
    { stages: ['main', 'side'] },
    { control },
  );
  /** The side street calls so that its green starts at second 111 under both controls. */
  const call = [control === 'actuated' ? 106 : 90, 112] as const;

  test.each([
    ['a moving queue on a long zone', { occupied: { side: [[call[0], 128] as const] } }],
    [
      'vehicles at the stop line that the advance loop has missed',
      { occupied: { side: [call, ...stream(113.5, 128, 2)] }, advance: { side: [] } },
    ],
  ])('the green lasts until the passage time after %s', (_, loops) => {
    const { greensOf } = runLoops(intersection, { plan, ...loops, seconds: 140 });
    expect(greensOf('side', 100)).toEqual([[111, 130]]);
  });

  test('a zone that is occupied for half an hour loses no green, and neither does the other', () => {
    const occupied = { side: ALWAYS, main: stream(0, 1800, 2) };
    const { lengthsOf } = runLoops(intersection, { plan, occupied, seconds: 1800 });
    const greensS = { main: control === 'actuated' ? 40 : 37, side: 25 };
    for (const [group, greenS] of Object.entries(greensS)) {
      expect(Math.min(...lengthsOf(group, 150))).toBeGreaterThanOrEqual(greenS);
      expect(Math.max(...lengthsOf(group, 150))).toBeLessThanOrEqual(greenS + 1);
    }
  });

  test('an advance loop that is stuck on calls and extends its green', () => {
    const loops = { occupied: {}, advance: { side: ALWAYS } };
    const { lengthsOf } = runLoops(intersection, { plan, ...loops, seconds: 600 });
    expect(lengthsOf('side', 450)).toEqual([expect.toBeOneOf([25, 26])]);
  });
});

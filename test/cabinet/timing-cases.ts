/**
 * Cases for the optional timing rules of the lamp driver. `timing-rules.test.ts` runs them on the
 * real driver, and `timing-sabotage.ci.test.ts` on drivers from which one rule was removed.
 */
import type { createDriver } from '../../cabinet/driver.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { type CompactTimeline, crossing, setUpDriver } from './crossing.ts';

type Sequence = Record<string, CompactTimeline>;

/** Returns the test intersection with a crossing `walk`, to which the left turn yields. */
export const timedCrossing = (
  rules: Partial<Intersection>,
  groups: Record<string, Partial<Group>> = {},
): Intersection => {
  const base = crossing();
  const times = { minGreenS: 5, maxGreenS: 60, amberS: 3, redClearanceS: 2 };
  const walk: Group = { id: 'walk', kind: 'pedestrian', ...times };
  return {
    ...base,
    groups: [...base.groups, walk].map((group) => ({ ...group, ...groups[group.id] })),
    conflicts: [...base.conflicts, ['walk', 'east']],
    yields: [...base.yields, ['left', 'walk']],
    ...rules,
  };
};

/** Returns the steps of a green from `fromS` to `untilS`, with the red before and amber after. */
const green = (fromS: number, untilS: number, lamp: 'green' | 'greenPermissive' = 'green') =>
  ['red', fromS, lamp, untilS, 'amber', untilS + 3] as const;
const permissive = (fromS: number, untilS: number) => green(fromS, untilS, 'greenPermissive');
const RED = ['red', 60] as const;

const LONG = timedCrossing({ intergreensS: { north: { east: 9 }, left: { south: 8 } } });
const SHORT = timedCrossing({ intergreensS: { north: { east: 3.5 } } }, { east: { redAmberS: 2 } });
const MIN_RED = timedCrossing({}, { north: { minRedS: 4 }, left: { minRedS: 0.5 } });
const FLASHING = timedCrossing({}, { north: { flashingGreenS: 4 }, left: { flashingGreenS: 4 } });
const OPPOSED = timedCrossing({ opposing: [['left', 'south']] });
const LEADING = timedCrossing({}, { walk: { leadingIntervalS: 3 } });

export interface TimingCase {
  readonly intersection: Intersection;
  /** Sends commands and delays timers. Returns the result of the last command. */
  readonly act: (fixture: ReturnType<typeof setUpDriver>) => string | undefined;
  /** The expected reason for rejecting the last command. */
  readonly refused?: RegExp;
  /** The expected beginning of the lamp history of some signal groups, after the initial red. */
  readonly shows?: Record<string, string>;
}

const sends =
  (sequence: Sequence): TimingCase['act'] =>
  ({ send }) =>
    send(sequence);

/** Sends a sequence, and delays the timer that is due at `atS` by `lateMs`. */
const sendsLate =
  (sequence: Sequence, atS: number, lateMs: number): TimingCase['act'] =>
  ({ send, clock }) => {
    const refused = send(sequence);
    clock.run(atS * 1000 - 1);
    clock.stall(lateMs + 1);
    return refused;
  };

const sendsTwice =
  (first: Sequence, atS: number, second: Sequence): TimingCase['act'] =>
  ({ send, clock }) => {
    send(first);
    clock.run(atS * 1000);
    return send(second);
  };

const flashing = (lamp: 'green' | 'greenPermissive', flashS: number): CompactTimeline => [
  ...(['red', 10, lamp, 20 - flashS, 'flashingGreen', 20, 'amber', 23] as const),
  ...RED,
];

export const TIMING_CASES = {
  'rejects a green within a stated intergreen': {
    intersection: LONG,
    act: sends({ north: [...green(10, 20), ...RED], east: [...green(28, 40), ...RED] }),
    refused: /^east: green .* intergreen of 9000 ms after north, which ends at 20000 ms$/,
  },
  'counts an intergreen across sequences': {
    intersection: LONG,
    act: sendsTwice({ north: [...green(10, 20), ...RED] }, 26, {
      east: [...green(28, 40), ...RED],
    }),
    refused: /intergreen of 9000 ms after north/,
  },
  'counts an intergreen from the end of a protected green that turns permissive': {
    intersection: LONG,
    act: sends({
      left: ['red', 10, 'green', 20, 'greenPermissive', 40, 'amber', 43, ...RED],
      south: [...green(27, 40), ...RED],
    }),
    refused: /intergreen of 8000 ms after left/,
  },
  'does not interrupt a turn whose oncoming green keeps the intergreen': {
    intersection: LONG,
    act: sends({
      left: ['red', 10, 'green', 20, 'greenPermissive', 40, 'amber', 43, ...RED],
      south: [...green(28, 40), ...RED],
    }),
    shows: { left: 'green 10, greenPermissive 20, amber 40', south: 'green 28' },
  },
  'measures an intergreen from an amber that was late': {
    intersection: LONG,
    act: sendsLate(
      { north: [...green(10, 20), ...RED], east: [...green(29, 40), ...RED] },
      20,
      800,
    ),
    shows: { north: 'green 10, amber 20.8', east: 'green 29.8' },
  },
  'lets red-amber overlap amber within a short intergreen': {
    intersection: SHORT,
    act: sends({
      north: [...green(10, 20), ...RED],
      east: ['red', 21.5, 'redAmber', 23.5, 'green', 40, 'amber', 43, ...RED],
    }),
    shows: { north: 'green 10, amber 20, red 23', east: 'redAmber 21.5, green 23.5' },
  },
  'keeps the red clearance for a pair without an entry': {
    intersection: SHORT,
    act: sends({ south: [...green(10, 20), ...RED], east: [...green(23.5, 40), ...RED] }),
    refused: /overlaps the red clearance of south/,
  },
  'keeps the longest intergreen at start-up': {
    intersection: LONG,
    act: sends({ east: [...green(6, 20), ...RED] }),
    shows: { east: 'green 9' },
  },
  'keeps the longest intergreen before and after an override': {
    intersection: LONG,
    act: ({ send, order, clock }) => {
      send({ north: [...green(10, 40), ...RED] });
      clock.run(20_000);
      order('dark', 100);
      clock.run(35_000);
      return send({ east: [...green(41, 55), ...RED] });
    },
    shows: { north: 'green 10, amber 20, red 23, dark 29', east: 'dark 29, red 35, green 44' },
  },
  'rejects a red below the minimum': {
    intersection: MIN_RED,
    act: sends({ north: [...green(10, 20), ...green(26, 40), ...RED] }),
    refused: /^north: red .* is shorter than the minimum of 4000 ms$/,
  },
  'counts the minimum red across sequences': {
    intersection: MIN_RED,
    act: sendsTwice({ north: [...green(10, 20), ...RED] }, 24, {
      north: [...green(26, 40), ...RED],
    }),
    refused: /shorter than the minimum of 4000 ms/,
  },
  'measures the minimum red from a red that was late': {
    intersection: MIN_RED,
    act: sendsLate({ north: [...green(10, 20), ...green(27, 40), ...RED] }, 23, 800),
    shows: { north: 'green 10, amber 20, red 23.8, green 27.8' },
  },
  'restarts a green within its own red clearance, which still protects its traffic': {
    intersection: MIN_RED,
    act: sendsTwice({ left: [...green(10, 20), ...permissive(23.5, 40), ...RED] }, 24, {
      left: [...green(10, 20), ...permissive(23.5, 40), ...RED],
      south: [...green(24.2, 40), ...RED],
    }),
    shows: { left: 'green 10, amber 20, red 23, greenPermissive 23.5', south: 'green 25' },
  },
  'shows a permissive flashing green beside oncoming traffic': {
    intersection: FLASHING,
    act: sends({ left: flashing('greenPermissive', 4), south: [...green(10, 20), ...RED] }),
    shows: { left: 'greenPermissive 10, flashingGreen 16, amber 20' },
  },
  'rejects a green that ends without flashing': {
    intersection: FLASHING,
    act: sends({ north: [...green(10, 20), ...RED] }),
    refused: /^north: green .* ends without flashing green$/,
  },
  'rejects a flashing green that is too short': {
    intersection: FLASHING,
    act: sends({ north: flashing('green', 3) }),
    refused: /shorter than the required 4000 ms/,
  },
  'rejects a flashing green that the file does not state': {
    intersection: FLASHING,
    act: sends({ south: flashing('green', 4) }),
    refused: /not allowed without flashingGreenS/,
  },
  'rejects a return from flashing to steady green': {
    intersection: FLASHING,
    act: sendsTwice({ north: flashing('green', 4) }, 17, {
      north: ['green', 26, 'flashingGreen', 30, 'amber', 33, ...RED],
    }),
    refused: /green .* cannot follow flashingGreen/,
  },
  'accepts the same sequence again during flashing green': {
    intersection: FLASHING,
    act: sendsTwice({ north: flashing('green', 4) }, 17, { north: flashing('green', 4) }),
    shows: { north: 'green 10, flashingGreen 16, amber 20' },
  },
  'completes a flashing green that started late': {
    intersection: FLASHING,
    act: sendsLate({ north: flashing('green', 4) }, 16, 800),
    shows: { north: 'green 10, flashingGreen 16.8, amber 20.8' },
  },
  'adds flashing green before an override, and counts it towards the minimum green': {
    intersection: FLASHING,
    act: ({ send, order, clock }) => {
      send({ north: flashing('green', 4) });
      clock.run(10_500);
      return order('amber', 100);
    },
    shows: { north: 'green 10, flashingGreen 11, amber 15, red 18, flashingAmber 20' },
  },
  'rejects a yellow trap': {
    intersection: OPPOSED,
    act: sends({ left: [...permissive(10, 20), ...RED], south: [...green(10, 30), ...RED] }),
    refused: /^left: yellow trap: .* south is green from 10000 ms to 30000 ms$/,
  },
  'accepts a yellow trap that the file accepts': {
    intersection: { ...OPPOSED, yellowTraps: [['left', 'south']] },
    act: sends({ left: [...permissive(10, 20), ...RED], south: [...green(10, 30), ...RED] }),
    shows: { left: 'greenPermissive 10, amber 20' },
  },
  'holds a permissive turn while a late oncoming green completes its minimum': {
    intersection: OPPOSED,
    act: sendsLate(
      { left: [...permissive(10, 20), ...RED], south: [...green(15, 20), ...RED] },
      15,
      800,
    ),
    shows: { left: 'greenPermissive 10, amber 20.8', south: 'green 15.8, amber 20.8' },
  },
  'ends a permissive turn and the oncoming green together at shutdown': {
    intersection: OPPOSED,
    act: ({ send, driver, clock }) => {
      const sequence = { left: [...permissive(10, 40), ...RED], south: [...green(20, 40), ...RED] };
      const refused = send(sequence);
      clock.run(21_000);
      driver.stop(() => {});
      return refused;
    },
    shows: { left: 'greenPermissive 10, amber 25', south: 'green 20, amber 25' },
  },
  'delays an oncoming green until a late permissive turn has ended': {
    intersection: OPPOSED,
    act: sendsLate(
      { left: [...permissive(10, 15), ...RED], south: [...green(15.2, 40), ...RED] },
      10,
      800,
    ),
    shows: { left: 'greenPermissive 10.8, amber 15.8', south: 'green 15.8' },
  },
  'rejects a turn within the leading interval': {
    intersection: LEADING,
    act: sends({ walk: [...green(10, 20), ...RED], left: [...permissive(12, 30), ...RED] }),
    refused: /^left: green .* leading interval of 3000 ms of walk, whose walk starts at 10000 ms$/,
  },
  'rejects a walk that starts during a turn': {
    intersection: LEADING,
    act: sendsTwice({ left: [...permissive(10, 40), ...RED] }, 15, {
      left: [...permissive(10, 40), ...RED],
      walk: [...green(20, 30), ...RED],
    }),
    refused: /leading interval/,
  },
  'measures the leading interval from a walk that was late': {
    intersection: LEADING,
    act: sendsLate(
      { walk: [...green(10, 20), ...RED], left: [...permissive(13, 30), ...RED] },
      10,
      800,
    ),
    shows: { walk: 'green 10.8', left: 'greenPermissive 13.8' },
  },
  'holds a turn for a walk that still waits for its own intergreen': {
    intersection: timedCrossing(
      { intergreensS: { east: { walk: 7 } } },
      { walk: { leadingIntervalS: 0 } },
    ),
    act: sendsLate(
      {
        east: [...green(10, 20), ...RED],
        walk: [...green(27, 40), ...RED],
        left: [...permissive(27, 40), ...RED],
      },
      20,
      800,
    ),
    shows: { walk: 'green 27.8', left: 'greenPermissive 27.8' },
  },
  'skips a walk during the turn of another node': {
    intersection: (({ node: _, ...rest }) => ({
      ...rest,
      nodes: { north: 'n1', south: 'n1', left: 'n1', east: 'n1', walk: 'n2' },
    }))(LEADING),
    act: ({ send }) => {
      send({ left: [...permissive(10, 40), ...RED] }, ['north', 'south', 'left', 'east']);
      return send({ walk: [...green(20, 30), ...RED] }, ['walk']);
    },
    shows: { walk: 'flashingRed 60' },
  },
  'enforces no minimum red that the file does not state': {
    intersection: timedCrossing({}),
    act: sends({ left: [...permissive(10, 20), ...permissive(23.1, 30), ...RED] }),
    shows: { left: 'greenPermissive 10, amber 20, red 23, greenPermissive 23.1' },
  },
} satisfies Record<string, TimingCase>;

/** Runs a case and returns every deviation from its expected result. */
export const findDeviations = (
  { intersection, act, refused, shows = {} }: TimingCase,
  create?: typeof createDriver,
): string[] => {
  const fixture = setUpDriver({ intersection, ...(create && { create }) });
  const reason = act(fixture);
  fixture.clock.run(70_000);
  const isAnswerRight = refused ? refused.test(reason ?? '') : reason === undefined;
  const latched = fixture.latch.read();
  return [
    ...(isAnswerRight ? [] : [`answer: ${reason ?? 'accepted'}`]),
    ...(latched === undefined ? [] : [`latched: ${latched}`]),
    ...fixture.checker.verdict().unsafe.map(({ message }) => `unsafe: ${message}`),
    ...Object.entries(shows)
      .filter(([id, start]) => !`${fixture.history(id)},`.startsWith(`red 0, ${start},`))
      .map(([id]) => `${id}: ${fixture.history(id)}`),
  ];
};

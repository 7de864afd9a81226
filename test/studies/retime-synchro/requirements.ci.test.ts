/** Limits, crossings and coordination come before any gain, and the finding states their cost. */
import { describe, expect, test } from 'vitest';
import { buildAnalysisSheet } from '../../../studies/retime-synchro/output/analysis-sheet.ts';
import { describeOutcome } from '../../../studies/retime-synchro/output/finding.ts';
import { groupWarnings } from '../../../studies/retime-synchro/output/warnings.ts';
import type { Verification } from '../../../studies/scenario/verification.ts';
import { auditRetiming } from '../../../tools/synchro/retiming-audit.ts';
import { corridor } from '../scenario/corridor-fixture.ts';
import {
  lock,
  protectTurns,
  retime,
  retimeWith,
  street,
  withPushButtons,
} from './street-fixture.ts';

type Result = ReturnType<typeof retime>;
const cyclesOf = ({ signals }: Result) => signals.map(({ cycleS }) => cycleS.after);
const splitOf = ({ signals }: Result, phase: number) => signals[0]?.phases[phase - 1]?.splitS.after;
const LONG_CROSSING = 'DontWalk,1,,11,,30,,11,,15';

describe('limits', () => {
  test.each([70, 160, 240])('a required cycle of %i s is used, whatever it costs', (cycleS) => {
    const result = retime(street(1), { minS: cycleS });
    expect(cyclesOf(result)).toEqual([cycleS]);
    expect(describeOutcome(result)).toContain('to meet the limits on the cycle');
  });

  test('a forced timing with more delay is not called an improvement', () => {
    const result = retime(street(1), { minS: 200 });
    expect(result.outcome).toBe('limits-met');
    expect(describeOutcome(result)).toMatch(/delay rises by \d/);
  });

  test('a required minimum green is given', () => {
    expect(splitOf(retime(street(1), { minS: 120, minGreenS: 14 }), 3)).toBeGreaterThanOrEqual(18);
  });

  test('a signal that cannot meet a limit keeps its timing, and is named', () => {
    const result = retime(street(2, 'MinSplit,2,20,50,15,35,20,50,15,35'), { minS: 100 });
    expect(cyclesOf(result)).toEqual([100, 120]);
    expect(groupWarnings(result)[0]?.items).toEqual([
      'Signal 2 (Avenue 2 / Main Street): its cycle of 120 s is outside --cycle',
    ]);
  });
});

describe('crossings', () => {
  test.each([
    ['at a pretimed signal', withPushButtons(street(1, LONG_CROSSING, 'Control Type,1,0')), false],
    [
      'on pedestrian recall',
      withPushButtons(street(1, LONG_CROSSING, 'Recall,1,0,3,0,2,0,3,0,0')),
      false,
    ],
    ['without a push button', street(1, LONG_CROSSING), false],
    ['with a push button and --fit-crossings', withPushButtons(street(1, LONG_CROSSING)), true],
  ])('a crossing %s gets its time', (_, text, fitCrossings) => {
    const result = retimeWith(text, { cycles: { minS: 120, maxS: 120 }, fitCrossings });
    expect(splitOf(result, 4)).toBeGreaterThanOrEqual(42.5);
  });

  test('a crossing that does not fit the cycle of a locked neighbour is named', () => {
    const result = retimeWith(street(2, 'DontWalk,1,,70,,40,,70,,40', 'Lock Timings,2,1'), {
      cycles: { minS: 100, maxS: 160 },
    });
    expect(cyclesOf(result)).toEqual([120, 120]);
    expect(result.signals[0]?.kept?.message).toContain('--break-coordination');
    expect(result.signals[0]?.unmetLimits[0]?.code).toBe('crossing');
  });
});

describe('coordination', () => {
  const cycles = { minS: 90, maxS: 120 };
  test.each([
    // The cross streets outweigh the platoons here, so the model alone would shorten the cycle.
    [
      'locked',
      street(
        2,
        'Lock Timings,2,1',
        'Volume,1,60,200,50,70,200,60,80,200,40,60,200,60',
        'Volume,2,60,200,50,70,200,60,80,200,40,60,200,60',
      ),
      undefined,
    ],
    ['not chosen', street(2), ['1']],
  ])(
    'a neighbour that is %s holds the cycle, unless the user allows otherwise',
    (_, permitted, signals) => {
      const text = protectTurns(permitted);
      expect(cyclesOf(retimeWith(text, { cycles, signals }))[0]).toBe(120);
      expect(
        cyclesOf(
          retimeWith(text, {
            cycles,
            signals,
            breakCoordination: true,
            progression: 'least-delay',
          }),
        )[0],
      ).toBeLessThan(120);
    },
  );

  test('an overloaded signal may leave the cycle of a neighbour that was not chosen, which is named', () => {
    const text = street(2, 'Volume,1,60,480,50,70,480,60,150,1500,40,150,1500,60');
    const result = retimeWith(text, { cycles: { minS: 120, maxS: 150 }, signals: ['1'] });
    expect(cyclesOf(result)[0]).toBeGreaterThan(120);
    expect(result.lostCoordination).toMatchObject([{ id: '2' }]);
  });

  test('a limit that excludes the cycle does not force half of it for a neighbour that was not chosen', () => {
    const result = retimeWith(
      street(2, 'Walk,1,', 'DontWalk,1,', 'MinSplit,1,9,16,9,14,9,16,9,14'),
      {
        cycles: { minS: 60, maxS: 90 },
        signals: ['1'],
      },
    );
    expect(cyclesOf(result)[0]).toBeGreaterThan(60);
  });

  test('without a limit, an existing cycle of 200 s is a candidate', () => {
    const long = retime(street(2), { minS: 200 }).text.replace(
      'Lock Timings,2,0',
      'Lock Timings,2,1',
    );
    expect([100, 200]).toContain(cyclesOf(retimeWith(long, {}))[0]);
  });
});

describe('lead and lag', () => {
  const cycles = { minS: 90, maxS: 90 };
  const narrowerBandS = ({ streets }: Result) =>
    Math.min(...(streets[0]?.directions.map(({ after }) => after.bandwidthS ?? 0) ?? [0]));

  test('protected left turns lead or lag for wider bands, and the audit accepts that', () => {
    const result = retimeWith(corridor, { cycles, leadLag: true });
    expect(narrowerBandS(result)).toBeGreaterThan(20);
    expect(narrowerBandS(retimeWith(corridor, { cycles: { minS: 85, maxS: 85 } }))).toBeLessThan(
      15,
    );
    expect(result.signals[0]?.flags).toContainEqual(expect.objectContaining({ code: 'new-order' }));
    expect(auditRetiming(corridor, result.text).problems).toEqual([]);
  });

  test.each([
    ['no left turn', 'PermPhase1,1,,,,,,,,,,,,', 4],
    ['one left turn of the main street', 'PermPhase1,1,,,,,,,2,,,,,', 2],
    ['every left turn', 'PermPhase1,1,8,,,4,,,2,,,6,,', 0],
  ])(
    'if %s is permitted, only the rings without a possible yellow trap may change',
    (_, row, count) => {
      const { retiming } = retimeWith(lock(street(1, row)), { leadLag: true });
      expect(retiming.signals[0]?.swappable.flat()).toHaveLength(count);
    },
  );
});

describe('the finding', () => {
  test.each([
    ['better', -15, 2, false],
    ['better', -3, 2, true],
    ['unclear', -10, 12, true],
    ['worse', 3, 1, true],
  ] as const)(
    'against a predicted gain of 17 percent, the verdict %s with %i ± %i disagrees: %s',
    (verdict, mean, margin, disagrees) => {
      const summary = {
        ...retime(street(1)),
        delayS: { before: 100, after: 83, changePercent: -17 },
      };
      const timing = {
        meanDelayS: 0,
        delaysBySeedS: [],
        vehicles: 0,
        waitingOutside: 0,
        teleports: 0,
        movements: 0,
        mismatches: [],
      };
      const verification: Verification = {
        seeds: [],
        isFixedTime: false,
        actuated: [],
        withoutActuation: [],
        withoutTurnsOnRed: [],
        warnings: [],
        before: timing,
        after: timing,
        delayChangePercent: { n: 5, mean, margin },
        risks: {},
        verdict,
      };
      expect(describeOutcome(summary, verification).startsWith('SUMO disagrees')).toBe(disagrees);
    },
  );

  test('an existing overflow of a bay is marked, in the unit of the file', () => {
    const result = retime(lock(street(1, 'Storage,1,,,,,,,20,,,500')));
    const overflows = groupWarnings(result).find(({ topic }) => topic.includes('overflow'));
    expect(overflows?.items).toEqual([
      expect.stringMatching(/EBL Main Street queues \d+ ft in a bay of 20 ft \(existing/),
    ]);
    const row = buildAnalysisSheet(result).find((cells) => cells[2] === 'EBL Main Street');
    expect(row?.slice(16, 21)).toEqual([20, expect.any(Number), 'yes', expect.any(Number), 'yes']);
  });

  test('pedestrian delay is the mean wait for a walk signal', () => {
    expect(retime(street(1)).pedestrianDelayS).toEqual({
      before: 109 ** 2 / 240,
      after: expect.closeTo(79 ** 2 / 180),
    });
  });
});

/** Tests five-section heads at their bulbs (MUTCD 4F.07), and the heads that cannot be shared. */
import { describe, expect, test } from 'vitest';
import type { Bulbs, ExtraBulb } from '../../cabinet/hardware/bulbs.ts';
import { memoryHardware } from '../../cabinet/hardware/hardware.ts';
import { LampOutput } from '../../cabinet/hardware/lamp-output.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { CONTROLS, type Group, type Intersection } from '../../protocol/district/district.ts';
import { findTimingWarnings } from '../../protocol/district/timing-warnings.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { runRandomly } from '../machines/signals/signal-control/random-run.ts';
import { crossing, setUpDriver } from './crossing.ts';

const MOVEMENTS: Record<string, [from: string, to: string, direction: string]> = {
  north: ['N_0', 'S-exit_0', 's'],
  left: ['N_1', 'E-exit_0', 'l'],
  south: ['S_0', 'N-exit_0', 's'],
  east: ['E_0', 'W-exit_0', 's'],
};

/** The left turn leads beside north, and then yields to south. */
const leading = (
  rules: Partial<Intersection> = {},
  changes: Record<string, Partial<Group>> = {},
): Intersection => {
  const base = crossing();
  return {
    ...base,
    groups: base.groups.map((group, link) => {
      const [from = '', to = '', direction = ''] = MOVEMENTS[group.id] ?? [];
      const head = group.id === 'left' && { head: 'fiveSection' as const };
      return {
        ...group,
        ...head,
        movements: [{ link, from, to, direction }],
        ...changes[group.id],
      };
    }),
    opposing: [['left', 'south']],
    stages: [{ id: 'lead', green: ['north', 'left'] }, ...base.stages],
    ...rules,
  };
};

/** Returns the bulbs for each of a series of lamp states. Flashing bulbs count as lit. */
const listBulbs = (intersection: Intersection, series: readonly Lamps[]): Bulbs<ExtraBulb>[] => {
  const hardware = memoryHardware<ExtraBulb>(intersection);
  const onFault = (reason: string) => expect.fail(reason);
  const output = new LampOutput({ intersection, hardware, clock: new VirtualClock(), onFault });
  output.start();
  return series.map((lamps) => {
    output.show(lamps, 0);
    return hardware.sense();
  });
};

const listLeftBulbs = (intersection: Intersection, series: readonly Lamps[]): string[] =>
  listBulbs(intersection, series).map(({ left = [] }) => left.toSorted().join('+'));

const LEAD: Lamps[] = [
  { left: 'green', north: 'green' },
  { left: 'amber', north: 'green' },
  { left: 'red', north: 'green' },
  { left: 'greenPermissive', north: 'green' },
  { left: 'amber', north: 'amber' },
  { left: 'green', north: 'red' },
];

const findObstacles = (intersection: Intersection): string[] =>
  findTimingWarnings(intersection).flatMap(({ code, message }) =>
    code === 'unsharedFace' ? message : [],
  );

describe('a five-section head', () => {
  test('shows its arrows with the circular bulbs of its through signal', () => {
    expect(listLeftBulbs(leading(), LEAD)).toEqual([
      'green+greenArrow',
      'amberArrow+green',
      'green',
      'green',
      'amber',
      'greenArrow+red',
    ]);
    expect(findObstacles(leading())).toEqual([]);
  });

  test('flashes the circular colour of its through signal, and no arrow', () => {
    const series: Lamps[] = [{ left: 'flashingRed', north: 'flashingAmber' }];
    expect(listLeftBulbs(leading(), series)).toEqual(['amber']);
  });

  const { conflicts, yields, stages, groups } = leading();
  const times = { minGreenS: 5, maxGreenS: 9, amberS: 3, redClearanceS: 3 };
  const withWalk = (more: Partial<Group>) => [
    ...groups,
    { id: 'walk', kind: 'pedestrian' as const, ...times, ...more },
  ];
  const throughOnly = { id: 'through', green: ['north', 'south'] };
  const south = { id: 'south', green: ['south'] };

  test.each<[string, Intersection]>([
    ['no single through group', leading({}, { north: { movements: [] } })],
    [
      'it conflicts with walk',
      leading({ groups: withWalk({}), conflicts: [...conflicts, ['left', 'walk']] }),
    ],
    [
      'leadingIntervalS of walk',
      leading({ groups: withWalk({ leadingIntervalS: 3 }), yields: [...yields, ['left', 'walk']] }),
    ],
    ['shorter intergreen with east', leading({ intergreensS: { left: { east: 8 } } })],
    ['shorter intergreen with east', leading({ intergreensS: { east: { left: 8 } } })],
    ['shorter than its permissiveAmberS', leading({}, { left: { permissiveAmberS: 5 } })],
    ['south stays green', leading({ stages: [...stages, throughOnly, south] })],
    ['without north', leading({ stages: [...stages, { ...south, permissive: ['left'] }] })],
  ])('shows only its own signal group, and warns: %s', (obstacle, intersection) => {
    expect(findObstacles(intersection)).toEqual([expect.stringContaining(obstacle)]);
    expect(listLeftBulbs(intersection, LEAD.slice(0, 5))).toEqual([
      'greenArrow',
      'amberArrow',
      'red',
      'green',
      'amber',
    ]);
  });
});

describe('the circular green of a five-section head counts as a permissive turn', () => {
  test('for the driver, which holds it until the oncoming green ends', () => {
    const { send, clock, driver } = setUpDriver({ intersection: leading() });
    const green = (untilS: number) => ['red', 5, 'green', untilS, 'amber', untilS + 3, 'red', 40];
    expect(send({ north: green(12), south: green(20) } as never)).toBeUndefined();
    clock.run(19_000);
    expect(driver.lamps()).toMatchObject({ north: 'green', south: 'green', left: 'red' });
    clock.run(21_000);
    expect(driver.lamps()).toMatchObject({ north: 'amber', south: 'amber' });
  });

  test.each([
    ['stated', leading()],
    ['derived', { ...leading(), opposing: undefined } as unknown as Intersection],
  ])('for the checker, if the opposing pair is %s', (_, intersection) => {
    const checker = createSafetyChecker([intersection]);
    const see = (t: number, north: string, south: string) => {
      const lamps = { north, south, left: 'red', east: 'red' } as Lamps;
      checker.see({ t, intersection: intersection.id, lamps });
    };
    see(0, 'green', 'green');
    see(10_000, 'amber', 'green');
    see(13_000, 'red', 'green');
    expect(checker.verdict().unsafe).toMatchObject([
      { message: expect.stringContaining('circular green of north ended (yellow trap)') },
    ]);
  });
});

/** Unequal minimum greens and clearances, so that groups would not end together by chance. */
const UNEQUAL = { north: { minGreenS: 12, redClearanceS: 3 }, south: { minGreenS: 7 } };
const LAYOUTS = [
  leading({}, UNEQUAL),
  leading({ adaptiveStages: [{ id: 'south', green: ['south'] }] }, UNEQUAL),
  leading(
    { adaptiveStages: [{ id: 'north', green: ['north'], permissive: ['left'] }] },
    { south: { minGreenS: 15 } },
  ),
];

test.each(CONTROLS)(
  'under %s control, disturbances neither trap the turn nor omit a yellow arrow',
  (control) => {
    let arrows = 0;
    for (const [seed, layout] of [...LAYOUTS, ...LAYOUTS].entries()) {
      const { intersection, cabinet } = runRandomly(seed, control, layout);
      expect([cabinet.faults, cabinet.checker.verdict().unsafe]).toEqual([[], []]);
      if (findObstacles(intersection).length > 0) continue;
      const { changes } = cabinet;
      const series = listBulbs(
        intersection,
        changes.map(({ lamps }) => lamps),
      );
      for (const [k, { left = [], north, east }] of series.entries()) {
        const before = series[k - 1]?.['left'] ?? [];
        expect(left.filter((bulb) => !bulb.endsWith('Arrow'))).toEqual(north);
        if (left.includes('green')) expect(east).toEqual(['red']);
        if (!before.includes('greenArrow') || left.includes('greenArrow')) continue;
        expect(left).toContain('amberArrow');
        arrows += 1;
      }
    }
    expect(arrows).toBeGreaterThan(10);
  },
);

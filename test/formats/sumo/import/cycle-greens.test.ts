/**
 * Signal programs are converted to timetables that the lamps can run safely, with the original
 * cycle length.
 */
import { describe, expect, test } from 'vitest';
import type { TimingOverrides } from '../../../../formats/sumo/import/signal-times.ts';
import { checkDistrict } from '../../../../protocol/district/check-district.ts';
import { importText, twoLights } from '../read-fixture.ts';

type Phase = readonly [seconds: number, state: string, more?: string];

/**
 * Imports a program for the traffic light `east`, where pedestrian link 3 conflicts with links 0 to
 * 2.
 */
const importEast = async (
  list: readonly Phase[],
  overrides: TimingOverrides = { keepsExistingTimes: true },
  type = 'static',
) => {
  const phases = list.map(
    ([seconds, state, more = '']) => `<phase duration="${seconds}" state="${state}" ${more}/>`,
  );
  const program = `<tlLogic id="east" type="${type}" programID="a" offset="0">${phases.join('')}</tlLogic>`;
  const { district, warnings } = await importText(
    twoLights.replace('</net>', `${program}</net>`),
    overrides,
  );
  const east = district.intersections[1];
  if (!east) throw new Error('expected two traffic lights');
  const fixed = { ...district, intersections: [{ ...east, control: 'fixed' as const }] };
  expect(checkDistrict({ ...fixed, links: [], expect: 1 })).toHaveProperty('district');
  const lit = (link: number) => {
    const group = east.groups.find(({ movements = [] }) => movements.some((m) => m.link === link));
    return { ...group, greens: east.programs?.[0]?.timetable?.greens[group?.id ?? ''] };
  };
  const own = warnings.filter(({ place }) => place === 'east program a');
  return {
    timetable: east.programs?.[0]?.timetable,
    actuated: east.programs?.[0]?.actuated,
    lit,
    messages: own.map(({ message }) => message),
  };
};

describe('the timetable of a program', () => {
  test('preserves staggered ends of green, and all-red intervals', async () => {
    const { timetable, lit } = await importEast([
      [20, 'GGGrr'],
      [3, 'GGyrr'],
      [4, 'GGrrr'],
      [3, 'yyrrr'],
      [6, 'rrrrr'],
      [10, 'rrrGr'],
      [3, 'rrryr'],
      [3, 'rrrrr'],
    ]);
    expect(timetable?.cycleS).toBe(52);
    expect(lit(0).greens).toEqual([{ fromS: 0, untilS: 27 }]);
    expect(lit(2).greens).toEqual([{ fromS: 0, untilS: 20 }]);
    expect(lit(3).greens).toEqual([{ fromS: 36, untilS: 46 }]);
  });

  test('preserves short greens by lowering the minimum green', async () => {
    const { lit } = await importEast([
      [2, 'GGGrr'],
      [3, 'yyyrr'],
      [9, 'rrrGr'],
      [3, 'rrryr'],
    ]);
    expect(lit(0)).toMatchObject({ minGreenS: 2, greens: [{ fromS: 0, untilS: 2 }] });
    expect(lit(3)).toMatchObject({ minGreenS: 5 });
  });

  test.each([
    { type: 'static', firstS: 14, lastS: 1, minGreenS: 5 },
    { type: 'static', firstS: 2, lastS: 1, minGreenS: 3 },
    { type: 'actuated', firstS: 14, lastS: 1, minGreenS: 14 },
    { type: 'actuated', firstS: 2, lastS: 1, minGreenS: 3 },
  ])(
    'gives a green of two $type phases with minDur $firstS and $lastS a minimum of $minGreenS s',
    async ({ type, firstS, lastS, minGreenS }) => {
      const { lit } = await importEast(
        [
          [30, 'GGGrr', `minDur="${firstS}"`],
          [1, 'GGGrr', `minDur="${lastS}"`],
          [3, 'yyyrr'],
          [9, 'rrrGr'],
          [3, 'rrryr'],
        ],
        { keepsExistingTimes: true },
        type,
      );
      expect(lit(0).minGreenS).toBe(minGreenS);
    },
  );

  test('lengthens a green to its minDur, and is omitted if an option sets a longer minimum', async () => {
    const list: Phase[] = [
      [6, 'GGGrr', 'minDur="8"'],
      [3, 'yyyrr'],
      [9, 'rrrGr', 'minDur="5"'],
      [3, 'rrryr'],
    ];
    const { timetable, lit, messages } = await importEast(list, undefined, 'actuated');
    expect(lit(0).minGreenS).toBe(8);
    expect(timetable?.cycleS).toBe(23);
    expect(lit(0)).toMatchObject({ greens: [{ fromS: 0, untilS: 8 }] });
    expect(messages.join()).not.toContain('minimum');
    expect((await importEast(list, { minGreenS: 7 })).timetable).toBeUndefined();
  });

  test('takes the time for a missing amber from the following red, or else from the green', async () => {
    const { timetable, lit, messages } = await importEast([
      [20, 'GGGrr'],
      [5, 'rrrrr'],
      [20, 'rrrGr'],
    ]);
    expect(timetable?.cycleS).toBe(45);
    expect(lit(0)).toMatchObject({ amberS: 3, greens: [{ fromS: 0, untilS: 20 }] });
    expect(lit(3)).toMatchObject({ amberS: 1, greens: [{ fromS: 25, untilS: 41 }] });
    expect(messages).toEqual([
      'has no yellow after the green of N-r1, N-r2, W-l; amber is inserted',
      'has no room for pedestrian clearance and buffer after N-ped; walk ends earlier',
    ]);
  });

  test('keeps the program’s amber time unless an option overrides it', async () => {
    const list: Phase[] = [
      [20, 'GGGrr'],
      [5, 'yyyrr'],
      [20, 'rrrGr'],
      [3, 'rrryr'],
    ];
    const file = await importEast(list);
    expect(file.lit(0)).toMatchObject({ amberS: 5, greens: [{ untilS: 20 }] });
    const shorter = await importEast(list, { keepsExistingTimes: true, amberS: 2 });
    expect(shorter.lit(0)).toMatchObject({ amberS: 2, greens: [{ fromS: 0, untilS: 20 }] });
    const longer = await importEast(list, { amberS: 6 });
    expect(longer.lit(0)).toMatchObject({ amberS: 6, greens: [{ fromS: 0, untilS: 19 }] });
    expect(longer.timetable?.cycleS).toBe(48);
  });

  test('keeps the yellow of a crossing as its clearance, even as filed', async () => {
    const { lit } = await importEast([
      [20, 'GGGrr'],
      [3, 'yyyrr'],
      [20, 'rrrGr'],
      [8, 'rrryr'],
    ]);
    expect(lit(3)).toMatchObject({ amberS: 8 });
  });

  test('is omitted with a warning if pedestrians cannot cross in time, also when options set times', async () => {
    const list: Phase[] = [
      [20, 'GGGrr'],
      [3, 'yyyrr'],
      [5, 'rrrGr'],
      [4, 'rrrrr'],
    ];
    for (const overrides of [{}, { minGreenS: 5 }]) {
      const { timetable, lit, messages } = await importEast(list, overrides);
      expect(timetable).toBeUndefined();
      expect(messages).toEqual([
        `has no room for walk and ${lit(3).amberS} s of pedestrian clearance at N-ped, so its cycle ` +
          'becomes longer; --as-filed keeps the program’s clearance',
      ]);
    }
    expect((await importEast(list, { keepsExistingTimes: true })).timetable?.cycleS).toBe(32);
  });

  test('ends a pedestrian green early enough for pedestrians to finish crossing', async () => {
    const list: Phase[] = [
      [20, 'GGGrr'],
      [3, 'yyyrr'],
      [15, 'rrrGr'],
      [7, 'rrrrr'],
    ];
    expect((await importEast(list)).lit(3)).toMatchObject({
      amberS: 4,
      redClearanceS: 3,
      greens: [{ untilS: 38 }],
    });
    const { timetable, lit } = await importEast(list, {});
    expect(lit(3)).toMatchObject({
      amberS: 8,
      redClearanceS: 3,
      minGreenS: 5,
      greens: [{ fromS: 23, untilS: 34 }],
    });
    expect(timetable?.cycleS).toBe(45);
  });
});

test.each([
  ['actuated', 'minDur="5" maxDur="40"', true],
  ['actuated', '', undefined],
  ['static', 'minDur="5" maxDur="40"', undefined],
])('a program of type %s with the limits "%s" has `actuated`: %s', async (type, limits, mark) => {
  const list: Phase[] = [
    [20, 'GGGrr', limits],
    [3, 'yyyrr'],
    [20, 'rrrGr'],
    [3, 'rrryr'],
  ];
  expect((await importEast(list, undefined, type)).actuated).toBe(mark);
});

/** The oncoming near-side turn into the same street is opposing traffic, also in another lane. */
import { describe, expect, test } from 'vitest';
import { createGreenTimes } from '../../../../machines/signals/intersection-model/green-times.ts';
import { transition } from '../../../../machines/signals/intersection-model/transition.ts';
import { checkIntersection } from '../../../../protocol/district/check-intersection.ts';
import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import { findHazards, stopsSignals } from '../../../../protocol/district/hazards.ts';
import { findTimingWarnings } from '../../../../protocol/district/timing-warnings.ts';
import { importText } from '../read-fixture.ts';
import { buildNetwork } from './network-sketch.ts';

/** The phases are in the order of the links, and the near-side turn is the fourth. */
const PROGRAMS = {
  plain: '20 GgGgrr, 3 yyyyrr, 20 rrrrGr, 3 rrrryr, 10 rrrGrG, 3 rrryry',
  trapping: '20 GgGgrr, 3 yyygrr, 10 rrrGrG, 3 rrryry, 20 rrrrGr, 3 rrrryr',
};

describe.each([
  { isLeftHand: false, far: 'l', near: 'r', street: 'N', other: 'S' },
  { isLeftHand: true, far: 'r', near: 'l', street: 'S', other: 'N' },
])('with far-side turns `$far`', ({ isLeftHand, far, near, street, other }) => {
  const [turn, oncoming] = [`W-${far}`, `E-${near}`];
  const pair = [turn, oncoming];
  const importProgram = async (program: string, foes: readonly string[] = []) => {
    const xml = buildNetwork({
      links: [
        ...['W>E s', `W>${street} ${far}`, 'E>W s', `E>${street} ${near}`],
        ...[`${other}>${street} s`, `${street}>E ${far}`],
      ],
      foes: ['1>2', '4>0', '4>1', '4>2', '4>3', '5>0', '5>1', '5>2', '5>4', ...foes],
      program,
      isLeftHand,
      sharesExits: true,
    });
    const { district, warnings } = await importText(xml);
    const intersection = district.intersections[0] as Intersection;
    expect(checkIntersection(intersection)).toEqual([]);
    return { intersection, messages: warnings.map(({ message }) => message) };
  };
  /** Returns the intersection as a release without the rule imported it. */
  const withoutPair = ({ yellowTraps: _, ...intersection }: Intersection): Intersection => {
    const omit = (pairs: [string, string][] = []) => pairs.filter((one) => `${one}` !== `${pair}`);
    const { conflicts, yields, opposing } = intersection;
    return {
      ...intersection,
      conflicts: omit(conflicts),
      yields: omit(yields),
      opposing: omit(opposing),
    };
  };
  /** Returns the ends of both turns in the change from the through stage to the overlap. */
  const listEndsMs = (intersection: Intersection, keepsAcceptedTraps: boolean) => {
    const [from, ...others] = intersection.stages;
    const to = others.find(({ green }) => green.includes(oncoming)) as Stage;
    const before = createGreenTimes(intersection, from, -60_000);
    const { times, ending } = transition(intersection, before, to, { atMs: 0, keepsAcceptedTraps });
    return pair.map((id) => (ending.has(id) ? times[id]?.[0]?.untilMs : 'continues'));
  };
  const listUnstated = (intersection: Intersection) =>
    findTimingWarnings(intersection).filter(({ code }) => code === 'unstatedOpposing');

  test.each([[[]], [['1>3']]])('the import states the pair, with the foes %j', async (foes) => {
    const { intersection, messages } = await importProgram(PROGRAMS.plain, foes);
    expect(intersection.opposing).toEqual([[turn, 'E-s'], pair]);
    expect([intersection.yellowTraps, messages]).toEqual([undefined, []]);
    expect(listUnstated(intersection)).toEqual([]);
    expect(listEndsMs(intersection, false)).toEqual([0, 0]);
  });

  test('the trap of a program is listed, and kept only in its sequence', async () => {
    const { intersection, messages } = await importProgram(PROGRAMS.trapping);
    expect(intersection.yellowTraps).toEqual([pair]);
    expect(messages).toEqual([expect.stringContaining(`${turn} ends while ${oncoming} stays`)]);
    expect(intersection.programs?.[0]?.timetable).toBeDefined();
    expect(listEndsMs(intersection, true)).toEqual([0, 'continues']);
    expect(listEndsMs(intersection, false)).toEqual([0, 0]);
  });

  test('no generated stage has the arrow beside the permissive turn', async () => {
    const { intersection } = await importProgram(
      '20 GgGrrr, 3 yyyrrr, 20 rrrrGr, 3 rrrryr, 10 rrrGrG, 3 rrryry',
    );
    const { adaptiveStages = [] } = intersection;
    const arrows = adaptiveStages.filter(({ green }) => green.includes(oncoming));
    expect(arrows.filter(({ permissive }) => permissive?.includes(turn))).toEqual([]);
    expect(listUnstated(intersection)).toEqual([]);
  });

  test('a lagging arrow that follows the amber of the near-side turn keeps its time', async () => {
    const { intersection } = await importProgram(
      '20 GgGGrr, 3 Ggyyrr, 6 GGrrrr, 3 yyrrrr, 20 rrrrGr, 3 rrrryr, 10 rrrGrG, 3 rrryry, 1 rrrrrr',
    );
    expect(intersection.opposing).toContainEqual(pair);
    expect(intersection.intergreensS?.[oncoming]?.[turn]).toBe(3);
    expect(intersection.programs?.[0]?.timetable).toBeDefined();
  });

  test('a turn that runs beside the arrow of the far-side turn is not opposing', async () => {
    const { intersection } = await importProgram(
      '10 GGrGrr, 3 GyrGrr, 20 GgGGrr, 3 yyyyrr, 20 rrrrGr, 3 rrrryr, 10 rrrGrG, 3 rrryry',
    );
    expect(intersection.opposing).toEqual([[turn, 'E-s']]);
    expect(listUnstated(intersection)).toEqual([]);
  });

  test('a file without the pair is valid, and the controller derives it', async () => {
    const earlier = withoutPair((await importProgram(PROGRAMS.trapping)).intersection);
    expect(checkIntersection(earlier)).toEqual([]);
    expect(listUnstated(earlier)).toMatchObject([
      { path: ['opposing'], message: expect.stringContaining(`list [${turn}, ${oncoming}] in`) },
    ]);
    expect(listEndsMs(earlier, false)).toEqual([0, 0]);
    expect(listEndsMs(earlier, true)).toEqual([0, 0]);
  });

  test('a plan cannot bring a trap that the sequence of such a file lacks', async () => {
    const earlier = withoutPair((await importProgram(PROGRAMS.plain)).intersection);
    expect(findHazards(earlier, {}).filter(stopsSignals)).toEqual([]);
    expect(listEndsMs(earlier, true)).toEqual([0, 0]);
  });

  test('the warning names the generated stages that have the arrow beside the turn', async () => {
    const earlier = withoutPair((await importProgram(PROGRAMS.plain)).intersection);
    const adaptiveStages = [
      { id: 'a1', green: [oncoming, turn] },
      { id: 'a2', green: [oncoming, 'E-s'] },
      { id: 'a3', green: [oncoming, 'E-s'], permissive: [turn] },
    ];
    expect(listUnstated({ ...earlier, adaptiveStages })[0]?.message).toContain(
      'delete a1, a3 from',
    );
  });
});

test('two approaches that have one signal for both turns oppose each other', async () => {
  const { district } = await importText(
    buildNetwork({
      links: ['W>N l', 'W>S r', 'E>N r', 'E>S l', 'N>W r'],
      program: '20 ggggr, 3 yyyyr, 20 rrrrG, 3 rrrry',
      sharesExits: true,
    }),
  );
  const intersection = district.intersections[0] as Intersection;
  expect(checkIntersection(intersection)).toEqual([]);
  expect(intersection.opposing).toEqual([
    ['W-rl', 'E-rl'],
    ['E-rl', 'W-rl'],
  ]);
});

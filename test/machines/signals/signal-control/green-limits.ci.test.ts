/** The limits of adaptive control: maximum greens, dilemma zones and the stage order. */
import { describe, expect, test } from 'vitest';
import { createGreenTimes } from '../../../../machines/signals/intersection-model/green-times.ts';
import { decideStage } from '../../../../machines/signals/signal-control/adaptive/green-rules.ts';
import type { TrafficEstimate } from '../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type {
  Control,
  Group,
  Intersection,
  Stage,
} from '../../../../protocol/district/district.ts';
import { fromStages, vehicles } from './dual-ring.ts';
import { findViolations, SensedIntersection } from './sensed-intersection.ts';
import { junction, traffic } from './traffic-estimates.ts';

const withMain = (fields: Partial<Group>, rest: Partial<Intersection> = {}): Intersection => ({
  ...junction,
  groups: junction.groups.map((group) => (group.id === 'a' ? { ...group, ...fields } : group)),
  ...rest,
});

/** Returns the duration of the first green of `a`, which is infinite if it outlasts the run. */
const measureGreenS = (
  intersection: Intersection,
  estimate: TrafficEstimate,
  control: Control = 'adaptive',
): number => {
  const site = new SensedIntersection(control, intersection).drive(45, () => estimate);
  expect(findViolations(site)).toEqual([]);
  const timeOf = (lamp: string) => site.shown.find(({ lamps }) => lamps['a'] === lamp)?.t;
  return ((timeOf('amber') ?? Number.POSITIVE_INFINITY) - (timeOf('green') ?? 0)) / 1000;
};

const isNear = (limitS: number) => (greenS: number) =>
  greenS > limitS - 1.1 && greenS <= limitS + 0.1;

describe('a maximum green', () => {
  const stream = Array.from({ length: 15 }, () => 0);
  const limited = withMain({ maxGreenS: 20 });

  test('ends a busy green while conflicting traffic waits', () => {
    expect(measureGreenS(limited, traffic(stream, [0]))).toSatisfy(isNear(20));
  });

  test.each([
    ['nobody waits', limited, []],
    ['the conflicting vehicle is still far away', limited, [12]],
    ['an import only assumed it', withMain({ maxGreenS: 20, assumedMaxGreenS: 20 }), [0]],
  ])('does not end it if %s', (_, intersection, side) => {
    expect(measureGreenS(intersection, traffic(stream, side))).toBe(Number.POSITIVE_INFINITY);
  });

  const overlapping = fromStages(
    ['main', 'left', 'oncoming', 'side'].map((id) =>
      vehicles(id, { maxGreenS: id === 'main' ? 30 : 90 }),
    ),
    { stages: ['main+oncoming', 'main+left', 'side'] },
  );

  test('rules out a stage in which the green would continue beyond it', () => {
    expect(limitsOf(overlapping, ['left', 'side'], { greenS: 10 })).toEqual([
      20,
      'main+left',
      'side',
    ]);
    expect(limitsOf(overlapping, ['left', 'side'], { greenS: 25 })).toEqual([5, 'side']);
  });

  test('counts only traffic that conflicts with its own signal group', () => {
    expect(limitsOf(overlapping, ['left'], { greenS: 40 })).toEqual([50, 'main+left', 'side']);
  });

  test.each([
    ['limits only the arrow of a turn in a ring', { hasRings: true }, 30],
    ['limits the permissive green of any other turn too', {}, 5],
  ])('%s', (_, field, holdS) => {
    const groups = [vehicles('main'), vehicles('left', { maxGreenS: 15 }), vehicles('side')];
    const turning = fromStages(groups, { stages: ['main+(left)', 'main+left', 'side'] }, field);
    expect(limitsOf(turning, ['side'], { greenS: 10 })[0]).toBe(holdS);
  });

  test('of an arrow lets the turn go on with its permissive green', () => {
    const groups = ['main', 'oncoming', 'side'].map((id) => vehicles(id));
    const leading = fromStages(
      [...groups, vehicles('left', { maxGreenS: 10 })],
      { stages: ['main+left', 'main+oncoming+(left)', 'side'] },
      { hasRings: true },
    );
    expect(limitsOf(leading, ['oncoming', 'side'])).toEqual([0, 'main+oncoming+(left)', 'side']);
  });

  test('yields to transit priority', () => {
    const [holdS] = limitsOf(overlapping, ['side'], { greenS: 40, bus: 'main' });
    expect(holdS).toBe(Number.POSITIVE_INFINITY);
  });
});

describe('the dilemma zone', () => {
  const road = (speedMps: number, fields: Partial<Group> = {}, rest: Partial<Intersection> = {}) =>
    withMain(
      { speedMps, movements: [{ link: 0, from: 'A_0', to: 'C_0', direction: 's' }], ...fields },
      rest,
    );
  const queue = Array.from({ length: 60 }, () => 0);
  const extensionS = (
    intersection: Intersection,
    etaS: number,
    rest: Partial<TrafficEstimate> = {},
  ) =>
    measureGreenS(intersection, traffic([etaS], queue, rest)) -
    measureGreenS({ ...intersection, dilemmaExtensionS: 0 }, traffic([etaS], queue, rest));
  const turn = { movements: [{ link: 0, from: 'A_0', to: 'C_0', direction: 'l' }] };

  test.each([
    [15, 'a through vehicle at 40 mph', road(17.88), 5],
    [4, 'a file that allows 4 s', road(17.88, {}, { dilemmaExtensionS: 4 }), 5],
    [0, 'a road of 35 mph', road(15.65), 5],
    [0, 'a turn', road(17.88, turn), 5],
    [0, 'a vehicle that can still stop', road(17.88), 6.5],
  ])('extends a green by %i s for %s', (expectedS, _, intersection, etaS) => {
    expect(extensionS(intersection, etaS)).toSatisfy(isNear(expectedS));
  });

  test('does not extend a green beyond its maximum', () => {
    expect(measureGreenS(road(20, { maxGreenS: 12 }), traffic([5], queue))).toSatisfy(isNear(12));
  });

  test.each([
    [20, 'a through vehicle at 40 mph', road(17.88)],
    [12, 'one that outlasts the maximum green', road(17.88, { maxGreenS: 12 })],
    [5.2, 'a road of 35 mph', road(15.65)],
  ])('gives an actuated green %f s for %s', (greenS, _, intersection) => {
    expect(measureGreenS(intersection, traffic([5], queue), 'actuated')).toSatisfy(isNear(greenS));
  });

  test('does not delay a long wait', () => {
    expect(extensionS(road(20), 5, { overdue: ['b'] })).toBe(0);
  });

  test('delays an external controller only if the file asks for that', () => {
    const request = { requestedStage: 'B' };
    const greenS = (rest: Partial<Intersection>) =>
      measureGreenS(road(20, {}, rest), traffic([5], [], request));
    expect(greenS({ limitsRequests: true }) - greenS({})).toSatisfy(isNear(15));
  });
});

describe('with `keepsStageOrder`', () => {
  const leading = fromStages(
    ['left', 'main', 'side', 'slip'].map((id) => vehicles(id)),
    { stages: ['main', 'side', 'left'], extra: ['left+slip'] },
    { keepsStageOrder: true },
  );
  const nextOf = (...args: [string[], Situation?]) => limitsOf(leading, ...args).slice(1);

  test('a leading turn does not lag while the side street waits', () => {
    expect(nextOf(['left', 'side'])).toEqual(['side']);
  });

  test('a stage for which nobody waits may be skipped', () => {
    expect(nextOf(['left'])).toEqual(['side', 'left']);
  });

  test.each([
    ['leading', ['side', 'left', 'main+(left)']],
    ['lagging', ['main+(left)', 'left', 'side']],
  ])('a stopped turn gets its %s arrow, although it also has a permissive green', (_, stages) => {
    const crossroads = fromStages(
      ['left', 'main', 'side'].map((id) => vehicles(id)),
      { stages },
      { keepsStageOrder: true, yields: [['left', 'main']], opposing: [['left', 'main']] },
    );
    expect(limitsOf(crossroads, ['left', 'main', 'side']).slice(1)).toEqual(['left']);
    expect(limitsOf(crossroads, ['main', 'side']).slice(1)).toEqual(stages.slice(1));
  });

  test('a transit call comes first', () => {
    expect(nextOf(['left', 'side'], { bus: 'left' })).toContain('left');
  });

  test('a requested stage waits for its turn', () => {
    const groups = [...junction.groups, vehicles('c')];
    const stages = [...junction.stages, { id: 'C', green: ['c'] }];
    const stagesOf = (limitsRequests: boolean) =>
      new SensedIntersection('adaptive', {
        ...junction,
        groups,
        stages,
        keepsStageOrder: true,
        limitsRequests,
      })
        .drive(20, () => traffic([], [0], { requestedStage: 'C' }))
        .stages.slice(0, 2);
    expect([stagesOf(true), stagesOf(false)]).toEqual([
      ['A', 'B'],
      ['A', 'C'],
    ]);
  });
});

interface Situation {
  readonly greenS?: number;
  readonly bus?: string;
}

/** Returns how long the first stage may continue, and then the stages that may be next. */
const limitsOf = (
  intersection: Intersection,
  waiting: readonly string[],
  { greenS = 10, bus }: Situation = {},
) => {
  const stage = intersection.stages[0] as Stage;
  const lanes = waiting.map((lane) => ({
    lane,
    vehicles: [{ groups: [lane], etaS: 0, waitedS: 1 }],
  }));
  const transit = bus ? [{ group: bus, etaS: 5 }] : [];
  const view = { intersection, stage, expected: traffic([], [], { lanes }), walks: [], transit };
  const found: (number | string)[] = [];
  const history = { times: createGreenTimes(intersection, stage), atMs: greenS * 1000 };
  decideStage({ ...view, history }, ({ limits }) => {
    if (limits) found.push(limits.holdS, ...limits.next.map(({ id }) => id));
    return null;
  });
  return found;
};

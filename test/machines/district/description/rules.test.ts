/** Tests how differences are classified, and which changes the replicated state accepts. */
import { describe, expect, test } from 'vitest';
import {
  apply,
  validateCommand,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import { LIMITED_COMMANDS } from '../../../../protocol/cluster/operator-limits.ts';
import { digestOf } from '../../../../protocol/digest.ts';
import { listDifferences } from '../../../../protocol/district/change/differences.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import {
  findLimitViolation,
  isOperatorCommand,
} from '../../../../protocol/district/log/command-traits.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { crossroad } from '../../../e2e/crossroads.ts';
import { SHARED, withTimes } from './power-cuts.ts';

const base = crossroad(1);
const ns = (fields: Partial<Group>) => withTimes(base, { NS: fields });
const yielding: Intersection = { ...base, yields: [['NS', 'EW']], opposing: [['NS', 'EW']] };
const matrix = (seconds: number, from = base) => ({
  ...from,
  intergreensS: { NS: { EW: seconds } },
});
const unlisted = { ...base, conflicts: [] };
const timetable = (amberS: number): Intersection => ({
  ...base,
  programs: [
    {
      id: '0',
      offsetS: 0,
      steps: [],
      timetable: { cycleS: 30, greens: { NS: [{ fromS: 0, untilS: 9, amberS }] } },
    },
  ],
});
const effectsOf = (a: Intersection, b: Intersection) =>
  new Set(listDifferences(a, b).map(({ effect }) => effect));

describe('a difference', () => {
  test('that returns a group to the default red flash is not relaxing', () => {
    expect(effectsOf(ns({ flash: 'amber' }), base)).toEqual(new Set(['other']));
  });

  test.each<[string, Intersection, Intersection]>([
    ['minimum green', ns({ minGreenS: 3 }), base],
    ['amber', ns({ amberS: 1.1 }), base],
    ['red clearance', ns({ redClearanceS: 1 }), base],
    ['red-amber', ns({ redAmberS: 1 }), base],
    ['minimum red', ns({ minRedS: 2 }), base],
    ['enforcement of the default minimum red', ns({ minRedS: 1 }), base],
    ['flashing green', ns({ flashingGreenS: 1 }), base],
    ['leading interval', ns({ leadingIntervalS: 3 }), ns({ leadingIntervalS: 2 })],
    ['conflict', base, unlisted],
    ['intergreen', matrix(5), matrix(4)],
    ['matrix entry above the default', matrix(5), base],
    ['matrix entry below the default', base, matrix(1)],
  ])('in the %s is relaxing one way and tightening the other', (_, strict, lax) => {
    expect(effectsOf(strict, lax)).toEqual(new Set(['relaxing']));
    expect(effectsOf(lax, strict)).toEqual(new Set(['tightening']));
  });

  test.each<[string, Intersection, Intersection]>([
    ['turns a conflict into a yield', base, yielding],
    ['accepts a yellow trap', yielding, { ...yielding, yellowTraps: [['NS', 'EW']] }],
    ['empties the opposing pairs', yielding, { ...yielding, opposing: [] }],
    ['states a minimum red below the default', base, ns({ minRedS: 0.5 })],
    ['lengthens an amber within an unchanged intergreen', matrix(5), matrix(5, ns({ amberS: 3 }))],
    [
      'ends the separation of unlisted groups by a matrix',
      unlisted,
      { ...unlisted, intergreensS: {} },
    ],
    ['ends it by a stage', unlisted, { ...unlisted, stages: [{ id: 'all', green: ['NS', 'EW'] }] }],
    ['removes a signal group', base, { ...unlisted, groups: base.groups.slice(1) }],
    ['shortens the amber of a timetable', timetable(4), timetable(3)],
    ['shortens the maximum green', base, ns({ maxGreenS: 9 })],
    ['raises the waiting limit', base, { ...base, maxWaitS: 300 }],
    ['makes a group flash amber', base, ns({ flash: 'amber' })],
  ])('that %s needs a confirmation', (_, before, after) => {
    expect(effectsOf(before, after)).toContain('relaxing');
  });

  test.each<[string, Intersection]>([
    ['position', { ...base, position: [1, 2] }],
    ['order of a pair', { ...base, conflicts: [['EW', 'NS']] }],
    ['maximum green', ns({ maxGreenS: 11 })],
  ])('in the %s is listed, and neither relaxing nor tightening', (_, after) => {
    expect(effectsOf(base, after)).toEqual(new Set(['other']));
  });
});

const stateWith = (intersection: Intersection, more: Partial<State> = {}): State => ({
  voters: [],
  members: [{ node: 'n1', store: 's', intersection, links: [] }],
  ...more,
});
const change = (from: Intersection, to: Intersection, id = 'c1'): Command => ({
  kind: 'district.admit',
  node: 'n1',
  store: 's',
  intersection: to,
  links: [],
  change: { id, from: digestOf(from) },
});

describe('a change', () => {
  const longer = ns({ amberS: 2 });
  const renamed: Intersection = {
    ...base,
    programs: [],
    stages: base.stages.map((stage) => ({ ...stage, id: `${stage.id}2` })),
  };

  test('needs the main operator key', () => {
    const command = change(base, longer);
    expect(isOperatorCommand(command)).toBe(true);
    expect(findLimitViolation({ commands: [...LIMITED_COMMANDS] }, command)).toContain('may not');
  });

  test.each<[string, State, Command]>([
    ['changed meanwhile', stateWith(ns({ amberS: 5 })), change(base, longer)],
    ['must flash or be dark', stateWith(base), change(base, ns({ kind: 'bicycle' }))],
    [
      'x1.stages',
      stateWith(base),
      change(base, { ...base, stages: [{ id: 'ns', green: ['NS', 'EW'] }] }),
    ],
    [
      'cancel it first: stage ns',
      stateWith(base, { orders: [{ intersection: 'x1', order: 'stage', of: 'ns' }] }),
      change(base, renamed),
    ],
  ])('is rejected with "%s"', (text, state, command) => {
    expect(validateCommand(state, command).join()).toContain(text);
    expect(apply(state, command)).toBe(state);
  });

  test('can be repeated without effect', () => {
    const state = apply(stateWith(base), change(base, longer));
    expect(validateCommand(state, change(base, longer))).toEqual([]);
    expect(apply(state, change(base, longer))).toBe(state);
  });

  test('keeps the timings of a plan only if they still fit', () => {
    const splits = ['ns', 'ew'].map((stage) => ({ stage, splitS: 6 }));
    const plan = { id: 'p', cycleS: 12, intersections: [{ id: 'x1', offsetS: 0, splits }] };
    const planAfter = (to: Intersection) => apply(stateWith(base, { plan }), change(base, to)).plan;
    expect(planAfter(longer)).toBe(plan);
    expect(planAfter(ns({ amberS: 5 }))?.intersections).toEqual([]);
    expect(planAfter(renamed)?.intersections).toEqual([]);
  });

  test('that replaces a pending one waits for old leases and ignores old confirmations', () => {
    const { before, after } = SHARED;
    const timescale = {
      term: 1,
      startMs: 0,
      clockBoundMs: 0,
      horizonMs: 45_000,
      driftPpm: 0,
      related: [],
    };
    const pending = apply(stateWith(before, { timescales: [timescale] }), change(before, after));
    expect(pending.changeovers).toMatchObject([{ redMs: 7_000, waiting: ['n1', 'n2'] }]);
    const ready = { kind: 'order.ready', intersection: 'x1', node: 'n1', incarnation: 1 } as const;
    const reverted = apply(apply(pending, change(after, before, 'c2')), { ...ready, change: 'c1' });
    expect(reverted.changeovers).toMatchObject([{ redMs: 52_000, waiting: ['n1', 'n2'] }]);
    const grant: Command = {
      kind: 'right.grant',
      intersection: 'x1',
      term: 1,
      nowMs: 1,
      present: [],
      last: { stage: 'ns', fromMs: 1, greenUntilMs: 2, plannedMs: 2 },
      grants: [{ group: 'NS', permissive: false, fromMs: 1, untilMs: 2 }],
    };
    expect(validateCommand(reverted, grant)).toContain('x1 is changing over to a new description');
  });
});

/**
 * Tests the summaries, maps and events that a gateway builds from the district state that it
 * observes.
 */
import { expect, test } from 'vitest';
import {
  alarmToEvent,
  buildDistrictMap,
  buildSummary,
  entryToEvent,
  type ObservedDistrict,
  summaryChangeKey,
} from '../../../gateways/city/district-report.ts';
import { decodeJson, encodeJson, messageChecks } from '../../../gateways/city/messages.ts';
import { streamsOf, subjectsOf, toSubjectToken } from '../../../gateways/city/subjects.ts';
import type { DistrictAlarm } from '../../../protocol/alarms.ts';
import { encodePlan } from '../../../protocol/district/log/free-plans.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { withDefaults } from '../../../protocol/district/resolved-district.ts';
import { crossroads } from '../../e2e/crossroads.ts';

const district = withDefaults(crossroads(3, 5007));
const sender = { district: district.name, gateway: 'g1', atMs: 1_000 };
const members = district.intersections.map((intersection) => ({
  node: intersection.node ?? '',
  store: 's',
  intersection,
  links: [],
}));
const observedState = (
  state: Partial<State> = {},
  more: Partial<ObservedDistrict> = {},
): ObservedDistrict => ({
  state: { voters: [], members, ...state },
  view: ['n1', 'n2', 'n3'],
  leader: 'n1',
  term: 2,
  commit: 17,
  alarms: [],
  toldMs: 1_000,
  ...more,
});
const latched: DistrictAlarm = { node: 'n2', alarm: 'lampsLatched', about: 'x2', sinceMs: 500 };

test.each([
  [0, { id: 'night', cycleS: 60 }],
  [2, { id: 'night', cycleS: 60, freeCount: 2 }],
  [3, { id: 'night', cycleS: 0, freeCount: 3 }],
])('a summary counts the %i intersections that run free', (freeCount, expected) => {
  const intersections = ['x1', 'x2', 'x3'].map((id, k) => ({
    id,
    offsetS: 0,
    splits: [],
    free: k < freeCount,
  }));
  const state = encodePlan({ id: 'night', cycleS: 60, intersections });
  expect(buildSummary(sender, observedState(state)).plan).toEqual(expected);
});

test('a summary counts an intersection under actuated control as free', () => {
  const actuated = members.map((one) => ({
    ...one,
    intersection: { ...one.intersection, control: 'actuated' as const },
  }));
  const intersections = ['x1', 'x2', 'x3'].map((id) => ({ id, offsetS: 0, splits: [] }));
  const state = { members: actuated, plan: { id: 'p', cycleS: 60, intersections } };
  expect(buildSummary(sender, observedState(state)).plan).toEqual({
    id: 'p',
    cycleS: 0,
    freeCount: 3,
  });
});

test('a summary lists exactly the intersections that are not in normal operation', () => {
  const all = buildSummary(sender, observedState());
  expect(all).toMatchObject({ leader: 'n1', nodes: 3, present: 3, intersections: 3, orders: 0 });
  const noExceptions = { unserved: [], latched: [], flashing: [], dark: [], preempted: [] };
  expect(all).toMatchObject(noExceptions);
  const state: Partial<State> = {
    orders: [
      { intersection: 'x1', order: 'flash' },
      { intersection: 'x3', order: 'dark', untilMs: 9_000 },
    ],
    preemptions: [{ id: 'p', intersection: 'x2', group: 'NS', forS: 60 }],
  };
  const view = ['n1', 'n2'];
  const some = buildSummary(
    sender,
    observedState(state, { view, leader: null, alarms: [latched] }),
  );
  expect(some).toMatchObject({
    present: 2,
    orders: 2,
    alarmCount: 1,
    alarms: [latched],
    unserved: ['x3'],
    latched: ['x2'],
    flashing: ['x1'],
    dark: ['x3'],
    preempted: ['x2'],
  });
  expect(some).not.toHaveProperty('leader');
  for (const one of [all, some])
    expect(decodeJson(encodeJson(one), messageChecks.summary)).toEqual(one);
});

test('a new leader counts as a summary change, but a new timestamp or commit index does not', () => {
  const at = (atMs: number, commit: number, leader = 'n1') =>
    summaryChangeKey(buildSummary({ ...sender, atMs }, observedState({}, { commit, leader })));
  expect(at(1_000, 17)).toBe(at(2_000, 18));
  expect(at(1_000, 17)).not.toBe(at(1_000, 17, 'n2'));
});

test('a map contains the intersection positions and the links between them', () => {
  const map = buildDistrictMap(sender, district);
  expect(map.intersections[1]).toEqual({ id: 'x2', x: 600, y: 0 });
  expect(map.links).toEqual([
    [0, 1],
    [1, 0],
    [1, 2],
    [2, 1],
  ]);
  expect(decodeJson(encodeJson(map), messageChecks.map)).toEqual(map);
});

test('the event id of a log entry is the same for all gateways, and differs between clusters', () => {
  const of = (gateway: string, group: string) =>
    entryToEvent(
      { ...sender, gateway },
      { group, index: 7, command: { kind: 'term.open', leader: 'n3' } },
    );
  expect(of('g1', 'a')).toMatchObject({ kind: 'led', node: 'n3' });
  expect(of('g1', 'a')?.id).toBe(of('g2', 'a')?.id);
  expect(of('g1', 'a')?.id).not.toBe(of('g1', 'b')?.id);
  const command = { kind: 'right.enter', node: 'n1', incarnation: 1 } as const;
  expect(entryToEvent(sender, { group: 'a', index: 8, command })).toBeUndefined();
});

test('raising, clearing and re-raising an alarm produce three distinct events', () => {
  const raised = alarmToEvent(sender, latched, 'raised');
  expect(raised).toMatchObject({
    kind: 'raised',
    node: 'n2',
    text: 'x2 is latched after a fault',
  });
  expect(alarmToEvent(sender, { ...latched, by: 'somebody' }, 'raised').id).toBe(raised.id);
  const ids = [
    raised,
    alarmToEvent(sender, latched, 'ended'),
    alarmToEvent(sender, { ...latched, sinceMs: 800 }, 'raised'),
  ].map(({ id }) => id);
  expect(new Set(ids).size).toBe(3);
});

test('names with dots, wildcards or non-ASCII characters are encoded as distinct subject tokens', () => {
  const names = ['old.town', 'old=2etown', 'old_town', '*', '>', 'Süd', 'a b'];
  const tokens = names.map(toSubjectToken);
  for (const token of tokens) expect(token).toMatch(/^[A-Za-z0-9_=-]+$/);
  expect(new Set(tokens).size).toBe(names.length);
  expect(subjectsOf(toSubjectToken('old.town')).event('x 1')).toBe(
    'greenwave.old=2etown.event.x=201',
  );
  expect(streamsOf('old.town').past).toBe('greenwave-old=2etown');
});

test('a malformed message is decoded as undefined', () => {
  const encode = (text: string) => new TextEncoder().encode(text);
  for (const text of ['', '{', 'null', '{"district":"x"}', '\u0000']) {
    expect(decodeJson(encode(text), messageChecks.summary)).toBeUndefined();
  }
});

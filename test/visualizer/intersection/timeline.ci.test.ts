/** Tests the data of the intersection view, for each kind of source. */

import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { GREEN_RULES } from '../../../machines/signals/signal-control/adaptive/green-rules.ts';
import { isGreen, type Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Fact } from '../../../protocol/district/events/event.ts';
import { type JournalLine, journalTable } from '../../../protocol/district/journal/journal.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { History } from '../../../visualizer/model/history.ts';
import type { JournalSnapshot } from '../../../visualizer/model/snapshot.ts';
import { openEventLogs } from '../../../visualizer/sources/event-log-source.ts';
import { SimulationRun } from '../../../visualizer/sources/simulation-run.ts';
import {
  explainGreen,
  explainPresentGreen,
  PHRASES,
} from '../../../visualizer/views/intersection/explanations.ts';
import { listMissingData } from '../../../visualizer/views/intersection/missing-data.ts';
import { readForecasts } from '../../../visualizer/views/intersection/signal-state.ts';
import { createTimelineReader } from '../../../visualizer/views/intersection/timeline.ts';

const district = createDistrict(3);
const intersection = district.intersections[1] as Intersection;
const { id, node = '' } = intersection;
const group = intersection.groups[0]?.id ?? '';

const createHistory = (lines: readonly JournalLine[]) =>
  new History({ name: 'test', streets: district, lines }, { segmentLines: 500 });
const readTimeline = (history: History, toMs: number) =>
  createTimelineReader(history, intersection)({ fromMs: 0, toMs });

describe('a simulation', () => {
  const [PREEMPT_MS, KILL_MS, END_MS] = [90_000, 125_000, 130_000];
  let lines: JournalLine[];
  let history: History;
  let preempted = '';
  beforeAll(async () => {
    const run = new SimulationRun({ seed: 5, district });
    await run.run(PREEMPT_MS);
    lines = run.takeLines();
    const { lamps } = readTimeline(createHistory(lines), PREEMPT_MS).state;
    preempted = intersection.groups.find((one) => lamps[one.id] === 'red')?.id ?? '';
    run.act({ kind: 'preempt', route: [{ intersection: id, group: preempted }], forS: 20 });
    await run.run(KILL_MS);
    run.act({ kind: 'kill', node });
    await run.run(END_MS);
    lines.push(...run.takeLines());
    history = createHistory(lines);
  });

  test('writes valid activity lines', () => {
    const written = lines.filter(({ kind }) => kind === 'activity');
    const { isValid } = schemaCheck(journalTable.activity);
    expect(written.length).toBeGreaterThan(50);
    expect(written.filter((line) => !isValid(line))).toEqual([]);
  });

  test('has bars that equal the lamps of the journal', () => {
    const { groups } = readTimeline(history, END_MS);
    for (let t = 10_001; t < END_MS; t += 1_700) {
      const drawn = groups.map((one) => [one.id, one.lamps.find(({ toMs }) => toMs > t)?.value]);
      expect(Object.fromEntries(drawn)).toEqual(history.at(t).intersections.get(id)?.lamps);
    }
  });

  test('has a forecast whose earliest end no green undercuts', () => {
    const { greens } = readTimeline(history, PREEMPT_MS);
    // The first green is cut short by the change to adaptive control, which no forecast covers.
    const marginsMs = greens.slice(1).flatMap(({ group: own, fromMs = 0, toMs }) => {
      const t = (fromMs + toMs) / 2;
      const end = readForecasts(history.at(t), intersection, t).get(own)?.greenEnd;
      return end ? [toMs - t - end.earliestMs] : [];
    });
    expect(marginsMs.length).toBeGreaterThan(3);
    expect(Math.min(...marginsMs)).toBeGreaterThan(-200);
  });

  test('shows detections, and vehicle calls only for signal groups that are not green', () => {
    const { groups } = readTimeline(history, PREEMPT_MS);
    expect(groups.some(({ detections }) => detections.some(({ value }) => value))).toBe(true);
    const lampsWithCalls = groups.flatMap(({ calls, lamps }) =>
      calls
        .filter(({ value, fromMs, toMs }) => value && toMs - fromMs > 500)
        .map(({ toMs }) => lamps.find((lamp) => lamp.toMs > toMs - 300)?.value),
    );
    expect(lampsWithCalls.length).toBeGreaterThan(0);
    expect(lampsWithCalls.filter(isGreen)).toEqual([]);
  });

  test('shows a preemption as a call, and as the reason of the greens that it ends', () => {
    const { calls } = readTimeline(history, PREEMPT_MS + 3_000).state;
    expect(calls).toContainEqual({ kind: 'preemption', group: preempted });
    const reasons = readTimeline(history, KILL_MS).greens.map(({ toMs, reason }) => ({
      isAfter: toMs > PREEMPT_MS,
      isPreemption: reason === 'preemption',
    }));
    expect(reasons).toContainEqual({ isAfter: true, isPreemption: true });
    expect(reasons).not.toContainEqual({ isAfter: false, isPreemption: true });
  });

  test('says why the present green goes on, and why each earlier one began and ended', () => {
    const sayAt = (t: number) => explainPresentGreen(intersection, readTimeline(history, t).state);
    expect(sayAt(PREEMPT_MS + 19_000)).toMatch(/ stays? green until the preemption ends\.$/);
    expect(sayAt(END_MS)).toBeUndefined();
    const sentences = readTimeline(history, KILL_MS).greens.map(explainGreen);
    expect(sentences.filter((one) => /unreported|“/.test(one))).toEqual([]);
    expect(sentences).toContainEqual(
      expect.stringMatching(/because a preemption needed its stage\. .* preemption was over\.$/),
    );
  });

  test('writes why a green goes on only when that changes', () => {
    const holds = lines.flatMap((line) =>
      line.kind === 'activity' && line.node === node && line.holds
        ? JSON.stringify(line.holds)
        : [],
    );
    expect(holds.length).toBeGreaterThan(10);
    expect(holds.filter((one, k) => one === holds[k - 1])).toEqual([]);
  });

  test('forgets the detectors, calls and forecast of a killed node', () => {
    const { state } = readTimeline(history, END_MS);
    expect(state).toMatchObject({ detectors: undefined, calls: undefined });
    expect(readForecasts(history.at(END_MS), intersection, END_MS).size).toBe(0);
  });
});

const lamp = (t: number, shown: Lamp): JournalLine => {
  return { t, node, kind: 'lamps', intersection: id, lamps: { [group]: shown } };
};
const fact = (t: number, event: Fact): JournalLine => ({ t, node, kind: 'fact', event });
const stage = (t: number, mode: string, more = {}) =>
  fact(t, { type: 'phases.changed', stage: 's', mode, greenS: 10, ...more });
const activity = (t: number, more: object): JournalLine => {
  return { t, node, kind: 'activity', intersection: id, ...more };
};
const reported = (t: number) => activity(t, { terminations: [{ group, reason: 'maxOut' }] });
const named = activity(2_000, {
  terminations: [{ group: 'other', reason: 'maxOut', rule: 'plan' }],
});
const killed: JournalLine = { t: 15_000, node, kind: 'process', standing: 'ended' };
const flash = fact(15_000, {
  type: 'replica.committed',
  index: 1,
  term: 1,
  command: { kind: 'order.give', intersection: id, order: 'flash' },
});

test.each<[string, string, JournalLine[], string | undefined]>([
  ['a reported gap-out', 'actuated', [stage(24_000, 'actuated', { endedBy: 'gapOut' })], 'gapOut'],
  ['a planned change', 'coordinated', [stage(24_000, 'coordinated')], 'forceOff'],
  ['a fixed-time change', 'fixed', [stage(24_000, 'fixed')], 'fixedTime'],
  ['manual control', 'actuated', [stage(24_000, 'manual')], 'override'],
  ['a flash override', 'actuated', [flash], 'override'],
  ['a node that has died', 'actuated', [killed, stage(24_000, 'actuated')], 'fault'],
  ['no report of a node that names rules', 'fixed', [named, stage(24_000, 'fixed')], 'fault'],
  ['a restart', 'actuated', [{ ...killed, t: 21_000 }, stage(24_000, 'actuated')], undefined],
  ['no further stage', 'actuated', [], undefined],
  ['a controller’s report', 'monitoring', [reported(20_001)], 'maxOut'],
  ['a controller’s early report', 'monitoring', [reported(18_000)], 'maxOut'],
  ['a controller’s stage', 'monitoring', [stage(24_000, 'monitoring', { greenS: 0 })], undefined],
])('the reason for the end of a green after %s', (_, mode, more, reason) => {
  const lines = [lamp(1_000, 'red'), stage(5_000, mode), lamp(5_000, 'green')];
  lines.push(lamp(9_000, 'greenPermissive'), lamp(20_000, 'amber'), ...more);
  const { greens } = readTimeline(createHistory(lines.sort((a, b) => a.t - b.t)), 30_000);
  expect(greens).toEqual([{ group, fromMs: 5_000, toMs: 20_000, reason }]);
});

test('the view has words for every rule that can decide an adaptive green', () => {
  const names = ['waitingLimit', 'transitExtension', ...GREEN_RULES.map(({ name }) => name)];
  // The stage order only restricts the choice of a lower rule.
  expect(names.filter((name) => !PHRASES[name])).toEqual(['stageOrder']);
});

test('a rule that the view does not know is quoted', () => {
  const terminations = [{ group, reason: 'gapOut', rule: 'later', startRule: 'constructor' }];
  const history = createHistory([
    lamp(1_000, 'red'),
    lamp(5_000, 'green'),
    activity(5_100, { holds: [{ rule: 'later', groups: [group] }] }),
    lamp(20_000, 'amber'),
    activity(20_001, { terminations }),
  ]);
  expect(explainPresentGreen(intersection, readTimeline(history, 9_000).state)).toBe(
    `${group} stays green because of the rule “later”.`,
  );
  expect(readTimeline(history, 30_000).greens.map(explainGreen)).toEqual([
    `${group} turned green at 00:05 because of the rule “constructor”. It ended at 00:20 because of the rule “later” (gap-out).`,
  ]);
});

test('a green has no start or end where the lamps were unknown', () => {
  const lost: JournalLine = { t: 30_000, node, kind: 'lamps', intersection: id, lamps: {} };
  const lines = [lamp(1_000, 'green'), lamp(9_000, 'red'), lamp(20_000, 'green'), lost];
  const { greens } = readTimeline(createHistory([...lines, lamp(40_000, 'red')]), 50_000);
  expect(greens).toEqual([{ group, fromMs: undefined, toMs: 9_000, reason: undefined }]);
});

test('an observer takes greens from the forecasts, and says what it does not know', () => {
  const history = createHistory(
    [false, true, false].map((isLit, k) =>
      activity(1_000 + k * 7_000, { forecast: [{ group, isGreen: isLit }] }),
    ),
  );
  const { greens, state } = readTimeline(history, 20_000);
  expect(greens).toEqual([{ group, fromMs: 8_000, toMs: 15_000, reason: undefined }]);
  const subject = { district: history.at(20_000), intersection, state, hasForecast: true };
  expect(listMissingData(subject)).toEqual([expect.stringMatching(/^The nodes report only/)]);
});

test('a changed intersection has its new description from the time of the change', () => {
  const changed = { ...intersection, maxWaitS: 77 };
  const admit = { kind: 'district.admit' as const, node, store: 's', links: [] };
  const command = { ...admit, intersection: changed };
  const history = createHistory([
    lamp(1_000, 'red'),
    fact(5_000, { type: 'replica.committed', index: 9, term: 1, command }),
  ]);
  expect(history.at(4_000).streets.intersections[1]).toBe(intersection);
  expect(history.at(6_000).streets.intersections[1]).toBe(changed);
});

test('an event log has one reason for each of its termination events, and its detectors', async () => {
  const paths = ['examples/event-log/main-street.csv', 'examples/event-log/detectors.csv'];
  const files = paths.map(async (path) => new File([await readFile(path)], basename(path)));
  const source = await openEventLogs(await Promise.all(files));
  const opening = await new Promise<JournalSnapshot>((onSnapshot) =>
    source.open({ onSnapshot, onLines() {}, onTimeAdvanced() {}, onConnectionState() {} }),
  );
  const fromMs = new Date('2026-05-12T08:15:00').getTime();
  const range = { fromMs, toMs: fromMs + 600_000 };
  const cabinet = opening.streets.intersections[0] as Intersection;
  const timeline = createTimelineReader(
    new History(opening),
    cabinet,
    source.logged?.get('12')?.readActivity,
  )(range);
  const logged = source.logged?.get('12')?.phases.get('4')?.ends ?? [];
  const expected = logged.filter(({ atMs }) => atMs > fromMs && atMs <= range.toMs);
  const greens = timeline.greens.filter((green) => green.group === '4');
  expect(expected.length).toBeGreaterThan(3);
  expect(greens.map(({ toMs, reason }) => ({ atMs: toMs, reason }))).toEqual(expected);
  const [arrivalMs = 0] =
    source.logged
      ?.get('12')
      ?.phases.get('2')
      ?.arrivals.filter((t) => t > fromMs) ?? [];
  const { detections = [] } = timeline.groups.find((one) => one.id === '2') ?? {};
  expect(detections.find(({ toMs }) => toMs > arrivalMs)?.value).toBe(true);
});

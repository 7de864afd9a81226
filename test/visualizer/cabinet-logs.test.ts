/** Tests how the web UI reads the event logs of cabinets: their lamps, waits, plans and reports. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { CabinetEvent } from '../../formats/event-log/recording/cabinet-event.ts';
import { createExcerptReader } from '../../gateways/event-recorder/excerpt-reader.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { resolvePeriod } from '../../visualizer/model/event-log/local-period.ts';
import { convertLog } from '../../visualizer/model/event-log/logged-journal.ts';
import { findLoggedPlan } from '../../visualizer/model/event-log/logged-plan.ts';
import type { LoggedSignal } from '../../visualizer/model/event-log/logged-signal.ts';
import { History } from '../../visualizer/model/history.ts';
import type { Query } from '../../visualizer/model/queries.ts';
import { CabinetLogs, type LogQuerier } from '../../visualizer/sources/cabinet-logs.ts';
import { createTimelineReader } from '../../visualizer/views/intersection/timeline.ts';
import { findWaits } from '../../visualizer/views/intersection/waits.ts';
import { loadReport } from '../../visualizer/views/measures/report-loader.ts';
import { createDistrictConfig } from '../actors/test-district.ts';
import { temporaryFolder } from '../cabinet/quick-district.ts';
import {
  formatRun,
  generateCycles,
  writeLogFiles,
} from '../gateways/event-recorder/synthetic-log.ts';

const district = createDistrictConfig(1);
const intersection = district.intersections[0] as Intersection;
const MINUTE_MS = 60_000;

/** Parses events such as `10:1:2`, which are a second, a code and a parameter. */
const createSignal = (text: string, described = intersection): LoggedSignal => ({
  intersection: described,
  groups: new Map(described.groups.map(({ id }, k) => [id, k + 1])),
  preemptions: new Map(),
  detectors: [],
  range: { fromMs: 0, toMs: 100_000 },
  events: text.split(' ').map((one) => {
    const [s = 0, code = 0, parameter = 0] = one.split(':').map(Number);
    return { at: s * 1000, code, parameter };
  }),
});

const readGroup = (signal: LoggedSignal, id: string) => {
  const { lines, outages, readActivity } = convertLog(signal);
  const streets = { intersections: [signal.intersection], links: [] };
  const history = new History({ name: 'town', streets, lines });
  const read = createTimelineReader(history, signal.intersection, readActivity);
  const { groups } = read({ fromMs: 0, toMs: 100_000 });
  const own = groups.filter((group) => group.id === id);
  return {
    lamps: own
      .flatMap(({ lamps }) => lamps.filter(({ fromMs, toMs }) => toMs > fromMs))
      .map(({ value = '?', fromMs }) => `${fromMs / 1000} ${value}`)
      .join(', '),
    waits: own
      .flatMap((group) => findWaits(group, outages))
      .map(({ fromMs, toMs, outcome }) => `${fromMs / 1000}-${toMs / 1000} ${outcome}`),
  };
};

test.each([
  ['the whole start', '40:1:1', ['start 0-40']],
  ['what a flash leaves', '10:173:1 30:173:2 40:1:1', ['start 0-10', 'flash 10-30', 'start 30-40']],
  ['nothing after an earlier green', '-5:1:1 40:8:1', []],
])('before the first signal change, %s counts as missing', (_, events, expected) => {
  const { outages } = convertLog(createSignal(events));
  const listed = outages.map(({ kind, fromMs, toMs }) => `${kind} ${fromMs / 1000}-${toMs / 1000}`);
  expect(listed).toEqual(expected);
});

describe('the lamp of a signal group', () => {
  test.each([
    [
      'is red once a conflicting group is green, without an event of its own',
      '10:1:1',
      '0 ?, 10 red',
    ],
    ['is unknown in a gap', '5:10:2 20:200:255 40:201:255 50:1:2', '0 ?, 5 red, 20 ?, 50 green'],
    ['is unknown during a flash', '5:10:2 20:173:1', '0 ?, 5 red, 20 ?'],
    ['is unknown while the driver is lost', '5:1:2 20:200:1', '0 ?, 5 green, 20 ?'],
    ['stays known while only the node is down', '5:1:2 20:200:254', '0 ?, 5 green'],
  ])('%s', (_, events, lamps) => {
    expect(readGroup(createSignal(events), 'b').lamps).toBe(lamps);
  });

  test('is not red while its turn may be permissive', () => {
    const stages = [
      { id: 'A', green: ['a'], permissive: ['b'] },
      { id: 'B', green: ['b'] },
    ];
    const signal = createSignal('5:1:2 10:8:2 13:10:2 20:1:1 30:8:1 33:10:1', {
      ...intersection,
      stages,
    });
    expect(readGroup(signal, 'b').lamps).toBe('0 ?, 5 green, 10 amber, 13 red, 20 ?, 33 red');
  });
});

test.each([
  ['ends with its green', '10:43:2 40:1:2 40:44:2', '10-40 green'],
  ['may be dropped', '10:43:2 30:44:2', '10-30 dropped'],
  ['is not measured across a gap', '10:43:2 20:200:254 60:201:254 90:1:2', '10-20 unknown'],
])('a wait %s', (_, events, wait) => {
  expect(readGroup(createSignal(`1:10:2 ${events}`), 'b').waits).toEqual([wait]);
});

test('a plan is drawn for the past only if the log has exactly its timing', () => {
  const splits = [
    { stage: 'A', splitS: 40 },
    { stage: 'B', splitS: 20 },
  ];
  const plans: Plan[] = [
    { id: 'AM', cycleS: 60, intersections: [{ id: 'x1', offsetS: 7, splits }] },
  ];
  const signals = [createSignal('1:132:60 1:133:7 1:134:40 1:135:20 50:134:35 50:135:25')];
  expect(findLoggedPlan(signals, plans, 20_000).running?.plan).toMatchObject(plans[0] as Plan);
  expect(findLoggedPlan(signals, plans, 60_000)).toEqual({ running: undefined, unknown: ['x1'] });
});

test.each([
  ['2026-07-01T16:10', false, '2026-07-01T20:10:00.000Z'],
  ['2026-11-01T01:30', false, '2026-11-01T05:30:00.000Z'],
  ['2026-11-01T01:30', true, '2026-11-01T06:30:00.000Z'],
  [
    '2026-03-08T02:30',
    false,
    '2026-03-08 02:30 does not exist, because the clocks went forward then',
  ],
  [
    '2026-02-30T10:00',
    false,
    '2026-02-30T10:00 is not a date and a time, such as 2027-01-09T16:10',
  ],
  ['2031-01-01T10:00', false, '2031-01-01 10:00 is in the future'],
])('in New York, %s (repeated: %s) gives %s', (at, isRepeated, expected) => {
  const period = resolvePeriod({ at, minutes: 60, isRepeated }, 'America/New_York', Date.UTC(2027));
  expect(typeof period === 'string' ? period : new Date(period.atMs).toISOString()).toBe(expected);
});

/** Answers the page's queries from log files, at a time that the test sets. */
const serve = ({ lamps, node }: Record<'lamps' | 'node', CabinetEvent[]>, nowMs: number) => {
  vi.setSystemTime(nowMs);
  onTestFinished(() => void vi.useRealTimers());
  const folder = temporaryFolder();
  writeLogFiles(folder, 'x1', { lamps: formatRun(lamps), 'node-n1': formatRun(node) });
  const read = createExcerptReader({ district, intersection, folder, hasDefaultChannels: true });
  const query = async (request: Query<'eventLog'>) => {
    const excerpt = await read(request, new AbortController().signal);
    return 'text' in excerpt ? excerpt.text : '';
  };
  return { query } as LogQuerier;
};

test('a log that is followed equals one that is fetched at once', async () => {
  const startMs = Date.UTC(2027, 0, 9);
  const period = { fromMs: startMs + 10 * MINUTE_MS, toMs: startMs + 14 * MINUTE_MS };
  const cycles = generateCycles(district, intersection, { fromMs: startMs, toMs: period.toMs });
  const service = serve(cycles, startMs);
  const [followed, fetched] = [new CabinetLogs(service), new CabinetLogs(service)];
  for (let toMs = period.fromMs; toMs <= period.toMs; toMs += 15_000) {
    vi.setSystemTime(toMs);
    await followed.load(intersection, { ...period, toMs });
  }
  await fetched.load(intersection, period);
  const [one, other] = [followed, fetched].map((logs) => logs.statuses.value.get('x1')?.log);
  expect(one?.lines.length).toBeGreaterThan(30);
  expect(one?.signal).toEqual(other?.signal);
});

test('a report has the longest wait, a fault from before its week, and a day of 25 hours', async () => {
  const [fromMs, toMs] = [Date.UTC(2026, 10, 1, 4), Date.UTC(2026, 10, 2, 6)];
  const skipMs = Date.UTC(2026, 10, 1, 21, 2);
  const skipped = { phase: 2, fromMs: skipMs, toMs: skipMs + 4 * MINUTE_MS };
  const cycles = generateCycles(district, intersection, { fromMs, toMs, skipped });
  cycles.node.push({ at: fromMs - 3 * 86_400_000, code: 87, parameter: 5 });
  const days = [Date.UTC(2026, 10, 1), Date.UTC(2026, 10, 2)];
  const request = { intersection, days, timeZone: 'America/New_York' };
  const { report } = await loadReport(serve(cycles, toMs), request);
  expect([...report.days.values()].map(({ coveredMs }) => coveredMs / 3_600_000)).toEqual([25, 1]);
  expect(report.waits[0]).toEqual({ phase: 2, binAt: Date.UTC(2026, 10, 1, 16), waitS: 252 });
  expect(report.phases[1]).toMatchObject({ longestWaitS: 252, skips: 1, splitFailures: undefined });
  expect(report.faults).toMatchObject([{ name: 'Stuck On', value: 5, isValid: false }]);
});

/** Tests that a journal of any length can be viewed at any point in time. */
import { expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { leaderOf, roleOf, topLevelStateOf } from '../../../visualizer/model/district-view.ts';
import { History } from '../../../visualizer/model/history.ts';
import { restoreView } from '../../../visualizer/model/snapshot.ts';
import { simulateJournal, viewAt } from '../simulated-journal.ts';

/** The leader of a five-node simulation, which is killed at 12 s and restarted at 20 s. */
let killed = '';
const journal = await simulateJournal(5, 30_000, (city) => {
  city.at(12_000, () => {
    const leads = (id: string) =>
      topLevelStateOf(city.node(id).getSnapshot('election')?.value) === 'leader';
    killed = city.running().find(leads) ?? '';
    city.kill(killed);
  });
  city.at(20_000, () => city.restart(killed));
});

const instants = Array.from({ length: 60 }, (_, k) => (k * 7919) % 30_000);

const historyOf = (options?: ConstructorParameters<typeof History>[1]) => {
  const history = new History(journal.opening, options);
  history.append(journal.lines);
  return history;
};

test('the view at any time is the result of all lines up to that time, regardless of the seek order', () => {
  const history = historyOf({ segmentLines: 100 });
  for (const atMs of [...instants, ...[...instants].sort((a, b) => a - b)]) {
    expect(history.at(atMs)).toEqual(viewAt(journal, atMs));
  }
});

test('rewinding shows the former leader, and the latest view shows the new leader', () => {
  const history = historyOf();
  expect(leaderOf(history.at(11_900))?.node).toBe(killed);
  const now = history.at(history.lastMs);
  expect(leaderOf(now)?.node).not.toBe(killed);
  expect(leaderOf(now)?.term).toBeGreaterThan(leaderOf(history.at(11_900))?.term ?? 9);
  expect(roleOf(history.at(13_000).nodes.get(killed)!)).toBe('down');
  expect(roleOf(now.nodes.get(killed)!)).toBe('backup');
});

test('seeking does not mutate a view that was returned earlier', () => {
  const history = historyOf({ segmentLines: 200 });
  const early = history.at(5_000);
  const copy = structuredClone(early);
  history.at(9_000);
  history.at(30_000);
  expect(early).toEqual(copy);
});

test('the oldest lines are dropped when the limit is exceeded, and later views are unchanged', () => {
  const history = historyOf({ linesMax: 1_000, segmentLines: 100 });
  expect(history.count).toBeLessThanOrEqual(1_100);
  expect(history.count + history.dropped).toBe(journal.lines.length);
  expect(history.firstMs).toBeGreaterThan(10_000);
  for (const atMs of instants.filter((at) => at >= history.firstMs)) {
    expect(history.at(atMs)).toEqual(viewAt(journal, atMs));
  }
  // A query for a time before the first retained journal line returns the oldest state snapshot
  // (keyframe).
  expect(history.at(0).t).toBeLessThanOrEqual(history.firstMs);
});

test('a history produces the same views after a JSON round trip', () => {
  const history = historyOf({ linesMax: 1_000, segmentLines: 100 });
  const restored = new History(JSON.parse(JSON.stringify(history.toSnapshot())));
  expect(restored.firstMs).toBe(history.firstMs);
  for (const atMs of instants.filter((at) => at >= history.firstMs)) {
    expect(restored.at(atMs)).toEqual(history.at(atMs));
  }
});

test('an out-of-order line takes effect at the time of the preceding line', () => {
  const history = new History(journal.opening);
  const lamps = (t: number, lamp: 'green' | 'red'): JournalLine => ({
    t,
    node: 'n1',
    kind: 'lamps',
    intersection: 'x1',
    lamps: { NS: lamp },
  });
  history.append([lamps(100, 'green'), lamps(90, 'red'), lamps(110, 'green')]);
  expect(history.at(99).intersections.get('x1')?.lamps).toBeUndefined();
  expect(history.at(100).intersections.get('x1')?.lamps).toEqual({ NS: 'red' });
  expect(history.lastMs).toBe(110);
});

test('the view at the time of a note includes the reported event, even if its line arrived late', () => {
  const history = new History(journal.opening);
  const laterLine: JournalLine = { t: 120, node: 'n2', kind: 'error', message: 'something' };
  const event = { type: 'election.elected', leader: 'n1', term: 1 } as const;
  const state = {
    t: 100,
    node: 'n1',
    kind: 'state',
    machine: 'election',
    value: 'leader',
  } as const;
  history.append([laterLine, state, { t: 100, node: 'n1', kind: 'fact', event }]);
  const note = history.at(1_000).notes.find(({ kind }) => kind === 'election');
  expect(leaderOf(history.at(note?.t ?? 0))?.node).toBe('n1');
});

test('lines in a time range are returned oldest first, and a limit keeps only the newest', () => {
  const history = historyOf({ segmentLines: 50 });
  const expected = journal.lines.filter(({ t }) => t > 2_000 && t <= 2_500);
  expect(history.between(2_000, 2_500)).toEqual(expected);
  expect(history.between(2_000, 2_500, 7)).toEqual(expected.slice(-7));
  expect(history.between(40_000, 50_000)).toEqual([]);
});

test('the next and the previous line of a given kind can be found', () => {
  const history = historyOf({ segmentLines: 50 });
  const isLamps = ({ kind }: JournalLine) => kind === 'lamps';
  const times = [...new Set(journal.lines.filter(isLamps).map(({ t }) => t))];
  const walked: number[] = [];
  for (
    let at = history.findTime(isLamps, -1);
    at !== undefined;
    at = history.findTime(isLamps, at)
  ) {
    walked.push(at);
  }
  expect(walked).toEqual(times);
  const back: number[] = [];
  const before = (fromMs: number) => history.findTime(isLamps, fromMs, true);
  for (let at = before(30_001); at !== undefined; at = before(at)) back.push(at);
  expect(back).toEqual(times.toReversed());
});

test('all node roles are unknown before the first line', () => {
  const district = restoreView(journal.opening);
  expect(district.nodes.size).toBe(5);
  expect([...district.nodes.values()].map(roleOf)).toEqual(Array(5).fill('unknown'));
  expect(leaderOf(district)).toBeUndefined();
  expect(new History(journal.opening).at(1_000)).toEqual(district);
});

test.each([
  { name: 'older than the retention time', linesMin: 0, extendedMs: 0, firstMs: 880 },
  { name: 'older than an extended retention time', linesMin: 0, extendedMs: 300, firstMs: 680 },
  { name: 'expired and beyond the minimum number', linesMin: 500, extendedMs: 0, firstMs: 500 },
])('segments are dropped if they are $name', ({ linesMin, extendedMs, firstMs }) => {
  const history = new History(
    { name: 'test', streets: { intersections: [], links: [] } },
    { retentionMs: 100, segmentLines: 20, linesMin },
  );
  history.extendRetention(extendedMs);
  for (let t = 0; t < 1000; t += 1) history.append([{ t, node: 'n1', kind: 'error', message: '' }]);
  expect(history.firstMs).toBe(firstMs);
});

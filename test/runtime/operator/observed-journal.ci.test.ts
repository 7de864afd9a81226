/** Tests that an observer's journal shows the running nodes, the leader and the committed log. */
import { Compile } from 'typebox/compile';
import { expect, test } from 'vitest';
import { type JournalLine, journalSchema } from '../../../protocol/district/journal/journal.ts';
import { formatAlarm, mergeAlarms } from '../../../protocol/district/status/alarm-rows.ts';
import {
  ObservedJournal,
  REPORT_LIFETIME_MS,
} from '../../../runtime/district/operator/observed-journal.ts';
import { WATCH_SURVEY } from '../../../runtime/district/operator/watch-district.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { leaderOf, roleOf } from '../../../visualizer/model/district-view.ts';
import { History } from '../../../visualizer/model/history.ts';
import { resolveLamps } from '../../../visualizer/model/inferred-lamps.ts';
import { TestDistrict } from '../../actors/test-district.ts';

const schema = Compile(journalSchema);

/** Starts three nodes, and an observer that builds its journal from network messages alone. */
const startObservedDistrict = async () => {
  const cluster = new TestDistrict(3);
  const lines: JournalLine[] = [];
  const opened = [];
  for (const id of ['n1', 'n2', 'n3']) opened.push(await cluster.open(id));
  const watcher = await cluster.open('watcher', { isObserver: true });
  const journal = new ObservedJournal({
    by: 'watch',
    beatMs: 320,
    now: () => cluster.clock.now(),
    wall: () => Math.floor(cluster.clock.now()),
    write: (line) => lines.push(line),
  });
  watcher.node.watch((event) => journal.record(event));
  await cluster.advance(12_000);
  watcher.node.survey(60_000);
  await cluster.advance(12_000);
  journal.writeSuspicions();
  return { cluster, opened, lines, journal, watcher };
};

const historyOf = (lines: readonly JournalLine[]) => {
  const { name, intersections, links } = createDistrict(3);
  const history = new History({ name, streets: { intersections, links } });
  history.append(lines);
  return history;
};

test('the journal contains the role, term, commit, incarnation, φ and stage of every node', async () => {
  const { lines } = await startObservedDistrict();
  for (const line of lines) {
    expect({ line, problems: schema.Check(line) ? [] : schema.Errors(line) }).toEqual({
      line,
      problems: [],
    });
  }
  const picture = historyOf(lines).at(Number.POSITIVE_INFINITY);
  const nodes = [...picture.nodes.values()];
  expect(nodes.map(roleOf).sort()).toEqual(['backup', 'backup', 'leader']);
  for (const node of nodes) {
    expect(node).toMatchObject({ term: 1, incarnation: 1, mode: expect.any(String) });
    expect(node.commit).toBeGreaterThan(3);
    expect(node.phi).toBeGreaterThanOrEqual(0);
    expect(node.stage).toBeDefined();
  }
  expect(picture.log.length).toBeGreaterThan(3);
});

test('unchanged state is not written again', async () => {
  const { lines, journal } = await startObservedDistrict();
  const count = lines.length;
  journal.writeSuspicions();
  expect(lines.length).toBe(count);
});

test('a killed leader is reported as down, and another node becomes the leader', async () => {
  const { cluster, opened, lines } = await startObservedDistrict();
  const former = leaderOf(historyOf(lines).at(Number.POSITIVE_INFINITY))?.node ?? '';
  opened.find(({ node }) => node.id === former)?.node.kill();
  cluster.network.crash(former);
  await cluster.advance(8_000);
  const picture = historyOf(lines).at(Number.POSITIVE_INFINITY);
  expect(roleOf(picture.nodes.get(former)!)).toBe('down');
  expect(leaderOf(picture)).toBeDefined();
  expect(leaderOf(picture)?.node).not.toBe(former);
});

test('a delayed message does not revive a node that has left', async () => {
  const { cluster, lines, journal } = await startObservedDistrict();
  const at = cluster.clock.now();
  journal.record({
    type: 'membership.left',
    peer: 'n2',
    how: 'goodbye',
    reason: 'graceful shutdown',
    at,
  });
  const beat = {
    type: 'detector.beat',
    term: 1,
    leader: 'n1',
    store: 's',
    index: 9,
    commit: 9,
  } as const;
  journal.record({ ...beat, from: 'n2', group: 'g', incarnation: 1, bytes: 90, at: at + 1 });
  journal.writeSuspicions();
  const picture = historyOf(lines).at(Number.POSITIVE_INFINITY);
  expect(roleOf(picture.nodes.get('n2')!)).toBe('stopped');
});

test('an alarm is shown until the node reports that it has been cleared', async () => {
  const { cluster, opened, lines, watcher } = await startObservedDistrict();
  const [first] = opened;
  const requestAlarms = async () => {
    watcher.node.survey(60_000, { alarms: true });
    await cluster.advance(1_000);
  };
  const shown = () =>
    mergeAlarms(historyOf(lines).at(Number.POSITIVE_INFINITY).alarms).map((one) =>
      formatAlarm(one),
    );
  first?.node.alarms.raise('storeFailed', 'the disk is full');
  await requestAlarms();
  await requestAlarms();
  expect(shown()).toEqual(['n1 cannot use its store']);
  first?.node.alarms.end('storeFailed');
  await requestAlarms();
  expect(shown()).toEqual([]);
  const alarmLines = lines.filter(({ kind }) => kind === 'alarm');
  expect(alarmLines).toMatchObject([{ standing: 'raised' }, { standing: 'ended' }]);
});

test('watch shows the start and the end of an alarm without waiting for its next request', async () => {
  const { cluster, opened, lines, watcher } = await startObservedDistrict();
  const countShown = () => historyOf(lines).at(Number.POSITIVE_INFINITY).alarms.length;
  watcher.node.survey(60_000, WATCH_SURVEY);
  await cluster.advance(500);
  opened[0]?.node.alarms.raise('storeFailed', 'the disk is full');
  await cluster.advance(100);
  expect(countShown()).toBe(1);
  opened[0]?.node.alarms.end('storeFailed');
  await cluster.advance(100);
  expect(countShown()).toBe(0);
});

test('a forecast is shown until the signals stop cycling', async () => {
  const { cluster, opened, lines, watcher } = await startObservedDistrict();
  const requestForecast = async () => {
    watcher.node.survey(60_000, { alarms: true, forecasts: true });
    await cluster.advance(1_000);
    const { activity } = historyOf(lines).at(Number.POSITIVE_INFINITY).nodes.get('n1') ?? {};
    return activity?.forecast?.groups.map(({ group }) => group);
  };
  expect(await requestForecast()).toEqual(['a', 'b']);
  void opened[0]?.node.propose({ kind: 'order.give', intersection: 'x1', order: 'flash' });
  await cluster.advance(20_000);
  expect(await requestForecast()).toEqual([]);
});

test('the mode is flash only once the reported lamps flash', async () => {
  const { cluster, opened, lines, journal, watcher } = await startObservedDistrict();
  const readMode = () => historyOf(lines).at(Number.POSITIVE_INFINITY).nodes.get('n1')?.mode;
  void opened[0]?.node.propose({ kind: 'order.give', intersection: 'x1', order: 'flash' });
  await cluster.advance(20_000);
  expect([readMode(), journal.awaitsLamps]).toEqual(['changing to flash', true]);
  watcher.node.survey(60_000, WATCH_SURVEY);
  await cluster.advance(500);
  expect([readMode(), journal.awaitsLamps]).toEqual(['flash', false]);
});

test('a report that is not renewed expires, although heartbeats arrive', async () => {
  const { cluster, lines, journal, watcher } = await startObservedDistrict();
  const read = () => {
    journal.expireReports();
    const district = historyOf(lines).at(Number.POSITIVE_INFINITY);
    const { lamps } = resolveLamps(district, district.streets.intersections[0]!);
    return [journal.checkContact(), district.nodes.get('n1')?.mode !== 'unknown', Boolean(lamps)];
  };
  const request = async () => {
    watcher.node.survey(100, WATCH_SURVEY);
    await cluster.advance(500);
  };
  await request();
  expect(read()).toEqual([true, true, true]);
  await cluster.advance(REPORT_LIFETIME_MS);
  expect(read()).toEqual([false, false, false]);
  await request();
  expect(read()).toEqual([true, true, true]);
});

test('contact is lost soon after the last node has gone', async () => {
  const { cluster, opened, journal } = await startObservedDistrict();
  expect(journal.checkContact()).toBe(true);
  for (const { node } of opened) {
    node.kill();
    cluster.network.crash(node.id);
  }
  await cluster.advance(15_000);
  expect(journal.checkContact()).toBe(false);
});

/**
 * The journal of an observer shows which nodes are present, which one leads, and what is agreed on.
 */
import { Compile } from 'typebox/compile';
import { expect, test } from 'vitest';
import { alarmRows, alarmText } from '../../../protocol/alarm-rows.ts';
import { type JournalLine, journalSchema } from '../../../protocol/journal/journal.ts';
import { ObservedJournal } from '../../../runtime/operator/observed-journal.ts';
import { town } from '../../../simulation/district/town.ts';
import { leaderOf, roleOf } from '../../../visualizer/model/district-view.ts';
import { History } from '../../../visualizer/model/history.ts';
import { Town } from '../../actors/town.ts';

const schema = Compile(journalSchema);

/**
 * Three nodes, the leader of which is killed at the end, and an observer that cannot read their
 * journals.
 */
const watched = async () => {
  const place = new Town(3);
  const lines: JournalLine[] = [];
  const opened = [];
  for (const id of ['n1', 'n2', 'n3']) opened.push(await place.open(id));
  const watcher = await place.open('watcher', { isObserver: true });
  const journal = new ObservedJournal({
    by: 'watch',
    beatMs: 320,
    now: () => place.clock.now(),
    wall: () => Math.floor(place.clock.now()),
    write: (line) => lines.push(line),
  });
  watcher.node.watch((event) => journal.record(event));
  await place.walk(12_000);
  watcher.node.survey(60_000);
  await place.walk(12_000);
  journal.writeSuspicions();
  return { place, opened, lines, journal, watcher };
};

const historyOf = (lines: readonly JournalLine[]) => {
  const { name, intersections, links } = town(3);
  const history = new History({ name, streets: { intersections, links } });
  history.append(lines);
  return history;
};

test('the journal contains the role, term, commit, incarnation, φ and stage of every node', async () => {
  const { lines } = await watched();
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

test('a state that has not changed is not written again', async () => {
  const { lines, journal } = await watched();
  const count = lines.length;
  journal.writeSuspicions();
  expect(lines.length).toBe(count);
});

test('a node that is gone is reported as gone, and another leads', async () => {
  const { place, opened, lines } = await watched();
  const former = leaderOf(historyOf(lines).at(Number.POSITIVE_INFINITY))?.node ?? '';
  opened.find(({ node }) => node.id === former)?.node.kill();
  place.network.crash(former);
  await place.walk(8_000);
  const picture = historyOf(lines).at(Number.POSITIVE_INFINITY);
  expect(roleOf(picture.nodes.get(former)!)).toBe('down');
  expect(leaderOf(picture)).toBeDefined();
  expect(leaderOf(picture)?.node).not.toBe(former);
});

test('a late message does not bring back a node that is gone', async () => {
  const { place, lines, journal } = await watched();
  const at = place.clock.now();
  journal.record({
    type: 'membership.left',
    peer: 'n2',
    how: 'goodbye',
    reason: 'it said goodbye',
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
  expect(roleOf(picture.nodes.get('n2')!)).toBe('down');
});

test('what is wrong at a node is shown until the node says that it is over', async () => {
  const { place, opened, lines, watcher } = await watched();
  const [first] = opened;
  const ask = async () => {
    watcher.node.survey(60_000, { alarms: true });
    await place.walk(1_000);
  };
  const shown = () =>
    alarmRows(historyOf(lines).at(Number.POSITIVE_INFINITY).alarms).map(alarmText);
  first?.node.alarms.raise('storeFailed', 'the disk is full');
  await ask();
  await ask();
  expect(shown()).toEqual(['n1 cannot use its store']);
  first?.node.alarms.end('storeFailed');
  await ask();
  expect(shown()).toEqual([]);
  const told = lines.filter(({ kind }) => kind === 'alarm');
  expect(told).toMatchObject([{ standing: 'raised' }, { standing: 'ended' }]);
});

/** Tests how individual journal lines update the web UI's model of a district. */
import { expect, test } from 'vitest';
import type { Fact } from '../../../protocol/district/events/event.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import { mergeAlarms } from '../../../protocol/district/status/alarm-rows.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { applyLine } from '../../../visualizer/model/apply-line.ts';
import {
  createEmptyView,
  type DistrictView,
  leaderOf,
  listActiveOrders,
  NOTES_MAX,
  roleOf,
} from '../../../visualizer/model/district-view.ts';
import { resolveLamps } from '../../../visualizer/model/inferred-lamps.ts';
import { isCut } from '../../../visualizer/model/network-view.ts';
import { labelRole } from '../../../visualizer/model/role-labels.ts';
import { simulateJournal } from '../simulated-journal.ts';

const blank = (): DistrictView => {
  const { name, intersections, links } = createDistrict(3);
  return createEmptyView(name, { intersections, links });
};
const fact = (node: string, event: Fact, t = 1_000): JournalLine => ({
  t,
  node,
  kind: 'fact',
  event,
});
const after = (...lines: JournalLine[]): DistrictView => {
  const district = blank();
  for (const line of lines) applyLine(district, line);
  return district;
};
const started = (node: string, t = 500): JournalLine => ({
  t,
  node,
  kind: 'process',
  standing: 'started',
  pid: 42,
});

test('the journal of a simulation results in one leader that all nodes follow, and in full membership views', async () => {
  const { city, opening, lines } = await simulateJournal(3, 8_000);
  const district = createEmptyView(opening.name, opening.streets);
  for (const line of lines) applyLine(district, line);
  expect([...district.nodes.values()].map(roleOf).sort()).toEqual(['backup', 'backup', 'leader']);
  const leader = leaderOf(district);
  for (const node of district.nodes.values()) {
    expect(node.view.size).toBe(2);
    expect(node.leader).toBe(leader?.node);
    expect(node.commit).toBe(district.log.at(-1)?.index);
    expect(node.incarnation).toBe(city.node(node.node).observed.incarnation);
    expect(node.sent.perSecond).toBeGreaterThan(100);
    expect(node.boundMs).toBeDefined();
  }
  expect(district.log.map(({ index }) => index)).toEqual(district.log.map((_, k) => k + 1));
  expect(district.voters).toHaveLength(3);
  expect(district.intersections.get('x1')?.lamps).toBeDefined();
});

test('if two nodes claim leadership, the node with the higher term is the leader', () => {
  const district = after(
    fact('n1', { type: 'election.elected', leader: 'n1', term: 2 }),
    started('n1'),
    fact('n1', { type: 'election.elected', leader: 'n1', term: 2 }),
    started('n2'),
    fact('n2', { type: 'election.elected', leader: 'n2', term: 3 }),
  );
  expect(leaderOf(district)?.node).toBe('n2');
  expect(roleOf(district.nodes.get('n1')!)).toBe('leader');
});

test('a follower’s line identifies the leader before the leader’s own line does, unless that leader has stepped down', () => {
  const candidate: JournalLine = {
    t: 1_000,
    node: 'n1',
    kind: 'state',
    machine: 'election',
    value: { candidate: 'asking' },
  };
  const advanced = fact('n1', { type: 'election.advanced', term: 3 });
  const elected = fact('n2', { type: 'election.elected', leader: 'n1', term: 3 });
  expect(leaderOf(after(candidate, advanced, elected))?.node).toBe('n1');
  expect(leaderOf(after(started('n1'), elected, advanced))?.node).toBe('n1');

  const resigned = { ...candidate, value: { follower: 'leaderless' } };
  const lost = fact('n1', {
    type: 'election.lost',
    term: 3,
    reason: 'lost contact with a majority',
  });
  expect(leaderOf(after(candidate, advanced, resigned, lost, elected))).toBeUndefined();
});

test('a node’s state is cleared when its process exits, and stays empty when it restarts', () => {
  const led = fact('n1', { type: 'election.elected', leader: 'n1', term: 2 });
  const ended: JournalLine = { t: 2_000, node: 'n1', kind: 'process', standing: 'ended' };
  const down = after(started('n1'), led, ended);
  expect(roleOf(down.nodes.get('n1')!)).toBe('down');
  expect(down.nodes.get('n1')).toMatchObject({ term: 0, leader: undefined, pid: undefined });
  const restarted = after(started('n1'), led, ended, started('n1', 3_000));
  expect(roleOf(restarted.nodes.get('n1')!)).toBe('leaderless');
});

test('a stopped process is shown as suspended until it writes to its journal', () => {
  const stopped: JournalLine = { t: 2_000, node: 'n1', kind: 'process', standing: 'stopped' };
  const sent: JournalLine = {
    t: 3_000,
    node: 'n1',
    kind: 'said',
    type: 'detector.beat',
    peer: 'all',
    id: '1.1',
    bytes: 100,
  };
  expect(after(started('n1'), stopped).nodes.get('n1')?.standing).toBe('stalled');
  expect(after(started('n1'), stopped, sent).nodes.get('n1')?.standing).toBe('up');
});

test('a suspicion is shown with its φ until it is cleared or the peer has left', () => {
  const joined = fact('n1', {
    type: 'membership.joined',
    peer: 'n2',
    peerIncarnation: 7,
    store: 's',
    host: 'h',
    port: 1,
  });
  const reason = 'silent';
  const suspected = fact('n1', { type: 'detector.suspected', peer: 'n2', reason, phi: 9.2 });
  const seen = (...more: JournalLine[]) =>
    after(joined, suspected, ...more)
      .nodes.get('n1')
      ?.view.get('n2');
  expect(seen()?.suspected).toEqual({ phi: 9.2, reason });
  expect(seen(fact('n1', { type: 'detector.cleared', peer: 'n2' }))?.suspected).toBeUndefined();
  const left = fact('n1', { type: 'membership.left', peer: 'n2', how: 'failed', reason });
  expect(seen(left)).toBeUndefined();
});

test('an observer’s report about a node substitutes for the node’s own journal', () => {
  const seen: JournalLine = {
    t: 1_000,
    node: 'n1',
    kind: 'seen',
    by: 'watch',
    standing: 'there',
    term: 4,
    leader: 'n1',
    commit: 9,
    phi: 0.4,
  };
  const district = after(seen);
  expect(leaderOf(district)).toMatchObject({ node: 'n1', term: 4, commit: 9, phi: 0.4 });
  const gone = after(seen, { t: 2_000, node: 'n1', kind: 'seen', by: 'watch', standing: 'gone' });
  expect(roleOf(gone.nodes.get('n1')!)).toBe('down');
});

test('an intersection that is admitted later appears with its links', () => {
  const [first, second] = createDistrict(2).intersections;
  const district = createEmptyView('town', { intersections: [first!], links: [] });
  applyLine(
    district,
    fact('n1', {
      type: 'replica.committed',
      index: 5,
      term: 1,
      command: {
        kind: 'district.admit',
        node: 'n2',
        store: 's',
        intersection: second!,
        links: [{ from: 'x1', to: 'x2', lengthM: 300, speedMps: 14 }],
      },
    }),
  );
  expect(district.streets.intersections.map(({ id }) => id)).toEqual(['x1', 'x2']);
  expect(district.streets.links).toHaveLength(1);
  expect(district.nodes.get('n2')?.intersection).toBe('x2');
});

test('identical reports from several nodes are merged into one note with a count', () => {
  const event: Fact = { type: 'election.elected', leader: 'n1', term: 2 };
  const district = after(fact('n1', event), fact('n2', event, 1_020), fact('n3', event, 1_030));
  expect(district.notes).toEqual([
    { t: 1_000, kind: 'election', text: 'n1 elected leader in term 2', by: 3 },
  ]);
});

test('what an observer or a node finds on arrival is not dated as an event', () => {
  const formed: Fact = { type: 'genesis.formed', group: 'g' };
  const { notes } = after(
    fact('watch', formed),
    fact('watch', { type: 'election.elected', leader: 'n1', term: 1 }),
    fact('watch', { type: 'election.elected', leader: 'n2', term: 2 }, 20_000),
    fact('n1', formed, 40_000),
    fact('n1', { type: 'election.elected', leader: 'n2', term: 2 }, 40_000),
    fact('n3', { ...formed, group: 'h', voters: [{ node: 'n3', store: 's' }] }, 60_000),
  );
  expect(notes.map(({ t, kind, text }) => [t, kind, text])).toEqual([
    [1_000, 'view', 'n1 is the leader of term 1'],
    [20_000, 'election', 'n2 elected leader in term 2'],
    [60_000, 'election', 'cluster h formed'],
  ]);
});

test.each([
  ['n1', 'prospective', 'pre-candidate'],
  ['n1', { candidate: 'asking' }, 'candidate'],
  ['n1', { follower: 'leaderless' }, 'follower'],
  ['n1', 'leader', 'outdated leader'],
  ['n2', 'leader', 'leader'],
  ['n3', { follower: 'following' }, 'learner'],
])('%s in the state %j is labelled %s', (node, value, label) => {
  const voters = ['n1', 'n2'].map((id) => ({ node: id, store: id }));
  const district = after(
    started('n2'),
    fact('n2', { type: 'replica.configured', voters, index: 1 }),
    fact('n2', { type: 'election.elected', leader: 'n2', term: 2 }),
    { t: 1_000, node, kind: 'state', machine: 'election', value },
  );
  expect(labelRole(district, district.nodes.get(node)!)).toBe(label);
});

test('the oldest notes are dropped when the limit is exceeded', () => {
  const district = blank();
  for (let k = 0; k < 2 * NOTES_MAX; k += 1) {
    applyLine(district, { t: k, node: 'n1', kind: 'error', message: `error ${k}` });
  }
  expect(district.notes).toHaveLength(NOTES_MAX);
  expect(district.notes.at(-1)?.text).toContain(`error ${2 * NOTES_MAX - 1}`);
});

test('a cut disconnects two nodes in both directions, and a partition disconnects nodes on different sides', () => {
  const { network } = after({ t: 1, node: 'city', kind: 'error', message: 'cut n1 → n2' });
  expect(isCut(network, 'n2', 'n1')).toBe(true);
  expect(isCut(network, 'n1', 'n3')).toBe(false);
  const partitioned = after({
    t: 1,
    node: 'city',
    kind: 'error',
    message: 'partition n1+n2',
  }).network;
  expect(isCut(partitioned, 'n1', 'n2')).toBe(false);
  expect(isCut(partitioned, 'n2', 'n3')).toBe(true);
});

test('a line from a node outside the district does not add a node', () => {
  const district = after(fact('stranger', { type: 'election.elected', leader: 'n1', term: 2 }));
  expect([...district.nodes.keys()]).toEqual(['n1', 'n2', 'n3']);
});

test('without a lamp driver’s journal, lamps are inferred from the stage of the node', () => {
  const district = after({
    t: 1_000,
    node: 'n1',
    kind: 'seen',
    by: 'watch',
    standing: 'there',
    stage: 'ns',
    mode: 'coordinated',
  });
  const [first, second] = district.streets.intersections;
  expect(resolveLamps(district, first!)).toEqual({
    lamps: { NS: 'green', EW: 'red', walk: 'green' },
    isInferred: true,
  });
  expect(resolveLamps(district, second!)).toEqual({ lamps: undefined, isInferred: false });
  // During a flash override, the stage that was previously green is not shown as green.
  const flashing = after({
    t: 1_000,
    node: 'n1',
    kind: 'seen',
    by: 'watch',
    standing: 'there',
    stage: 'ns',
    mode: 'flash',
  });
  expect(resolveLamps(flashing, first!)).toEqual({
    lamps: { NS: 'flashingRed', EW: 'flashingRed', walk: 'flashingRed' },
    isInferred: true,
  });
  applyLine(district, {
    t: 2_000,
    node: 'n1',
    kind: 'lamps',
    intersection: 'x1',
    lamps: { NS: 'amber' },
  });
  expect(resolveLamps(district, first!)).toEqual({ lamps: { NS: 'amber' }, isInferred: false });
});

test('the last transition of a machine is retained until the process restarts', () => {
  const state = (value: string, t: number): JournalLine => ({
    ...({ t, node: 'n1', kind: 'state', machine: 'election', value } as const),
  });
  const stepOf = ({ nodes }: DistrictView) => nodes.get('n1')?.steps['election'];
  const district = after(state('follower', 1_000));
  expect(stepOf(district)).toBeUndefined();
  applyLine(district, state('leader', 2_000));
  expect(stepOf(district)).toEqual({ atMs: 2_000, from: 'follower' });
  applyLine(district, started('n1', 3_000));
  expect(stepOf(district)).toBeUndefined();
});

test('an alarm stays active until it clears or the process that raised it exits', () => {
  const raised = (node: string, about: string): JournalLine => ({
    t: 1_000,
    node,
    kind: 'alarm',
    standing: 'raised',
    alarm: 'nodeLost',
    about,
  });
  const lines = [raised('n1', 'n9'), raised('n2', 'n9'), raised('n1', 'n8')];
  const ended = { ...raised('n1', 'n8'), standing: 'ended' } as JournalLine;
  const killed: JournalLine = { t: 2_000, node: 'n2', kind: 'process', standing: 'ended' };
  const { alarms } = after(...lines, ended, killed);
  expect(alarms).toEqual([{ node: 'n1', alarm: 'nodeLost', about: 'n9', sinceMs: 1_000 }]);
});

test('in a simulation, the remaining nodes raise an alarm when a node is killed', async () => {
  const { city, opening, lines } = await simulateJournal(3, 8_000);
  city.kill('n2');
  await city.run(16_000);
  const district = createEmptyView(opening.name, opening.streets);
  for (const line of lines) applyLine(district, line);
  expect(mergeAlarms(district.alarms)).toMatchObject([
    { alarm: 'nodeLost', about: 'n2', nodes: ['n1', 'n3'] },
  ]);
});

test('an override stays active until it expires or is ended, and older entries and snapshots do not change it', () => {
  const orderEntry = (index: number, order: Partial<Order>) =>
    fact('n1', {
      type: 'replica.committed',
      index,
      term: 1,
      command: { kind: 'order.give', intersection: 'x1', order: 'flash', ...order },
    });
  const sensor = { order: 'sensor', of: 'e1', on: true, untilMs: 5_000 } as const;
  const district = after(
    orderEntry(1, {}),
    orderEntry(2, sensor),
    orderEntry(1, { order: 'dark' }),
  );
  const activeOrders = () => listActiveOrders(district).map(({ order }) => order);
  expect(activeOrders()).toEqual(['flash', 'sensor']);
  const state = { voters: [], members: [] };
  applyLine(district, fact('n2', { type: 'replica.restored', index: 1, term: 1, state }, 5_000));
  expect(activeOrders()).toEqual(['flash']);
  const command = { kind: 'order.end', intersection: 'x1' } as const;
  applyLine(district, fact('n1', { type: 'replica.committed', index: 3, term: 1, command }));
  expect(activeOrders()).toEqual([]);
  expect(district.notes.map(({ text }) => text)).toContain('x1: override set: sensor e1 occupied');
});

test('an observer that follows a new cluster shows its orders and members, not those of the old one', () => {
  const formed = (group: string) => fact('watch', { type: 'genesis.formed', group });
  const commit = (index: number, command: Command) =>
    fact('watch', { type: 'replica.committed', index, term: 1, command });
  const state = { voters: [], members: [{ node: 'n1', store: 's1', links: [] }] };
  const district = after(
    formed('old'),
    commit(30, { kind: 'order.give', intersection: 'a1', order: 'dark' }),
    commit(31, {
      kind: 'district.dismiss',
      node: 'n1',
      retire: { nodes: ['n1'], intersections: [] },
    }),
    formed('new'),
    fact('watch', { type: 'replica.restored', index: 3, term: 1, state }),
    commit(4, { kind: 'order.give', intersection: 'a2', order: 'flash' }),
  );
  expect(district.orders).toMatchObject([{ intersection: 'a2', order: 'flash' }]);
  expect(district.nodes.get('n1')?.isRetired).toBe(false);
});

/** Tests the suspicion level φ shown in the node table. */
import { expect, test } from 'vitest';
import { leaderOf } from '../../visualizer/model/district-view.ts';
import { History } from '../../visualizer/model/history.ts';
import { createSnapshot, restoreView } from '../../visualizer/model/snapshot.ts';
import { computeSuspicionLevels } from '../../visualizer/views/cluster/suspicion-level.ts';
import { findPeerReason, withPeerStates } from '../../visualizer/views/statecharts/peer-states.ts';
import { listPeerSuspicions } from '../../visualizer/views/statecharts/peer-suspicion.ts';
import { simulateJournal } from './simulated-journal.ts';

test('φ is low for a node that sends heartbeats, and rises above the threshold after it is killed', async () => {
  const { opening, lines } = await simulateJournal(4, 12_000, (city) => {
    city.at(10_000, () => city.kill('n4', { silent: true }));
  });
  const history = new History({ ...opening, lines });
  const at = (t: number) => computeSuspicionLevels({ t, district: history.at(t), history });
  expect(leaderOf(history.at(9_000))?.node).not.toBe('n4');
  const before = at(9_900);
  expect(before.size).toBe(3);
  for (const phi of before.values()) expect(phi).toBeLessThan(3);
  expect(at(11_400).get('n4')).toBeGreaterThan(8);
  expect(at(11_400).get(leaderOf(history.at(9_000))?.node ?? '')).toBeUndefined();
});

test("the detector's view keeps a failed peer until it returns", async () => {
  const { opening, lines } = await simulateJournal(3, 18_000, (city) => {
    city.at(6_000, () => city.kill('n3', { silent: true }));
    city.at(13_000, () => city.start(['n3']));
  });
  const history = new History({ ...opening, lines });
  const at = (t: number) =>
    listPeerSuspicions('n1', { t, district: history.at(t), history }).map(
      ({ peer, verdict }) => `${peer} ${verdict}`,
    );
  expect(at(5_900)).toEqual(['n2 trusted', 'n3 trusted']);
  expect(at(12_900)).toEqual(['n2 trusted', 'n3 unreachable']);
  expect(withPeerStates(history.at(12_900)).nodes.get('n1')?.machines).toMatchObject({
    'peer:n2': { monitored: { status: 'trusted' } },
    'peer:n3': 'failed',
  });
  const readReason = (t: number) =>
    findPeerReason(history.at(t).nodes.get('n1') ?? expect.unreachable(), 'peer:n3');
  expect([5_900, 12_900, 17_900].map(readReason)).toEqual([
    undefined,
    expect.stringMatching(/^no heartbeat for/),
    undefined,
  ]);
  // A page receives the state as JSON.
  const state = history.at(12_900);
  expect(restoreView(JSON.parse(JSON.stringify(createSnapshot(state)))).nodes).toEqual(state.nodes);
  expect(at(17_900)).toEqual(['n2 trusted', 'n3 trusted']);
});

test('in a star, a follower has a φ only for its leader, and the leader for every follower', async () => {
  const { opening, lines } = await simulateJournal(3, 9_000, () => {}, { seedPeers: true });
  const history = new History({ ...opening, lines });
  const position = { t: 8_900, district: history.at(8_900), history };
  const leader = leaderOf(position.district)?.node ?? '';
  const [follower = '', other = ''] = ['n1', 'n2', 'n3'].filter((node) => node !== leader);
  const listRated = (node: string) =>
    listPeerSuspicions(node, position).flatMap(({ peer, phi }) => (phi === undefined ? [] : peer));
  expect([listRated(follower), listRated(leader)]).toEqual([[leader], [follower, other]]);
  expect(withPeerStates(position.district).nodes.get(follower)?.machines).toMatchObject({
    [`peer:${leader}`]: { monitored: { status: 'trusted' } },
    [`peer:${other}`]: 'unmonitored',
  });
});

/**
 * Tests how network faults injected from the web UI are sent to the node processes of a live
 * district.
 */
import type { ChildProcess } from 'node:child_process';
import { expect, test } from 'vitest';
import { FaultController } from '../../../cli/up/fault-controller.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { InjectedFaults } from '../../../runtime/fault-injection.ts';

const nodes = ['n1', 'n2', 'n3'];

/**
 * Creates a fault controller with three fake processes that record the last message they received.
 */
const district = () => {
  const sent = new Map<string, InjectedFaults>();
  const notes: string[] = [];
  const child = (node: string) =>
    ({
      connected: true,
      send: (faults: InjectedFaults) => sent.set(node, faults),
    }) as unknown as ChildProcess;
  const network = new FaultController({
    nodes,
    running: child,
    onJournalLine: (line) => line.kind === 'error' && notes.push(line.message),
  });
  for (const [k, node] of nodes.entries()) {
    network.onNodeStarted(node);
    network.handleJournalLine(opened(node, 6000 + k));
  }
  const cutFrom = (node: string) =>
    sent.get(node)?.peers.flatMap((peer) => (peer.isCut ? [peer.node] : []));
  return { network, sent, notes, cutFrom };
};

const opened = (node: string, port: number): JournalLine => ({
  t: 1,
  node,
  kind: 'fact',
  event: { type: 'wire.opened', host: '127.0.0.1', port },
});

test('both ends of a link are notified, with the peer’s address, when the link is cut and when it is restored', () => {
  const { network, sent, notes, cutFrom } = district();
  network.act({ kind: 'cut', from: 'n1', to: 'n2' });
  const peer = { isCut: true, slowMs: 0 };
  expect(sent.get('n1')?.peers).toEqual([
    { ...peer, node: 'n2', address: { host: '127.0.0.1', port: 6001 } },
  ]);
  expect(nodes.map(cutFrom)).toEqual([['n2'], ['n1'], []]);
  network.act({ kind: 'mend', from: 'n2', to: 'n1' });
  expect(nodes.map(cutFrom)).toEqual([[], [], []]);
  expect(notes.slice(0, 2)).toEqual(['cut n1 → n2', 'cut n2 → n1']);
});

test('a partition isolates each side from all other nodes, including unlisted ones, until it is healed', () => {
  const { network, cutFrom } = district();
  network.act({ kind: 'partition', sides: [['n2']] });
  expect(nodes.map(cutFrom)).toEqual([['n2'], ['n1', 'n3'], ['n2']]);
  network.act({ kind: 'slow', from: 'n1', to: 'n3', byMs: 300 });
  network.act({ kind: 'heal' });
  expect(nodes.map(cutFrom)).toEqual([[], [], []]);
});

test('a restarted node receives the current faults, and its peers receive its new address', () => {
  const { network, sent } = district();
  network.act({ kind: 'cut', from: 'n1', to: 'n2' });
  network.act({ kind: 'drift', node: 'n2', ppm: 2000 });
  sent.clear();
  network.onNodeStarted('n2');
  expect(sent.get('n2')).toMatchObject({ driftPpm: 2000, peers: [{ node: 'n1', isCut: true }] });
  network.handleJournalLine(opened('n2', 6009));
  expect(sent.get('n1')?.peers).toMatchObject([{ node: 'n2', address: { port: 6009 } }]);
});

test.each([
  [{ kind: 'cut', from: 'n1', to: 'n9' }, 'node n9 is not managed by this process'],
  [{ kind: 'slow', from: 'n1', to: 'n1', byMs: 5 }, 'a link requires two different nodes'],
  [
    { kind: 'partition', sides: [['n1'], ['n1', 'n2']] },
    'a node cannot be on more than one side of a partition',
  ],
  [{ kind: 'drift', node: 'lamps', ppm: 5 }, 'node lamps is not managed by this process'],
] as const)('%j is rejected, and no node is notified', (action, why) => {
  const { network, sent, notes } = district();
  sent.clear();
  expect(() => network.act(action as never)).toThrow(why);
  expect([sent.size, notes]).toEqual([0, []]);
});

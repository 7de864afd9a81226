/** The bus spares machines only such events as would leave them where they end anyway. */
import { expect, test } from 'vitest';
import { type AnyMachineSnapshot, type AnyStateMachine, transition } from 'xstate';
import { SHARERS, sparedAt } from '../../../actors/bus/needless-events.ts';
import type { GreenwaveNode } from '../../../actors/node.ts';
import type { Replica } from '../../../machines/consensus/replica-state.ts';
import { concerns } from '../../../machines/node.ts';
import type { BusEvent } from '../../../protocol/cluster/event.ts';
import { Town } from '../town.ts';

type Concern = keyof typeof concerns;

/** Where a machine of a node would be after more events, and what it would ask for. */
const outcomeOf = (node: GreenwaveNode, concern: string, events: readonly { type: string }[]) => {
  const machine: AnyStateMachine = concerns[concern as Concern];
  let snapshot = node.stateOf(concern as Concern) as AnyMachineSnapshot;
  const asked = events.flatMap((event) => {
    const [next, actions] = transition(machine, snapshot, event);
    snapshot = next;
    return actions;
  });
  return { value: snapshot.value, context: snapshot.context, asked };
};

const openAll = async (town: Town, count: number) => {
  const nodes: GreenwaveNode[] = [];
  for (let k = 1; k <= count; k += 1) nodes.push((await town.open(`n${k}`)).node);
  return nodes;
};

const replicaOf = (node: GreenwaveNode) => node.stateOf('replica')?.context as Replica;

test('a heartbeat that is kept from a machine would not change it, under two leaders', async () => {
  const town = new Town(4);
  const nodes = await openAll(town, 4);
  const terms = new Set<number>();
  const wrong: string[] = [];
  for (const node of nodes) {
    const spared = sparedAt(node.id);
    node.watch((emitted) => {
      const event = emitted as BusEvent;
      for (const concern of spared(event) ?? []) {
        if ('term' in event) terms.add(event.term);
        const [heard, unheard] = [[event], []].map((all) => outcomeOf(node, concern, all));
        if (JSON.stringify(heard) !== JSON.stringify(unheard)) wrong.push(`${node.id} ${concern}`);
      }
    });
  }
  await town.walk(5000);
  nodes.find((node) => replicaOf(node).leader === node.id)?.kill();
  await town.walk(5000);
  expect(terms.size).toBeGreaterThan(1);
  expect(wrong).toEqual([]);
});

test.each(SHARERS)('%s would do nothing at an intersection that is not shared', async (concern) => {
  const town = new Town(3);
  const nodes = await openAll(town, 3);
  const { events }: AnyStateMachine = concerns[concern as Concern];
  const types = new Set<string>();
  const wrong = new Set<string>();
  for (const node of nodes) {
    node.watch((event) => {
      if (!events.includes(event.type)) return;
      types.add(event.type);
      const [heard, unheard] = [[event], []].map((all) => outcomeOf(node, concern, all));
      if (JSON.stringify(heard) !== JSON.stringify(unheard)) wrong.add(event.type);
    });
  }
  await town.walk(8000);
  expect(types.size).toBeGreaterThan(2);
  expect([...wrong]).toEqual([]);
});

const committed = (kind: string, index = 1) => ({
  type: 'replica.committed',
  command: { kind },
  index,
  at: 0,
});

test.each(['plan.adopt', 'right.grant', 'right.release'])(
  'machines that hear only the last %s of a batch end as if they had heard all',
  async (kind) => {
    const town = new Town(2);
    const nodes = await openAll(town, 2);
    await town.walk(5000);
    for (const node of nodes) {
      const { commit, term, state } = replicaOf(node);
      const entry = (k: number) => ({
        ...committed(kind, commit + k),
        term,
        state: { ...state, plan: { ...state.plan, id: `p${k}` } },
      });
      const spared = sparedAt(node.id)(entry(1), entry(2)) ?? [];
      expect(spared).toContain('lease');
      for (const concern of spared) {
        const all = outcomeOf(node, concern, [entry(1), entry(2)]);
        expect(outcomeOf(node, concern, [entry(2)])).toEqual(all);
      }
    }
  },
);

test.each([
  ['the last entry of a batch', committed('plan.adopt'), undefined],
  ['an entry before another event', committed('plan.adopt'), { type: 'lease.ask', at: 0 }],
  ['an entry before a change of the cluster', committed('plan.adopt'), committed('voters.change')],
  ['a change of the contract', committed('contract.prepare'), committed('plan.adopt')],
  ['a dismissal', committed('district.dismiss'), committed('plan.adopt')],
])('all machines hear %s', (_, event, next) => {
  expect(sparedAt('a')(event, next)).toBeUndefined();
});

test.each([
  ['the leader', 'b', { from: 'b', leader: 'b' }],
  ['a leader that resigns', 'b', { from: 'b' }],
  ['a leader that follows another', 'b', { from: 'b', leader: 'c' }],
  ['a new leader', 'b', { from: 'c', leader: 'c' }],
  ['a backup of this node', 'a', { from: 'b', leader: 'a' }],
])('all machines hear the heartbeat of %s', (_, leader, beat) => {
  const spared = sparedAt('a');
  const elected = { type: 'election.elected', leader, at: 0 };
  spared(elected);
  expect(spared({ type: 'detector.beat', at: 1, ...beat })).toBeUndefined();
});

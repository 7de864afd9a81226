/**
 * Tests that every simulation invariant detects a deliberate violation and accepts correct
 * behaviour.
 */
import { expect, test } from 'vitest';
import { initialState } from '../../../machines/district/replicated-state/apply-command.ts';
import type { Replica } from '../../../machines/district/state-machine.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import type { Command, Entry, State } from '../../../protocol/district/log/log-commands.ts';
import type { ObservedNode } from '../../../simulation/checks/cluster-record.ts';
import { Invariants, invariants } from '../../../simulation/checks/invariants.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { findConvergenceProblem, progressOf } from '../../../simulation/scenarios/convergence.ts';
import { proposePlans } from '../../../simulation/scenarios/workload.ts';

const open = (leader: string): Command => ({ kind: 'term.open', leader });
const entry = (term: number, leader = 'n1'): Entry => ({ term, command: open(leader) });

const replicaWith = (entries: readonly Entry[], more: Partial<Replica> = {}): Replica => ({
  id: 'n1',
  store: 's1',
  timing: lan(),
  term: entries.at(-1)?.term ?? 0,
  leader: null,
  base: { index: 0, term: 0, state: initialState([]) },
  log: { offset: 0, offsetTerm: 0, entries },
  state: initialState([]),
  commit: 0,
  matched: entries.length,
  durable: entries.length,
  sent: entries.length,
  ticket: 0,
  writes: [],
  followers: {},
  asked: [],
  nackedAt: 0,
  serving: null,
  fetched: { index: 0, text: '' },
  ...more,
});

interface StubState {
  readonly replica?: Replica;
  readonly vote?: { term: number; votedFor: string };
  readonly lastIndex?: number;
  readonly incarnation?: number;
  readonly leader?: string | null;
}

/** Creates a stub node with the given state. */
const node = (
  id: string,
  { replica, vote, lastIndex = 0, incarnation = 1, leader = null }: StubState = {},
): ObservedNode => ({
  id,
  store: `store of ${id}`,
  incarnation,
  disk: { read: (key) => (key === 'vote' ? vote : undefined), lastIndex: () => lastIndex },
  replica: () => replica,
  leader: () => leader,
  now: () => 0,
});

/** Returns the invariants that are violated when nodes of one cluster emit these events. */
const findViolations = (emitted: readonly (readonly [ObservedNode, Emitted])[]) => {
  const watched = new Invariants(createDistrict(2).intersections, () => 1_000);
  for (const [who] of emitted) watched.heard(who, { type: 'genesis.formed', group: 'g' });
  for (const [who, event] of emitted) watched.heard(who, event);
  return watched.violations.map(({ invariant }) => invariant);
};

const elected = (leader: string, term: number): Emitted => ({
  type: 'election.elected',
  leader,
  term,
});
const voteFor = (to: string, term: number): Emitted => ({
  type: 'wire.send',
  to,
  message: { type: 'election.vote', term, store: 's', granted: true, lastTerm: 0, lastIndex: 0 },
});
const committed = (index: number, term: number, leader = 'n1'): Emitted => ({
  type: 'replica.committed',
  index,
  term,
  command: open(leader),
});
const appended: Emitted = { type: 'replica.appended', index: 0, term: 0, matched: 0, commit: 0 };

test('one leader a term: detects two leaders in the same term', () => {
  expect(
    findViolations([
      [node('n1'), elected('n1', 3)],
      [node('n2'), elected('n2', 4)],
    ]),
  ).toEqual([]);
  expect(
    findViolations([
      [node('n1'), elected('n1', 3)],
      [node('n2'), elected('n2', 3)],
    ]),
  ).toEqual(['one leader a term']);
});

test('one leader a term: detects a node that leads the same term again after a restart', () => {
  const [one, other] = [node('n1'), node('n1', { incarnation: 2 })];
  expect(
    findViolations([
      [one, elected('n1', 3)],
      [other, elected('n1', 3)],
    ]),
  ).toEqual(['one leader a term']);
});

test('one vote a term: detects a second vote', () => {
  const voter = (votedFor: string) => node('n1', { vote: { term: 3, votedFor } });
  expect(
    findViolations([
      [voter('n2'), voteFor('n2', 3)],
      [voter('n2'), voteFor('n2', 3)],
    ]),
  ).toEqual([]);
  expect(
    findViolations([
      [voter('n2'), voteFor('n2', 3)],
      [voter('n3'), voteFor('n3', 3)],
    ]),
  ).toEqual(['one vote a term']);
});

test('one vote a term: detects a vote that is not persisted', () => {
  expect(findViolations([[node('n1'), voteFor('n2', 3)]])).toEqual(['one vote a term']);
  const older = node('n1', { vote: { term: 2, votedFor: 'n2' } });
  expect(findViolations([[older, voteFor('n2', 3)]])).toEqual(['one vote a term']);
});

test('acknowledged is durable: detects an acknowledgement beyond the persisted log', () => {
  const ack = (index: number): Emitted => ({
    type: 'wire.send',
    to: 'n2',
    message: { type: 'replica.ack', term: 1, store: 's', index },
  });
  expect(findViolations([[node('n1', { lastIndex: 5 }), ack(5)]])).toEqual([]);
  expect(findViolations([[node('n1', { lastIndex: 5 }), ack(6)]])).toEqual([
    'acknowledged is durable',
  ]);
});

test('committed is final: detects a different entry at a committed index', () => {
  expect(
    findViolations([
      [node('n1'), committed(4, 2)],
      [node('n2'), committed(4, 2)],
    ]),
  ).toEqual([]);
  expect(
    findViolations([
      [node('n1'), committed(4, 2)],
      [node('n2'), committed(4, 3)],
    ]),
  ).toEqual(['committed is final']);
  expect(
    findViolations([
      [node('n1'), committed(4, 2)],
      [node('n2'), committed(4, 2, 'n2')],
    ]),
  ).toEqual(['committed is final']);
});

test('leaders are complete: detects a leader that lacks a committed entry', () => {
  const whole = node('n2', { replica: replicaWith([entry(1), entry(1)]) });
  const lacking = node('n2', { replica: replicaWith([entry(1)]) });
  const other = node('n2', { replica: replicaWith([entry(1), entry(2)]) });
  const before = [[node('n1'), committed(2, 1)]] as const;
  expect(findViolations([...before, [whole, elected('n2', 3)]])).toEqual([]);
  expect(findViolations([...before, [lacking, elected('n2', 3)]])).toEqual([
    'leaders are complete',
  ]);
  expect(findViolations([...before, [other, elected('n2', 3)]])).toEqual(['leaders are complete']);
});

test('logs match: detects entries with the same index and term but different commands or predecessors', () => {
  const holds = (id: string, entries: readonly Entry[]) =>
    node(id, { replica: replicaWith(entries) });
  const same = [entry(1), entry(2)];
  expect(
    findViolations([
      [holds('n1', same), appended],
      [holds('n2', [...same]), appended],
    ]),
  ).toEqual([]);
  const command = [entry(1), entry(2, 'n9')];
  expect(
    findViolations([
      [holds('n1', same), appended],
      [holds('n2', command), appended],
    ]),
  ).toEqual(['logs match']);
  const before = [entry(2), entry(2)];
  expect(
    findViolations([
      [holds('n1', same), appended],
      [holds('n2', before), appended],
    ]),
  ).toEqual(['logs match']);
});

test('states agree: detects different states at the same commit index', () => {
  const holds = (id: string, state: State) =>
    node(id, { replica: replicaWith([], { state, commit: 7 }) });
  const voters = [{ node: 'n1', store: 's' }];
  const [one, other] = [initialState(voters), initialState([])];
  expect(
    findViolations([
      [holds('n1', one), appended],
      [holds('n2', initialState(voters)), appended],
    ]),
  ).toEqual([]);
  expect(
    findViolations([
      [holds('n1', one), appended],
      [holds('n2', other), appended],
    ]),
  ).toEqual(['states agree']);
});

test('a reported leader is the election’s leader: detects a leader that is dropped silently', () => {
  const [following, leaderless] = [node('n2', { leader: 'n1' }), node('n2')];
  const lost: Emitted = { type: 'election.lost', term: 1, reason: '' };
  const received = { type: 'election.advanced', term: 2, from: 'n3', counter: 1 } as const;
  const check = (...steps: (readonly [ObservedNode, Emitted])[]) =>
    findViolations([[following, elected('n1', 1)], [following, received], ...steps]);
  expect(check([leaderless, lost], [leaderless, received])).toEqual([]);
  expect(check([leaderless, received])).toEqual(['a reported leader is the election’s leader']);
});

test('leased reads never go back: detects a read that is older than an earlier read', () => {
  const read = (index: number): Emitted => ({
    type: 'lease.answered',
    owner: 'operator',
    ticket: 1,
    index,
    problems: [],
    transient: false,
  });
  const refused: Emitted = {
    type: 'lease.answered',
    owner: 'operator',
    ticket: 1,
    problems: ['n1 leads'],
    transient: true,
  };
  const [n1, n2] = [node('n1'), node('n2')];
  expect(
    findViolations([
      [n1, read(4)],
      [n2, refused],
      [n2, read(4)],
      [n1, read(5)],
    ]),
  ).toEqual([]);
  expect(
    findViolations([
      [n1, read(5)],
      [n2, read(4)],
    ]),
  ).toEqual(['leased reads never go back']);
});

test('lamps are safe: detects conflicting greens', () => {
  const watched = new Invariants(createDistrict(2).intersections, () => 1_000);
  const show = (t: number, NS: 'red' | 'green', EW: 'red' | 'green') =>
    watched.lamps({ t, intersection: 'x2', lamps: { NS, EW } }, 'n2');
  show(0, 'red', 'red');
  show(5_000, 'green', 'red');
  expect(watched.violations).toEqual([]);
  show(6_000, 'green', 'green');
  expect(watched.violations).toMatchObject([{ invariant: 'lamps are safe', node: 'n2', t: 1_000 }]);
});

test('lamps are safe: detects a red that exceeds a stated waiting limit', () => {
  let nowMs = 0;
  const limited = createDistrict(2).intersections.map((one) => ({ ...one, maxWaitS: 60 }));
  const watched = new Invariants(limited, () => nowMs);
  const stage: Emitted = { type: 'phases.changed', stage: 'ns', mode: 'actuated', greenS: 5 };
  watched.lamps({ t: 0, intersection: 'x2', lamps: { NS: 'green', EW: 'red' } }, 'n2');
  watched.heard(node('n2'), stage);
  nowMs = 62_000;
  watched.heard(node('n2'), stage);
  expect(watched.violations).toMatchObject([{ invariant: 'lamps are safe', node: 'n2' }]);
});

test('nodes do not fail: detects an exception in a node and stops the simulation', async () => {
  const city = createSimulation({ seed: 1, district: 1 });
  const { disk } = city.node('n1');
  const open = disk.open.bind(disk);
  disk.open = (...hands) => ({
    ...open(...hands),
    write: () => {
      throw new Error('no such disk');
    },
  });
  city.start();
  await city.run(10_000);
  expect(city.violations).toMatchObject([{ invariant: 'nodes do not fail', node: 'n1' }]);
  expect(city.violations[0]?.message).toContain('no such disk');
  expect(city.now()).toBeLessThan(10_000);
});

test('it settles: progress is measured in the surviving cluster, whatever index another cluster had reached', async () => {
  const city = createSimulation({ seed: 2, district: 3 });
  city.start();
  proposePlans(city, 1_000);
  await city.run(10_000);
  const [[group = '', index = 0] = []] = progressOf(city);
  expect(findConvergenceProblem(city, new Map([['1.3.gone', index + 1_000]]))).toBeUndefined();
  expect(findConvergenceProblem(city, new Map([[group, index + 1_000]]))).toContain(
    'has committed',
  );
});

test('a disk that loses confirmed writes violates an invariant in a running simulation', async () => {
  const city = createSimulation({ seed: 3, district: 3 });
  city.start();
  proposePlans(city, 500);
  await city.run(8_000);
  const keys = Array.from({ length: 100 }, (_, k) => `log/${String(k + 1).padStart(12, '0')}`);
  // Two of the three voters lose their log, so the committed entries are no longer on a majority.
  for (const id of ['n1', 'n2', 'n3']) city.kill(id);
  for (const id of ['n1', 'n2']) city.node(id).disk.lie(keys);
  for (const id of ['n1', 'n2']) city.restart(id);
  await city.run(30_000);
  const found = city.violations.map(({ invariant }) => invariant);
  expect(found).toHaveLength(1);
  expect(['leaders are complete', 'committed is final']).toContain(found[0]);
});

test('every invariant has a description', () => {
  for (const demand of Object.values(invariants)) expect(demand.length).toBeGreaterThan(10);
});

/** Tests the events that members send each other, and the step-down on request, in virtual time. */
import { expect, test } from 'vitest';
import { type AnyEventObject, createActor, sendTo, setup } from 'xstate';
import { realClock } from '../../../actors/bus/clock.ts';
import { clusterMember } from '../../../library/cluster.ts';
import { Mailbox } from '../../../runtime/cluster-member/mailbox.ts';
import { simulateCluster } from '../../../simulation/application/simulate-cluster.ts';

/** A parent that records its events, and greets each leader as soon as it learns of it. */
const createParent = (id: string, log: AnyEventObject[]) => {
  const onError = (message: string) => log.push({ type: 'warning', message });
  const hello = { type: 'cluster.send', to: 'leader', event: { type: 'hello' } };
  const record = ({ event }: { event: AnyEventObject }) => void log.push(event);
  return setup({ actors: { clusterMember } }).createMachine({
    invoke: {
      id: 'member',
      src: 'clusterMember',
      input: { cluster: 'jobs', id, data: id, onError },
    },
    on: {
      ask: { actions: sendTo('member', ({ event }) => event['request']) },
      'cluster.following': [
        {
          guard: ({ event }) => event['leader'] !== null,
          actions: [record, sendTo('member', hello)],
        },
        { actions: record },
      ],
      '*': { actions: record },
    },
  });
};

interface Scene {
  readonly logs: Readonly<Record<string, AnyEventObject[]>>;
  ask(id: string, request: object): void;
  send(id: string, to: unknown, event: unknown): void;
  /** Returns a parent's events of one type, and forgets all its events. */
  take(id: string, type: string): AnyEventObject[];
  findLeader(): string;
  runFor(ms: number): Promise<boolean>;
}

const simulate = (script: (scene: Scene) => Promise<void>, options = {}) => {
  const logs: Record<string, AnyEventObject[]> = {};
  return simulateCluster({
    seeds: 1,
    faults: 'none',
    ...options,
    create: (id, clock) => {
      logs[id] = [];
      return createActor(createParent(id, logs[id]), { clock });
    },
    run: (cluster) => {
      const ask: Scene['ask'] = (id, request) =>
        cluster.actors.get(id)?.send({ type: 'ask', request });
      const roleOf = (id: string) =>
        logs[id]?.findLast(({ type }) => /leading|following/.test(type));
      return script({
        logs,
        ask,
        runFor: cluster.runFor,
        send: (id, to, event) => ask(id, { type: 'cluster.send', to, event }),
        take: (id, type) => logs[id]?.splice(0).filter((event) => event.type === type) ?? [],
        findLeader: () =>
          Object.keys(logs).find((id) => roleOf(id)?.type === 'cluster.leading') ?? '',
      });
    },
  });
};

const IDS = ['a', 'b', 'c'];

test('an event reaches the leader, a named member or all, with the id of its sender', () =>
  simulate(async ({ send, take, findLeader, runFor }) => {
    await runFor(10_000);
    const leader = findLeader();
    const [from = '', other = ''] = IDS.filter((id) => id !== leader);
    for (const id of IDS) take(id, '');
    send(from, 'leader', { type: 'first' });
    send(from, { member: other }, { type: 'second' });
    send(from, 'all', { type: 'third', list: [null, 'é\n'] });
    await runFor(100);
    const received = (event: object) => ({ type: 'cluster.received', from, event });
    const third = received({ type: 'third', list: [null, 'é\n'] });
    expect(take(leader, 'cluster.received')).toEqual([received({ type: 'first' }), third]);
    expect(take(other, 'cluster.received')).toEqual([received({ type: 'second' }), third]);
    expect(take(from, 'cluster.received')).toEqual([third]);
  }));

test('a burst and the largest events arrive whole and in order, until the queue is full', () =>
  simulate(async ({ send, take, runFor }) => {
    await runFor(10_000);
    take('b', '');
    for (let n = 0; n < 5020; n += 1)
      send('a', { member: 'b' }, { type: 'job', n, text: n < 5000 ? '' : '"'.repeat(54_900) });
    await runFor(3000);
    const numbers = take('b', 'cluster.received').map(({ event }) => event.n);
    expect(numbers).toEqual([...Array(5016).keys()]);
    expect(take('a', 'cluster.notSent').map(({ code }) => code)).toEqual(
      Array(4).fill('queueFull'),
    );
  }));

test('under faults, no event arrives twice or out of order', () =>
  simulate(
    async ({ send, logs, runFor }) => {
      for (let n = 0; n < 400; n += 1) {
        send('a', 'all', { type: 'job', n });
        await runFor(100);
      }
      for (const log of Object.values(logs)) {
        const numbers = log.flatMap(({ type, event }) =>
          type === 'cluster.received' ? (event.n ?? []) : [],
        );
        expect(numbers).toEqual([...new Set(numbers)].sort((a, b) => a - b));
      }
    },
    { seeds: 3, faults: 'heavy' },
  ));

test.each([
  ['leader', { type: 'job' }, 'noLeader', 'no leader'],
  [{ member: 'z' }, { type: 'job' }, 'unknownMember', 'z is not'],
  ['b', { type: 'job' }, 'invalid', '{ member: id }'],
  ['all', 'job', 'invalid', 'with a `type`'],
  ['all', { type: 'job', at: new Date(0) }, 'invalid', 'event.at'],
  ['all', { type: 'job', text: 'x'.repeat(110_000) }, 'invalid', 'the limit is 110000'],
])('an event for %j that cannot be sent returns to the parent (%#)', (to, event, code, reason) =>
  simulate(async ({ send, logs, runFor }) => {
    send('a', to, event);
    await runFor(1);
    const expected = {
      type: 'cluster.notSent',
      to,
      event,
      code,
      reason: expect.stringContaining(reason),
    };
    expect(logs['a']).toContainEqual(expected);
    expect(logs['a']?.some(({ type }) => type === 'warning')).toBe(code === 'invalid');
  }),
);

test('an unknown event is reported', () =>
  simulate(async ({ ask, take }) => {
    ask('a', { type: 'job' });
    expect(take('a', 'warning')).toMatchObject([
      { message: expect.stringContaining('the event job') },
    ]);
  }));

test('a batch that a later one has overtaken is dropped', () => {
  const mailbox = new Mailbox(realClock, () => {});
  const batch = {
    type: 'node.events' as const,
    events: [],
    from: 'a',
    group: 'g',
    bytes: 0,
    at: 0,
  };
  const accept = (incarnation: number, counter: number) =>
    mailbox.accept({ ...batch, incarnation, counter });
  expect([accept(1, 9), accept(1, 8), accept(2, 1), accept(1, 10)]).toEqual([
    true,
    false,
    true,
    false,
  ]);
});

test('a leader steps down on request, and its successor leads before it gets an event', () =>
  simulate(async ({ ask, logs, take, findLeader, runFor }) => {
    await runFor(10_000);
    for (let round = 0; round < 4; round += 1) {
      const leader = findLeader();
      for (const id of IDS) take(id, '');
      for (const id of IDS) ask(id, { type: 'cluster.stepDown' });
      await runFor(1000);
      expect(IDS.filter((id) => id !== leader)).toContain(findLeader());
      expect(logs[findLeader()]?.map(({ type }) => type)).toEqual(
        ['following', 'leading', 'received', 'received'].map((name) => `cluster.${name}`),
      );
    }
  }));

test('a sole member that steps down is elected again', () =>
  simulate(
    async ({ ask, take, runFor }) => {
      await runFor(10_000);
      ask('a', { type: 'cluster.stepDown' });
      await runFor(10_000);
      expect(take('a', 'cluster.leading')).toMatchObject([{ term: 1 }, { term: 2 }]);
    },
    { ids: ['a'] },
  ));

/** Checks seeded histories for linearizability, and that the check finds planted faults. */
import { expect, test } from 'vitest';
import { readResponse } from '../../runtime/replicated-actor/counter-and-queue.ts';
import { checkSeeds, perform } from '../../runtime/replicated-actor/seeded-histories.ts';
import { listSeeds, sized } from '../../size.ts';

test(
  'the histories of a counter and a queue are linearizable under faults',
  { timeout: 3_600_000 },
  () => checkSeeds(listSeeds(1, sized(4, 500))),
);

const FAULTS: Record<string, typeof perform> = {
  'lost update': async (member, request) => {
    const { count, queue } = member.getSnapshot().context;
    return request.type === 'increment' ? count + 1 : queue.length + 1;
  },
  duplicate: async (member, request, client) => {
    const sent = [client, 'again'].map((name) => perform(member, request, name));
    return (await Promise.all(sent))[0];
  },
};

test.each([
  ['lost update', 'increment', 'counter'],
  ['lost update', 'enqueue', 'queue'],
  ['duplicate', 'increment', 'counter'],
  ['duplicate', 'enqueue', 'queue'],
])('one planted %s of an %s fails the check of the %s', async (fault, type, object) => {
  let count = 0;
  const send: typeof perform = (member, request, client) => {
    const isPlanted = request.type === type && ++count === 10;
    return ((isPlanted && FAULTS[fault]) || perform)(member, request, client);
  };
  await expect(checkSeeds([1], 'none', send)).rejects.toThrow(`not linearizable: ${object}\n`);
});

test('reads of the local snapshot fail the check under faults', async () => {
  const send: typeof perform = async (member, request, client) =>
    request.type === 'readCount'
      ? readResponse({ ...request, client }, member.getSnapshot().context)
      : perform(member, request, client);
  await expect(checkSeeds([1, 2, 3, 4], 'heavy', send)).rejects.toThrow(
    'not linearizable: counter',
  );
});

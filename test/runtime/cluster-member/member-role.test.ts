/** What a member tells its application while it knows no leader. */
import { expect, test } from 'vitest';
import { createActor, SimulatedClock } from 'xstate';
import { memberRoleMachine } from '../../../runtime/cluster-member/member-role.ts';

const startRole = () => {
  const clock = new SimulatedClock();
  const role = createActor(memberRoleMachine, { input: { id: 'a' }, clock });
  const events: { type: string }[] = [];
  role.on('*', (event) => events.push(event));
  const countWarningsAfter = (ms: number) => {
    clock.increment(ms);
    return events.filter(({ type }) => type === 'warning').length;
  };
  return { role: role.start(), events, countWarningsAfter };
};

test('a member says at its start that it does not lead', () => {
  expect(startRole().events).toContainEqual({ type: 'cluster.following', leader: null });
});

test('a member warns once for each time that it has had no leader for 30 s', () => {
  const { role, countWarningsAfter } = startRole();
  expect([29_000, 1000, 60_000].map(countWarningsAfter)).toEqual([0, 1, 1]);
  role.send({ type: 'election.elected', leader: 'b', term: 1 });
  expect(countWarningsAfter(60_000)).toBe(1);
  role.send({ type: 'election.lost', term: 1, reason: 'b is suspected' });
  expect([29_000, 1000].map(countWarningsAfter)).toEqual([1, 2]);
});

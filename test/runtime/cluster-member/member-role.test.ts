/** What a member tells its application before it knows a leader. */
import { expect, test } from 'vitest';
import { createActor } from 'xstate';
import { memberRoleMachine } from '../../../runtime/cluster-member/member-role.ts';

test('a member says at its start that it does not lead', () => {
  const role = createActor(memberRoleMachine, { input: { id: 'a' } });
  const events: unknown[] = [];
  role.on('*', (event) => events.push(event));
  role.start();
  expect(events).toContainEqual({ type: 'cluster.following', leader: null });
});

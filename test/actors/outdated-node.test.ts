/** Tests a new district in which one node lacks a required feature. */
import { expect, test } from 'vitest';
import { createNode } from '../../runtime/district/create-node.ts';
import { replicaOf } from './faulty-district.ts';
import { TestDistrict } from './test-district.ts';

test('an outdated node gets no vote, is refused, and shows the remedy', async () => {
  const town = new TestDistrict(3);
  // It has the lowest id, so it is the first to propose a cluster.
  const outdated = await town.open('n1', {
    create: (options) => createNode({ ...options, lacks: ['skipWithoutCall'] }),
  });
  const { node } = await town.open('n2');
  await town.open('n3');
  await town.advance(15_000);

  const { state } = replicaOf(node);
  expect(state.members.map((member) => member.node)).toEqual(['n2', 'n3']);
  expect(state.voters.map((voter) => voter.node)).toEqual(['n2']);
  expect(state.registers).toBeDefined();
  const remedy = 'n1 lacks required features (skipWithoutCall): upgrade to Greenwave 0.11.0';
  expect(outdated.node.alarms.standing()).toContainEqual(
    expect.objectContaining({ reason: expect.stringContaining(remedy) }),
  );
});

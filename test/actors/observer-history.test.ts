/** Tests that an observer fetches the history only if it needs it. */

import { expect, test } from 'vitest';
import { decode } from '../../protocol/district/events/codec.ts';
import { createObserverNode } from '../../runtime/district/operator/observer-node.ts';
import { listOperatorEntries } from '../operator-entries.ts';
import { COMMITTED, darkOrder, FaultyDistrict, replicaOf } from './faulty-district.ts';

test('two observers that fetch at once get the same state, with and without its history', async () => {
  const town = new FaultyDistrict(1);
  await town.start('n1');
  await town.advance(4_000);
  expect(await town.submit('n1', darkOrder('x1'))).toMatchObject(COMMITTED);
  const { district, network, clock } = town;
  const observers = [true, false].map((omitsHistory) => {
    const id = `command-${omitsHistory}`;
    const transport = network.transport(id);
    return createObserverNode({ id, district, transport, clock, decode, omitsHistory });
  });
  for (const observer of observers) observer.start();
  await town.advance(2_000);
  const [brief, whole] = observers.map((observer) => replicaOf(observer).state);
  expect(listOperatorEntries(whole?.history)).toHaveLength(1);
  expect(brief).toEqual({ ...whole, history: undefined });
});

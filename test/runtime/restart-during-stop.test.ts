/** A restart request that arrives during a graceful stop. */
import { setImmediate as settle } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import type { GreenwaveNode } from '../../actors/node.ts';
import {
  createStoreOpener,
  type NodeFactory,
  runIncarnations,
} from '../../runtime/incarnations.ts';

test('a node that merges while it stops starts no further incarnation', async () => {
  const open = createStoreOpener(undefined, () => {});
  const create = vi.fn<NodeFactory>(
    (_, { yielded }) =>
      ({
        start: () => {},
        kill: () => {},
        watch: (_) => {},
        stop: async () => yielded('other'),
      }) as GreenwaveNode,
  );
  const onError = vi.fn();
  await runIncarnations(await open(), { create, open, onError })();
  await settle();
  expect(create).toHaveBeenCalledTimes(1);
  expect(onError).not.toHaveBeenCalled();
});

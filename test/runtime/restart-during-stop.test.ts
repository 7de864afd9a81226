/** Restarts, stops and repair attempts that overlap. */
import { setImmediate as settle } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import type { GreenwaveNode } from '../../actors/district/node/node.ts';
import { volatileStore } from '../../actors/io/storage.ts';
import type { NodeFactory } from '../../actors/node/incarnations.ts';
import { createStoreOpener, runIncarnations } from '../../runtime/incarnations.ts';
import type { DirectoryStore } from '../../runtime/store/store-opening.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';

test('a node that merges while it stops starts no further incarnation', async () => {
  const open = createStoreOpener(undefined, () => {});
  const create = vi.fn<NodeFactory<GreenwaveNode>>(
    (_, { yielded }) =>
      ({
        start: () => {},
        kill: () => {},
        watch: (_) => {},
        stop: async () => yielded('other'),
      }) as GreenwaveNode,
  );
  const onError = vi.fn();
  await runIncarnations(await open(), { create, open, onError }).stop();
  await settle();
  expect(create).toHaveBeenCalledTimes(1);
  expect(onError).not.toHaveBeenCalled();
});

test.each(['restart', 'stop'])(
  'a %s waits for the repair attempt in progress, and closes the store that it has opened',
  async (request) => {
    const steps: string[] = [];
    const clock = new VirtualClock();
    const createStore = (name: string): DirectoryStore => ({
      ...volatileStore({ id: name, incarnation: 1 }),
      close: async () => void steps.push(`close ${name}`),
      repair: () => attempt,
    });
    let endAttempt = () => {};
    const attempt = new Promise<DirectoryStore>((resolve) => {
      endAttempt = () => resolve(createStore('repaired'));
    });
    const create = vi.fn<NodeFactory<GreenwaveNode>>(
      ({ id }) =>
        ({
          start: () => void steps.push(`start on ${id}`),
          kill: () => {},
          watch: (_) => {},
          getSnapshot: (_) => undefined,
          stop: async () => {},
        }) as GreenwaveNode,
    );
    const incarnations = runIncarnations(
      { ...createStore('failed'), isSubstitute: true },
      {
        create,
        clock,
        open: async () => createStore('next'),
        onError: (error) => steps.push(String(error)),
      },
    );
    clock.run(2_000);
    if (request === 'stop') void incarnations.stop().then(() => steps.push('stopped'));
    else create.mock.lastCall?.[1].onConfigurationChanged();
    await settle();
    expect(steps).toEqual(['start on failed']);
    endAttempt();
    await settle();
    const rest = request === 'stop' ? ['stopped'] : ['close failed', 'start on next'];
    expect(steps.slice(1)).toEqual(['close repaired', ...rest]);
  },
);

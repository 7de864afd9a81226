/**
 * Tests that a node restarts in the same process with a higher incarnation when its lamp driver has
 * seen a newer one.
 */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { OpenLamps } from '../../actors/district/io/lamps.ts';
import { toDistrictStore } from '../../actors/district/io/store.ts';
import { createNode } from '../../actors/district/node/node.ts';
import type { Store } from '../../actors/io/storage.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { createStoreOpener, runIncarnations } from '../../runtime/incarnations.ts';
import { TestDistrict } from '../actors/test-district.ts';
import { removeFolder } from '../remove-folder.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-incarnations-'));
});
afterEach(() => removeFolder(folder));

/**
 * An incarnation number (a timestamp) that is one hour in the future, as if the wall clock had been
 * set back after that incarnation started.
 */
const FUTURE_INCARNATION = Date.now() + 3_600_000;

/**
 * Starts a node whose lamp driver has already seen an incarnation of that node. `known` returns the
 * number of that incarnation.
 */
const startNode = async (data: string | undefined, known: () => number) => {
  const town = new TestDistrict(1);
  const stores: Store[] = [];
  const reports: string[] = [];
  const lamps: OpenLamps = (who, { ready, outlived }) => {
    const by = known();
    const enter = () => (by >= who.incarnation ? outlived(by) : ready({ boundMs: 0 }));
    town.clock.setTimeout(enter, 1);
    return { show: () => {}, leave: () => {}, close: () => {} };
  };
  const open = createStoreOpener(data, (message) => reports.push(message));
  const incarnations = runIncarnations(await open(), {
    open,
    onError: (error) => reports.push(String(error)),
    create: (store, next) => {
      stores.push(store);
      const { district, clock } = town;
      const transport = town.network.transport('n1');
      const node = createNode({
        id: 'n1',
        district,
        transport,
        store: toDistrictStore(store),
        lamps,
        clock,
        ...next,
      });
      node.watch((event) => {
        if (event.type === 'membership.duplicate') reports.push(event.reason);
      });
      return node;
    },
  });
  /** Advances virtual time, and lets disk writes complete, until the assertion passes. */
  const until = (holds: () => void) =>
    vi.waitFor(() => {
      town.run(100);
      holds();
    }, 30_000);
  const end = async () => {
    const ended = incarnations.stop();
    let isOver = false;
    void ended.then(() => {
      isOver = true;
    });
    await until(() => expect(isOver).toBe(true));
  };
  return { town, stores, reports, until, end };
};

test('a superseded node keeps its store and persists its new, higher incarnation number', async () => {
  const { stores, reports, until, end } = await startNode(folder, () => FUTURE_INCARNATION);
  await until(() => expect(stores).toHaveLength(2));
  const [first, second] = stores as [Store, Store];
  expect(first.incarnation).toBeLessThan(FUTURE_INCARNATION);
  expect(second.incarnation).toBeGreaterThan(FUTURE_INCARNATION);
  expect(second.id).toBe(first.id);
  await end();
  expect(reports).toEqual([]);
  const third = await createStoreOpener(folder, expect.fail)();
  // The wall clock has been set back by an hour, so the node can get a higher incarnation number
  // only from its store.
  expect(third.incarnation).toBeGreaterThan(second.incarnation);
  await third.close();
});

test('a node without a store restarts with empty state and a higher incarnation', async () => {
  const { stores, reports, until, end } = await startNode(undefined, () => FUTURE_INCARNATION);
  await until(() => expect(stores).toHaveLength(2));
  const [first, second] = stores as [Store, Store];
  expect(second.incarnation).toBeGreaterThan(FUTURE_INCARNATION);
  expect(second.id).not.toBe(first.id);
  await end();
  expect(reports).toEqual([]);
});

test('a node that is repeatedly superseded restarts three times, then reports a duplicate id', async () => {
  let known = FUTURE_INCARNATION;
  const { stores, reports, until, end } = await startNode(undefined, () => {
    known += 2 ** 21;
    return known;
  });
  await until(() => expect(reports).toHaveLength(1));
  expect(stores).toHaveLength(4);
  expect(reports).toEqual([expect.stringContaining('keeps raising the incarnation')]);
  await end();
});

/** Starts a node that restarts at once, and finds its store locked until `taken` is closed. */
const restartWithLockedStore = async () => {
  const open = createStoreOpener(folder, expect.fail);
  const taken = await open();
  const [reports, stores, refusals]: [unknown[], Store[], unknown[]] = [[], [], []];
  const town = new TestDistrict(1);
  const { district, clock } = town;
  const lamps: OpenLamps = ({ incarnation }, { outlived }) => {
    if (incarnation < FUTURE_INCARNATION) clock.setTimeout(() => outlived(FUTURE_INCARNATION), 1);
    return { show: () => {}, leave: () => {}, close: () => {} };
  };
  runIncarnations(
    { ...taken, close: async () => {} },
    {
      clock,
      open: (previous) =>
        open(previous).catch((error: unknown) => {
          refusals.push(error);
          throw error;
        }),
      onError: (error) => reports.push(error),
      create: (store, next) => {
        stores.push(store);
        const transport = town.network.transport('n1');
        return createNode({
          id: 'n1',
          district,
          transport,
          store: toDistrictStore(store),
          lamps,
          clock,
          ...next,
        });
      },
    },
  );
  const until = (holds: () => void) =>
    vi.waitFor(() => {
      town.run(500);
      holds();
    }, 30_000);
  return { taken, reports, stores, refusals, until };
};

test('a failure to start the next incarnation is reported', async () => {
  const { taken, reports, until } = await restartWithLockedStore();
  await until(() => expect(reports).toEqual([expect.any(OperatorError)]));
  await taken.close();
});

test('a restart waits for the store of a second instance that is stopping', async () => {
  const { taken, reports, stores, refusals, until } = await restartWithLockedStore();
  await until(() => expect(refusals).not.toEqual([]));
  await taken.close();
  await until(() => expect(stores).toHaveLength(2));
  expect(reports).toEqual([]);
  await stores[1]?.close();
});

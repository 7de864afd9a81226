/** The choice of an ad hoc node's id, with real locks and stores. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { AD_HOC_IDS } from '../../../runtime/district/ad-hoc/district.ts';
import {
  claimId,
  type IdClaim,
  removeFolder,
  type Surroundings,
} from '../../../runtime/district/ad-hoc/id-claim.ts';
import { openLevelStore } from '../../../runtime/district/store/district-store.ts';

let folder = '';
const claims: IdClaim[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave ids '));
});
afterEach(async () => {
  for (const one of claims.splice(0)) await one.release();
  removeFolder(folder);
});

const claim = async (surroundings: Partial<Surroundings> = {}) => {
  const one = await claimId(folder, { clusters: [], running: [], reserved: [], ...surroundings });
  claims.push(one);
  return one;
};

/** Leaves what a killed member of the cluster `old` leaves. */
const abandon = async ({ data, release }: IdClaim) => {
  const store = await openLevelStore(data, () => {});
  const puts = [{ key: 'group', value: { group: 'old', voters: [] } }];
  await new Promise<void>((done) => store.write({ puts, removes: [] }, done));
  await store.close();
  await release();
};

test('twelve simultaneous claims get the first twelve ids', async () => {
  const expected = AD_HOC_IDS.slice(0, 12);
  const all = await Promise.all(expected.map(() => claim()));
  expect(all.map(({ id }) => id).sort()).toEqual(expected.sort());
});

test('the ids of nodes and dead voters on other hosts are not free', async () => {
  expect((await claim({ running: ['n1'], reserved: ['n2'] })).id).toBe('n3');
  await expect(claim({ running: AD_HOC_IDS })).rejects.toThrow('all 32 ids');
});

test.each([
  ['resumed while its cluster runs', { clusters: ['old'], reserved: ['n2'] }, 'n2', true],
  ['discarded if nothing runs', {}, 'n1', false],
  ['discarded if only another cluster runs', { clusters: ['new'], running: ['n1'] }, 'n2', false],
])('the store of a killed node is %s', async (_, surroundings, id, isResumed) => {
  await abandon(await claim({ running: ['n1'] }));
  expect(await claim(surroundings)).toMatchObject({ id, isResumed });
});

test('a store is kept while a node on this host runs, even one that does not respond', async () => {
  await claim();
  await abandon(await claim());
  expect(await claim()).toMatchObject({ id: 'n2', isResumed: true });
});

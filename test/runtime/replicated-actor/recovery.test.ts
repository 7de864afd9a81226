/** Tests `greenwave recover` on a member's store. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { logKey } from '../../../machines/cluster/consensus/log.ts';
import { recoverActor } from '../../../runtime/replicated-actor/recovery.ts';
import { openStoreDirectory } from '../../../runtime/store/store-opening.ts';
import { removeFolder } from '../../remove-folder.ts';

const state = { value: 'open', context: { sales: 1 }, history: {}, timers: [], invoke: {} };
const sale = { kind: 'actor.commit', term: 4, text: JSON.stringify(state), receipts: [] };

const createStore = async (command: object, { isMember = true } = {}) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-recover-'));
  onTestFinished(() => removeFolder(folder));
  const data = join(folder, 'b');
  const store = await openStoreDirectory(data, (message) => expect.fail(message));
  const voters = ['a', 'b', 'c'].map((node) => ({
    node,
    store: node === 'b' && isMember ? store.id : node,
  }));
  const puts = [
    { key: 'group', value: { group: '1.3.a.0a1b2c3d', voters } },
    { key: logKey(1), value: { term: 4, command } },
  ];
  await new Promise<void>((resolve) => store.write({ puts, removes: [] }, resolve));
  await store.close();
  return data;
};

test('a store is read unchanged, and founds the next generation with the same state', async () => {
  const data = await createStore(sale);
  const before = await recoverActor(data);
  expect(before).toMatchObject({ member: 'b', lastTerm: 4, state: { context: { sales: 1 } } });
  const { recovered, ...read } = await recoverActor(data, { founds: true });
  expect(read).toEqual(before);
  expect(recovered?.cluster).toMatch(/^2\.1\.b\./);
  expect(await recoverActor(data)).toEqual({ ...before, ...recovered, voters: ['b'] });
});

test.each([
  ['holds no state', { kind: 'term.open', leader: 'a' }, true],
  ['is the store of no member', sale, false],
])('a store that %s founds no cluster', async (message, command, isMember) => {
  const data = await createStore(command, { isMember });
  await expect(recoverActor(data, { founds: true })).rejects.toThrow(message);
});

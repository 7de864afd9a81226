/** Tests whether a replicated actor's ledger continues an earlier one. */
import { expect, test } from 'vitest';
import { continuesLedger, type Ledger } from '../../protocol/cluster/replicated-actor.ts';

const receipt = { session: 's', through: 5, revision: 7, rejections: [] };
const earlier: Ledger = { revision: 8, receipts: [receipt], horizon: 0 };

test.each<[string, Partial<Ledger>, boolean]>([
  ['the same receipt', {}, true],
  ['a later receipt', { receipts: [{ ...receipt, through: 6, revision: 9 }] }, true],
  ['a horizon that covers the dropped receipt', { receipts: [], horizon: 7 }, true],
  ['a horizon before the missing receipt', { receipts: [], horizon: 6 }, false],
  ['fewer events of the session', { receipts: [{ ...receipt, through: 4, revision: 9 }] }, false],
  ['only another session', { receipts: [{ ...receipt, session: 't' }] }, false],
  ['a lower revision', { revision: 7 }, false],
])('whether a ledger with %s continues an earlier one', (_, changes, continues) => {
  expect(continuesLedger({ ...earlier, revision: 20, ...changes }, earlier)).toBe(continues);
});

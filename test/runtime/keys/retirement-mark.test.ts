/** Tests whose retirement a board follows, and what a revocation says before it is signed. */
import { describe, expect, test } from 'vitest';
import { assert } from '../../../protocol/assert.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { findMajorityLoss } from '../../../runtime/district/keys/administration/majority-loss.ts';
import {
  planRevocation,
  signRetirement,
} from '../../../runtime/district/keys/administration/revocation.ts';
import type { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import { ann, grant, keyringOf, revoke, root, type TestHolder } from './holders/authority.ts';

const bob = grant(root, { name: 'bob', role: 'administrator' });
const board = grant(ann, { name: 'n1', role: 'board' });
const RETIRED: State = { voters: [], members: [], retired: [{ node: 'n1', store: 's' }] };

const find = ({ registry }: Keyring, { pair, chain }: TestHolder) => {
  registry.add(chain);
  const holder = registry.find(pair.public);
  assert(holder, 'the grant is valid');
  return holder;
};
const retireAs = (signer: TestHolder): string[] => {
  const keyring = keyringOf(signer);
  return [...signer.chain, signRetirement(keyring, find(keyring, board)) ?? ''];
};
const isRetiredBy = (records: string[]) => {
  const cabinet = keyringOf(board);
  cabinet.registry.add(records);
  return cabinet.records.status.isRetired === true;
};

describe('a board', () => {
  test('is retired by a retirement, before or after a revocation, and by nothing less', () => {
    const revocation = revoke(ann, board);
    expect(isRetiredBy([revocation])).toBe(false);
    expect(isRetiredBy([revocation, ...retireAs(bob)])).toBe(true);
    expect(isRetiredBy([...retireAs(bob), revocation])).toBe(true);
    expect(isRetiredBy(retireAs(grant(ann, { name: 'n2', role: 'board' })))).toBe(false);
  });

  test.each([
    ['keeps it', RETIRED, false, true],
    ['voids all commands', RETIRED, true, false],
    ['finds no such retirement on the roster', { voters: [], members: [] }, false, false],
  ])('follows a revoked signer only if the revocation lists that: it %s', (_, state, isAll, is) => {
    const keyring = keyringOf(ann);
    keyring.registry.add([...board.chain, ...retireAs(bob)]);
    const { record = '' } = planRevocation(keyring, find(keyring, bob), state, { isAll });
    expect(isRetiredBy([...retireAs(bob), record])).toBe(is);
  });
});

describe('revoking the key of n1', () => {
  const holder = find(keyringOf(ann), board);
  const voter = (node: string) => ({ node, store: `store of ${node}` });
  const [n1, n2, n3] = [
    { ...voter('n1'), key: holder.key },
    { ...voter('n2'), key: 'other' },
    { ...voter('n3'), key: 'other' },
  ];
  test.each([
    ['is the sole voter', [n1], [n1, n2], []],
    ['and one other of three voters run', [n1, n2, n3], [n1, n2], ['n2']],
    [
      'runs, and a voter has lost its store',
      [n1, n2, n3],
      [n1, n2, { ...n3, store: 'new' }],
      ['n2'],
    ],
    ['is one of three running voters', [n1, n2, n3], [n1, n2, n3], undefined],
    ['has no vote', [n2], [n1, n2], undefined],
    ['runs with another key', [n1], [{ ...n1, key: 'new' }], undefined],
  ])('costs the majority or not, if n1 %s', (_, voters, running, remaining) => {
    expect(findMajorityLoss(holder, voters, running)?.remaining).toEqual(remaining);
  });
});

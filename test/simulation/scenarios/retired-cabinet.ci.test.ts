/** Tests that a cabinet learns of its retirement from the revocation of its key, in virtual time. */
import { expect, test } from 'vitest';
import { assert } from '../../../protocol/assert.ts';
import { buildRetireCommand } from '../../../protocol/district/log/roster.ts';
import { signRetirement } from '../../../runtime/district/keys/administration/revocation.ts';
import { signRecord } from '../../../runtime/keys/holders/signed-record.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import {
  ann,
  grant,
  keyringOf,
  pairOf,
  revoke,
  root,
} from '../../runtime/keys/holders/authority.ts';
import { alarmsOf, stateOf, wait } from './merges.ts';

/** Starts three cabinets and an administrator's laptop, and cuts n3 off. */
const startTown = async () => {
  let hasGreen = false;
  const town = createSimulation({
    seed: 1,
    district: 3,
    shown: ({ intersection, lamps }) => {
      hasGreen ||= intersection === 'x3' && Object.values(lamps).includes('green');
    },
  });
  const { name } = town.district;
  const boardOf = (id: string) => grant(ann, { name: id, role: 'board' });
  for (const id of town.ids) town.node(id).seal = keyringOf(boardOf(id), name);
  town.start();
  await wait(town, 8_000);
  // The cabinet has never seen the grant of this administrator.
  town.partition([['n3']]);
  const keyring = keyringOf(grant(root, { name: 'bob', role: 'administrator' }), name);
  const laptop = town.startObserver('laptop', keyring);
  await wait(town, 10_000);
  const retire = async () => {
    const retirement = { nodes: ['n3'], intersections: [] };
    laptop.submit(buildRetireCommand(stateOf(town, 'n1'), retirement), () => {});
    await wait(town, 3_000);
    const board = keyring.registry.find(boardOf('n3').pair.public);
    assert(board, 'the laptop has the grants of the district');
    keyring.registry.add([signRetirement(keyring, board) ?? '']);
    await wait(town, 2_000);
    return board;
  };
  const showsGreenWithin = async (ms: number) => {
    hasGreen = false;
    await wait(town, ms);
    return hasGreen;
  };
  return { town, keyring, board: boardOf('n3'), retire, showsGreenWithin };
};

test('a revocation alone stops no signal, and a retirement stops it once the link returns', async () => {
  const { town, keyring, board, retire, showsGreenWithin } = await startTown();
  keyring.registry.add([revoke(ann, board)]);
  await wait(town, 2_000);
  town.heal();
  await wait(town, 15_000);
  expect(await showsGreenWithin(40_000)).toBe(true);

  town.partition([['n3']]);
  await retire();
  town.heal();
  await wait(town, 15_000);
  expect(await showsGreenWithin(40_000)).toBe(false);
  expect(alarmsOf(town, 'n3')).toContain('nodeRetired');

  town.partition([['n3']]);
  town.kill('n3');
  town.restart('n3');
  expect(await showsGreenWithin(40_000)).toBe(false);
});

test('the retirement of a board does not stop its replacement, even after that is revoked', async () => {
  const { town, keyring, retire, showsGreenWithin } = await startTown();
  await retire();
  const pair = pairOf('the replacement');
  const text = signRecord({ kind: 'grant', key: pair.public, name: 'n3', role: 'board' }, ann.pair);
  const replacement = { pair, chain: [...ann.chain, text] };
  const own = keyringOf(replacement, town.district.name);
  town.kill('n3');
  town.node('n3').seal = own;
  town.heal();
  town.restart('n3', { wipe: true });
  await wait(town, 15_000);
  keyring.registry.add([revoke(ann, replacement)]);
  await wait(town, 15_000);
  expect(own.registry.digest).toBe(keyring.registry.digest);
  expect(await showsGreenWithin(40_000)).toBe(true);
});

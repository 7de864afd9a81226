/** Tests that a restricted operator key authorises only the commands in its list of permissions. */
import { chmodSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import {
  createKeys,
  createLimitedKey,
} from '../../../runtime/district/keys/administration/shared-key-creation.ts';
import {
  repairKeys,
  rotateKeys,
} from '../../../runtime/district/keys/administration/shared-key-rotation.ts';
import { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import { readKeyFile } from '../../../runtime/keys/key-file.ts';
import { assertOperator, assertUnlimited } from '../../../runtime/keys/keyring.ts';
import { type KeyFile, toKeySet } from '../../../runtime/keys/shared/shared-key-file.ts';
import { assertCanRecover, pinOperatorKey } from '../../../runtime/store/operator-key-pin.ts';
import { removeFolder } from '../../remove-folder.ts';
import { bytesOf } from '../../transport/recording-handlers.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-limits-'));
afterAll(() => removeFolder(folder));
let made = 0;
const files = (intersections = ['a3']) => {
  made += 1;
  const [node = '', operator = ''] = createKeys(join(folder, `k${made}.key`), true).files;
  const limited = join(folder, `k${made}.limited.key`);
  createLimitedKey(operator, limited, { commands: ['plan'], intersections });
  return { node, operator, limited };
};
const ringOf = (file: string) => new Keyring('town', toKeySet(readKeyFile(file)));
const contentOf = (file: string) => JSON.parse(readFileSync(file, 'utf8')) as KeyFile;
const message = bytesOf('{"a":{}}');
const limits = { commands: ['plan'], intersections: ['a3'] };

test('every message signed with a limited key carries the key’s limits', () => {
  const { node, limited } = files();
  const sealed = ringOf(limited).seal(message, 'operator');
  expect(ringOf(node).open(sealed)).toEqual({
    by: 'operator',
    limits,
    keyName: `k${made}.limited`,
  });
  expect(JSON.parse(Buffer.from(sealed).toString())).toMatchObject({ a: {} });
  expect(ringOf(limited).limits).toEqual(limits);
  const everywhere = files([]);
  expect(ringOf(everywhere.limited).limits).toEqual({ commands: ['plan'] });
});

test('a limited key is rejected without its grant, with another key’s grant, or with a grant from another district', () => {
  const { node, operator, limited } = files();
  const set = toKeySet(readKeyFile(limited));
  const { grant: _, ...bare } = set;
  const opened = (keys: typeof set) =>
    ringOf(node).open(new Keyring('town', keys).seal(message, 'operator'));
  expect(opened(bare)).toEqual({ fault: 'forged' });
  const second = `${limited}.2`;
  createLimitedKey(operator, second, { commands: ['order'], intersections: [] });
  const { grant = '' } = toKeySet(readKeyFile(second));
  expect(opened({ ...set, grant })).toEqual({ fault: 'forged' });
  const { grant: foreign = '' } = toKeySet(readKeyFile(files().limited));
  expect(opened({ ...set, grant: foreign })).toEqual({ fault: 'forged' });
  const [content, signature] = grant.split('.');
  for (const text of ['', '.', 'x', `${content}.${signature}x`, grant.slice(1)]) {
    expect(opened({ ...set, grant: text })).toEqual({ fault: 'forged' });
  }
});

test('the holder of a limited key cannot change its name, and a key without a name still works', () => {
  const { node, limited } = files();
  const set = toKeySet(readKeyFile(limited));
  const [content, signature, , nameSignature] = (set.grant ?? '').split('.');
  const other = Buffer.from('ann').toString('base64url');
  for (const suffix of ['', `.${other}.${nameSignature}`]) {
    const ring = new Keyring('town', { ...set, grant: `${content}.${signature}${suffix}` });
    expect(ringOf(node).open(ring.seal(message, 'operator'))).toEqual({
      by: 'operator',
      limits,
      keyName: expect.stringMatching(/^#.{8}$/),
    });
  }
});

test('a limited key file is rejected if its grant was replaced', () => {
  const { limited } = files();
  const content = contentOf(limited);
  const { grant } = contentOf(files().limited).operator ?? {};
  const changed = join(folder, `changed${made}.key`);
  writeFileSync(changed, JSON.stringify({ ...content, operator: { ...content.operator, grant } }));
  chmodSync(changed, 0o600);
  expect(() => readKeyFile(changed)).toThrow('the public and private keys do not match');
});

test('a limited key cannot create other limited keys, clear latches or recover stores', () => {
  const { operator, limited } = files();
  const deriveKey = () =>
    createLimitedKey(limited, `${limited}.2`, { commands: ['order'], intersections: [] });
  expect(deriveKey).toThrow('can only be created from the unrestricted operator key');
  const ring = ringOf(limited);
  expect(() => assertOperator(ring, { keyFile: limited })).not.toThrow();
  expect(() => assertUnlimited(ring, { keyFile: limited })).toThrow('is limited to plan');
  expect(() => assertUnlimited(ringOf(operator), { keyFile: operator })).not.toThrow();
  expect(ringOf(operator).shared?.enabled?.hasSigned('x', ring.signText('x'))).toBe(false);
  pinOperatorKey(folder, ring, () => {});
  expect(() => assertCanRecover(folder, ring, {})).toThrow('the given key is a limited key');
  expect(() => assertCanRecover(folder, ringOf(operator), {})).not.toThrow();
});

test('a limited key file can be rotated, but does not replace the operator key file in a rotation', () => {
  const { node, operator, limited } = files();
  expect(() => rotateKeys([node, limited])).toThrow(operator);
  for (const _ of [1, 2, 3]) rotateKeys([node, operator, limited]);
  const sealed = ringOf(limited).seal(message, 'operator');
  expect(ringOf(node).open(sealed)).toEqual({
    by: 'operator',
    limits,
    keyName: `k${made}.limited`,
  });
});

test('a limited key is rejected after its file was omitted from a rotation', () => {
  const { node, operator, limited } = files();
  for (const _ of [1, 2, 3]) rotateKeys([node, operator]);
  const sealed = ringOf(limited).seal(message, 'operator');
  expect(ringOf(node).open(sealed)).toEqual({ fault: 'unknown key' });
});

test('no repair makes a revoked key valid again', () => {
  const { node, operator, limited } = files();
  for (const _ of [1, 2, 3]) rotateKeys([node, operator]);
  expect(() => repairKeys(node, [limited])).toThrow('revoked');
  expect(() => repairKeys(operator, [limited])).toThrow('revoked');
  expect(() => repairKeys(limited, [node])).toThrow('older');
});

test('nodes, gateways and rotations reject a revoked key that was given the current secret', () => {
  const { node, operator, limited } = files();
  for (const _ of [1, 2, 3]) rotateKeys([node, operator]);
  const edited = { ...contentOf(limited), district: contentOf(node).district };
  const ring = new Keyring('town', toKeySet(edited));
  expect(ringOf(node).open(ring.seal(message, 'operator'))).toEqual({ fault: 'forged' });
  for (const grant of [ring.grant, `${ring.grant}.1.${ring.signText('1')}`]) {
    expect(ringOf(node).verifySigner('text', ring.signText('text'), grant)).toBeUndefined();
  }
  writeFileSync(limited, JSON.stringify(edited));
  expect(() => rotateKeys([node, operator, limited])).toThrow('revoked');
});

test('a key that missed only some steps can be repaired, and one created later is valid', () => {
  const { node, operator, limited } = files();
  rotateKeys([node, operator, limited]);
  for (const _ of [2, 3]) rotateKeys([node, operator]);
  repairKeys(node, [limited]);
  createLimitedKey(operator, `${limited}.2`, { commands: ['plan'], intersections: ['a3'] });
  for (const file of [limited, `${limited}.2`]) {
    expect(ringOf(node).open(ringOf(file).seal(message, 'operator'))).toMatchObject({ limits });
  }
});

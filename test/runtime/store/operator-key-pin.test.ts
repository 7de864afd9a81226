/** Tests which keys are authorised to recover a store. */
import { mkdirSync, mkdtempSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import { newKeyPair } from '../../../runtime/keys/holders/key-pair.ts';
import { newDistrictKey, toKeySet } from '../../../runtime/keys/shared/shared-key-file.ts';
import {
  assertCanRecover,
  pinKeyRecords,
  pinOperatorKey,
} from '../../../runtime/store/operator-key-pin.ts';
import { removeFolder } from '../../remove-folder.ts';
import { type GrantFields, TestRoot } from '../keys/test-root.ts';

let data: string;
beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), 'greenwave-operators-'));
});
afterEach(() => removeFolder(data));

const district = [newDistrictKey('seal')];
const ring = (operator?: { public: string; private?: string }) =>
  new Keyring('town', toKeySet({ district, ...(operator && { operator }) }));
const operator = newKeyPair();
const nodeKeyring = ring({ public: operator.public });
const operatorKeyring = ring(operator);
const pin = (keyring?: Keyring) => pinOperatorKey(data, keyring, expect.fail);

test('if the district has an operator key, a store can be recovered only with that key', {
  tags: 'posix',
}, () => {
  pin(nodeKeyring);
  expect(statSync(join(data, 'OPERATORS')).mode & 0o777).toBe(0o600);
  expect(() => assertCanRecover(data, operatorKeyring, {})).not.toThrow();
  expect(() => assertCanRecover(data, undefined, {})).toThrow(
    /requires the district's operator key: pass it/,
  );
  expect(() => assertCanRecover(data, nodeKeyring, {})).toThrow(
    /the given key is a node key: pass it/,
  );
  expect(() => assertCanRecover(data, ring(newKeyPair()), {})).toThrow(
    /the given key is a different operator key/,
  );
  expect(() => assertCanRecover(data, undefined, { insecure: true })).not.toThrow();
});

test('recovery requires no key if the node last ran without an operator key', () => {
  expect(() => assertCanRecover(data, undefined, {})).not.toThrow();
  pin(ring());
  expect(() => assertCanRecover(data, undefined, {})).not.toThrow();
  pin(nodeKeyring);
  pin(undefined);
  expect(() => assertCanRecover(data, undefined, {})).not.toThrow();
});

test('an unreadable pin file prevents recovery', () => {
  mkdirSync(join(data, 'OPERATORS'));
  expect(() => assertCanRecover(data, operatorKeyring, {})).toThrow(/OPERATORS cannot be read/);
});

test('an unwritable directory is reported and is not fatal', () => {
  const reports: string[] = [];
  pinOperatorKey(join(data, 'none'), nodeKeyring, (message) => reports.push(message));
  expect(reports).toEqual([
    expect.stringMatching(/OPERATORS cannot be written: no such directory/),
  ]);
});

test('recovery requires the permission recover, according to the records beside the store', async () => {
  const keys = new TestRoot('town');
  const mayRecover: GrantFields = { role: 'person', commands: ['recover'] };
  const board = keys.createKeyring('n1', { role: 'board' });
  onTestFinished(pinKeyRecords(data, board, expect.fail));
  board.registry.add([keys.revoke('lost')]);
  const recover = (keyring?: Keyring) => () => assertCanRecover(data, keyring, {});
  await vi.waitFor(
    () => expect(recover(keys.createKeyring('lost', mayRecover))).toThrow(/revoked/),
    10_000,
  );
  expect(recover(keys.createKeyring('ann', mayRecover))).not.toThrow();
  expect(recover(keys.createKeyring('administrator'))).not.toThrow();
  for (const [keyring, reason] of [
    [undefined, /is required/],
    [operatorKeyring, /is required/],
    [board, /may not issue recover/],
    [keys.createKeyring('bob', { role: 'person', commands: ['clear'] }), /may not issue recover/],
    [keys.createKeyring('eve', { ...mayRecover, intersections: ['x1'] }), /only for x1/],
    [keys.createKeyring('old', { ...mayRecover, expiresMs: 1 }), /expired/],
    [new TestRoot('town', 'other').createKeyring('administrator'), /another root/],
  ] as const)
    expect(recover(keyring)).toThrow(reason);
  expect(() => assertCanRecover(data, undefined, { insecure: true })).not.toThrow();
});

test('the key of a root that the host has never seen does not replace the operator key', () => {
  pin(nodeKeyring);
  const administrator = new TestRoot('town').createKeyring('administrator');
  expect(() => assertCanRecover(data, administrator, {})).toThrow(/a different operator key/);
});

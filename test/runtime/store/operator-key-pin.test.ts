/** Tests which keys are authorised to recover a store. */
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { keySetOf, newDistrictKey, newOperatorKey } from '../../../runtime/keys/key-file.ts';
import { assertOperatorOf, noteOperators } from '../../../runtime/store/operator-key-pin.ts';
import { Keyring } from '../../../transport/keyring.ts';

let data: string;
beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), 'greenwave-operators-'));
});
afterEach(() => rmSync(data, { recursive: true }));

const district = [newDistrictKey('seal')];
const ring = (operator?: { public: string; private?: string }) =>
  new Keyring('town', keySetOf({ district, ...(operator && { operator }) }));
const operator = newOperatorKey();
const ofNodes = ring({ public: operator.public });
const ofOperators = ring(operator);
const note = (keyring?: Keyring) => noteOperators(data, keyring, expect.fail);

test('if the district has an operator key, a store can be recovered only with that key', () => {
  note(ofNodes);
  expect(statSync(join(data, 'OPERATORS')).mode & 0o777).toBe(0o600);
  expect(() => assertOperatorOf(data, ofOperators, {})).not.toThrow();
  expect(() => assertOperatorOf(data, undefined, {})).toThrow(
    /requires the district's operator key: pass it/,
  );
  expect(() => assertOperatorOf(data, ofNodes, {})).toThrow(/the given key is a node key: pass it/);
  expect(() => assertOperatorOf(data, ring(newOperatorKey()), {})).toThrow(
    /the given key is a different operator key/,
  );
  expect(() => assertOperatorOf(data, undefined, { insecure: true })).not.toThrow();
});

test('recovery requires no key if the node last ran without an operator key', () => {
  expect(() => assertOperatorOf(data, undefined, {})).not.toThrow();
  note(ring());
  expect(() => assertOperatorOf(data, undefined, {})).not.toThrow();
  note(ofNodes);
  note(undefined);
  expect(() => assertOperatorOf(data, undefined, {})).not.toThrow();
});

test('an unreadable pin file prevents recovery', () => {
  mkdirSync(join(data, 'OPERATORS'));
  expect(() => assertOperatorOf(data, ofOperators, {})).toThrow(/OPERATORS cannot be read/);
});

test('an unwritable directory is reported and is not fatal', () => {
  const told: string[] = [];
  noteOperators(join(data, 'none'), ofNodes, (message) => told.push(message));
  expect(told).toEqual([expect.stringMatching(/OPERATORS cannot be written: no such directory/)]);
});

/** A key that operators have limited orders what they allowed, and nothing else. */
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { makeKeys, makeLimitedKey } from '../../../runtime/keys/key-creation.ts';
import { type KeyFile, keySetOf, readKeyFile } from '../../../runtime/keys/key-file.ts';
import { rotate } from '../../../runtime/keys/key-rotation.ts';
import { assertOperator, assertUnlimited } from '../../../runtime/keys/keyring.ts';
import { assertOperatorOf, noteOperators } from '../../../runtime/store/operator-key-pin.ts';
import { Keyring } from '../../../transport/keyring.ts';
import { bytesOf } from '../../transport/recording-handlers.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-limits-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
let made = 0;
const files = (intersections = ['a3']) => {
  made += 1;
  const [node = '', operator = ''] = makeKeys(join(folder, `k${made}.key`), true).files;
  const limited = join(folder, `k${made}.limited.key`);
  makeLimitedKey(operator, limited, { commands: ['plan'], intersections });
  return { node, operator, limited };
};
const ringOf = (file: string) => new Keyring('town', keySetOf(readKeyFile(file)));
const contentOf = (file: string) => JSON.parse(readFileSync(file, 'utf8')) as KeyFile;
const message = bytesOf('{"a":{}}');
const limits = { commands: ['plan'], intersections: ['a3'] };

test('nodes read the limits in each message that it signs', () => {
  const { node, limited } = files();
  const sealed = ringOf(limited).seal(message, 'operator');
  expect(ringOf(node).open(sealed)).toEqual({ by: 'operator', limits });
  expect(JSON.parse(Buffer.from(sealed).toString())).toMatchObject({ a: {} });
  expect(ringOf(limited).limits).toEqual(limits);
  const everywhere = files([]);
  expect(ringOf(everywhere.limited).limits).toEqual({ commands: ['plan'] });
});

test('it has no effect without its limits, with those of another key, or in another district', () => {
  const { node, operator, limited } = files();
  const set = keySetOf(readKeyFile(limited));
  const { grant: _, ...bare } = set;
  const opened = (keys: typeof set) =>
    ringOf(node).open(new Keyring('town', keys).seal(message, 'operator'));
  expect(opened(bare)).toEqual({ fault: 'forged' });
  const second = `${limited}.2`;
  makeLimitedKey(operator, second, { commands: ['order'], intersections: [] });
  const { grant = '' } = keySetOf(readKeyFile(second));
  expect(opened({ ...set, grant })).toEqual({ fault: 'forged' });
  const { grant: foreign = '' } = keySetOf(readKeyFile(files().limited));
  expect(opened({ ...set, grant: foreign })).toEqual({ fault: 'forged' });
  for (const text of ['', '.', 'x', `${grant}x`, grant.slice(1)]) {
    expect(opened({ ...set, grant: text })).toEqual({ fault: 'forged' });
  }
});

test('its file is refused when anything in it was exchanged', () => {
  const { limited } = files();
  const content = contentOf(limited);
  const { grant } = contentOf(files().limited).operator ?? {};
  const changed = join(folder, `changed${made}.key`);
  writeFileSync(changed, JSON.stringify({ ...content, operator: { ...content.operator, grant } }));
  chmodSync(changed, 0o600);
  expect(() => readKeyFile(changed)).toThrow('do not belong together');
});

test('it cannot limit others, clear latches or recover stores', () => {
  const { operator, limited } = files();
  const again = () =>
    makeLimitedKey(limited, `${limited}.2`, { commands: ['order'], intersections: [] });
  expect(again).toThrow('only the operators’ own key');
  const ring = ringOf(limited);
  expect(() => assertOperator(ring, { keyFile: limited })).not.toThrow();
  expect(() => assertUnlimited(ring, { keyFile: limited })).toThrow('is only for plan');
  expect(() => assertUnlimited(ringOf(operator), { keyFile: operator })).not.toThrow();
  expect(ringOf(operator).hasSigned('x', ring.signed('x'))).toBe(false);
  noteOperators(folder, ring, () => {});
  expect(() => assertOperatorOf(folder, ring, {})).toThrow('this one has limits');
  expect(() => assertOperatorOf(folder, ringOf(operator), {})).not.toThrow();
});

test('it takes part in rotations, but does not stand for the operators', () => {
  const { node, operator, limited } = files();
  expect(() => rotate([node, limited])).toThrow(operator);
  for (const _ of [1, 2, 3]) rotate([node, operator, limited]);
  const sealed = ringOf(limited).seal(message, 'operator');
  expect(ringOf(node).open(sealed)).toEqual({ by: 'operator', limits });
});

test('whose file was left out of a rotation may order nothing more', () => {
  const { node, operator, limited } = files();
  for (const _ of [1, 2, 3]) rotate([node, operator]);
  const sealed = ringOf(limited).seal(message, 'operator');
  expect(ringOf(node).open(sealed)).toEqual({ fault: 'unknown key' });
});

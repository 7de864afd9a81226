/**
 * Tests the creation, rotation and validation of key files. Only the owner may read a key file, and
 * error messages never contain a secret.
 */
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { createKeys } from '../../../runtime/district/keys/administration/shared-key-creation.ts';
import {
  repairKeys,
  rotateKeys,
} from '../../../runtime/district/keys/administration/shared-key-rotation.ts';
import { formatLocalCommand } from '../../../runtime/io/local-command.ts';
import { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import { readKeyFile } from '../../../runtime/keys/key-file.ts';
import { assertOperator, loadKeyring, watchKeyFile } from '../../../runtime/keys/keyring.ts';
import { type KeyFile, toKeySet } from '../../../runtime/keys/shared/shared-key-file.ts';
import { removeFolder } from '../../remove-folder.ts';
import { bytesOf } from '../../transport/recording-handlers.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-keys-'));
afterAll(() => removeFolder(folder));
let made = 0;
const newFile = () => {
  made += 1;
  return join(folder, `k${made}.key`);
};
const pair = () => {
  const [node = '', operator = ''] = createKeys(newFile(), true).files;
  return { node, operator };
};
const ringOf = (file: string) => new Keyring('town', toKeySet(readKeyFile(file)));
const message = bytesOf('{"a":1}');
const contentOf = (file: string) => JSON.parse(readFileSync(file, 'utf8')) as KeyFile;
const put = (content: unknown): string => {
  const file = newFile();
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
  chmodSync(file, 0o600);
  return file;
};

describe('greenwave key', () => {
  test('creates a node key file and an operator key file that only their owner can read', {
    tags: 'posix',
  }, () => {
    const { node, operator } = pair();
    expect(operator).toBe(node.replace('.key', '.operator.key'));
    for (const file of [node, operator]) expect(statSync(file).mode & 0o777).toBe(0o600);
    const [ofNode, ofOperator] = [ringOf(node), ringOf(operator)];
    expect(ofNode.isOperator).toBe(false);
    expect(ofNode.open(ofOperator.seal(message, 'operator'))).toEqual({ by: 'operator' });
    expect(ofOperator.open(ofNode.seal(message, 'node'))).toEqual({ by: 'node' });
    expect(contentOf(node).operator).not.toHaveProperty('private');
  });

  test('never overwrites an existing file', () => {
    const { node } = pair();
    const before = readFileSync(node);
    expect(() => createKeys(node, true)).toThrow('already exists');
    expect(() => createKeys(node, false)).toThrow('already exists');
    expect(readFileSync(node)).toEqual(before);
  });

  test('never creates the same key twice', () => {
    const keys = Array.from({ length: 20 }, () => createKeys(newFile(), false).key);
    expect(new Set(keys).size).toBe(20);
  });
});

describe('a key rotation', () => {
  test('has three steps, and hosts that are one step apart can authenticate each other', () => {
    const { node, operator } = pair();
    const rings = [ringOf(node)];
    for (const step of [1, 2, 3]) {
      expect(rotateKeys([node, operator]).step).toBe(step);
      rings.push(ringOf(node));
    }
    for (const [index, ring] of rings.slice(1).entries()) {
      const before = rings[index] as Keyring;
      expect(ring.open(before.seal(message, 'node'))).toEqual({ by: 'node' });
      expect(before.open(ring.seal(message, 'node'))).toEqual({ by: 'node' });
    }
    const [first, , , last] = rings as [Keyring, Keyring, Keyring, Keyring];
    expect(last.open(first.seal(message, 'node'))).toEqual({ fault: 'unknown key' });
    expect(ringOf(operator).isOperator).toBe(true);
    expect(rotateKeys([node, operator]).step).toBe(1);
  });

  test('changes either all files or none', () => {
    const [one, other] = [pair(), pair()];
    expect(() => rotateKeys([one.node, other.node])).toThrow('contain different keys');
    const before = contentOf(one.operator);
    rotateKeys([one.node, one.operator]);
    writeFileSync(one.operator, JSON.stringify(before));
    const repair = formatLocalCommand({ name: 'key repair', operands: [one.node, one.operator] });
    expect(() => rotateKeys([one.node, one.operator])).toThrow(repair);
    expect(() => rotateKeys([one.operator, one.node])).toThrow(repair);
    expect(contentOf(one.operator)).toEqual(before);
  });

  test('changes no file if one of them cannot be replaced', () => {
    const { node, operator } = pair();
    const before = readFileSync(node);
    mkdirSync(`${operator}.new`);
    expect(() => rotateKeys([node, operator])).toThrow(`${operator} cannot be written`);
    expect(readFileSync(node)).toEqual(before);
  });

  test.skipIf(process.getuid?.() !== 0)('preserves file ownership when run by root', () => {
    const { node, operator } = pair();
    chownSync(node, 4711, 4712);
    rotateKeys([node, operator]);
    expect(statSync(node)).toMatchObject({ uid: 4711, gid: 4712 });
    expect(statSync(node).mode & 0o777).toBe(0o600);
    expect(statSync(operator).uid).toBe(0);
  });

  test('that missed the operator key file can be repaired, and the operator key remains valid', () => {
    const { node, operator } = pair();
    const former = contentOf(operator);
    for (const _ of [1, 2, 3]) rotateKeys([node, operator]);
    writeFileSync(operator, JSON.stringify(former));
    expect(ringOf(node).open(ringOf(operator).seal(message, 'operator'))).toEqual({
      fault: 'unknown key',
    });
    repairKeys(node, [operator]);
    expect(ringOf(node).open(ringOf(operator).seal(message, 'operator'))).toEqual({
      by: 'operator',
    });
    const other = pair();
    expect(() => repairKeys(node, [other.operator])).toThrow('belongs to another district');
  });

  test('is rejected without the operator key file, because operators would be locked out', () => {
    const { node, operator } = pair();
    const before = contentOf(node);
    expect(() => rotateKeys([node])).toThrow(
      formatLocalCommand({ name: 'key rotate', operands: [node, operator] }),
    );
    expect(contentOf(node)).toEqual(before);
  });

  test('needs only one file if there is no separate operator key', () => {
    const node = newFile();
    createKeys(node, false);
    expect(rotateKeys([node]).step).toBe(1);
  });

  test('is picked up by running processes, which keep their keys if the file is rejected', {
    tags: 'posix',
  }, async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const { node, operator } = pair();
    const ring = ringOf(node);
    const reported: string[] = [];
    const stop = watchKeyFile(ring, node, (text) => reported.push(text));
    const pollUntilReports = (count: number) =>
      vi.waitFor(() => {
        vi.runOnlyPendingTimers();
        expect(reported).toHaveLength(count);
      }, 30_000);
    rotateKeys([node, operator]);
    await pollUntilReports(1);
    expect(reported[0]).toMatch(
      /reloaded the keys from .*: [0-9a-f]{8} \(seal\), [0-9a-f]{8} \(accept\)/,
    );
    const sealed = ring.seal(message, 'node');
    chmodSync(node, 0o644);
    await pollUntilReports(2);
    expect(reported[1]).toMatch(/keeping the current keys: .* is accessible to other users/);
    expect(ring.open(sealed)).toEqual({ by: 'node' });
    stop();
  });
});

describe('a key file is rejected', () => {
  test.each([0o640, 0o604, 0o620, 0o644, 0o666])('if its mode is %o', { tags: 'posix' }, (mode) => {
    const { node } = pair();
    chmodSync(node, mode);
    expect(() => readKeyFile(node)).toThrow(/is accessible to other users .*chmod 600/);
  });

  const whole = (): KeyFile => contentOf(pair().node);
  test.each([
    [
      'invalid JSON',
      (): unknown => 'secret-word',
      /:1:1 is not valid JSON: strings must be in double quotes$/,
    ],
    ['a value that is not an object', (): unknown => [], /1 problem.*\n.*object/],
    [
      'a short secret',
      () => {
        const file = whole();
        return { ...file, district: [{ ...file.district[0], secret: 'secret-word' }] };
      },
      /district\[0\]\.secret/,
    ],
    [
      'an id that does not match the secret',
      () => {
        const file = whole();
        return { ...file, district: [{ ...file.district[0], id: '00000000' }] };
      },
      /district\[0\]\.id: does not match the secret/,
    ],
    [
      'two keys with the use `seal`',
      () => {
        const [one, other] = [whole(), whole()];
        return { district: [...one.district, ...other.district] };
      },
      /exactly one key must have "use": "seal"/,
    ],
    [
      'three keys',
      () => ({ district: [...whole().district, ...whole().district, ...whole().district] }),
      /district/,
    ],
    [
      'mismatched public and private operator keys',
      () => {
        const [one, other] = [pair(), pair()];
        const { operator } = contentOf(one.operator);
        return {
          ...whole(),
          operator: { ...operator, public: contentOf(other.operator).operator?.public },
        };
      },
      /the public and private keys do not match/,
    ],
    ['an unknown property', () => ({ ...whole(), zork: 'secret-word' }), /zork|additional/],
  ] as const)('if it contains %s, and the error reveals no secret', (_, content, reason) => {
    const file = put(content());
    let reported = '';
    try {
      readKeyFile(file);
    } catch (error) {
      reported = (error as Error).message;
    }
    expect(reported).toMatch(reason);
    expect(reported).not.toContain('secret-word');
    for (const { secret } of (content() as Partial<KeyFile>).district ?? []) {
      expect(reported).not.toContain(secret);
    }
  });

  test('if it is a directory, missing or too large', () => {
    expect(() => readKeyFile(folder)).toThrow(/is not a regular file|EISDIR/);
    expect(() => readKeyFile(join(folder, 'none'))).toThrow('does not exist');
    expect(() => readKeyFile(put(' '.repeat(1_100_000)))).toThrow('too large for a key file');
  });
});

describe('a command', () => {
  test('requires a key on a non-loopback interface, and explains how to create one', () => {
    expect(() => loadKeyring('town', '10.0.0.7', {})).toThrow(/greenwave key init.*--insecure/);
    expect(loadKeyring('town', '10.0.0.7', { insecure: true })).toBeUndefined();
    expect(loadKeyring('town', '127.3.0.7', {})).toBeUndefined();
    const { node } = pair();
    expect(loadKeyring('town', '10.0.0.7', { keyFile: node })).toBeInstanceOf(Keyring);
    expect(() => loadKeyring('town', '10.0.0.7', { keyFile: node, insecure: true })).toThrow(
      'are mutually exclusive',
    );
  });

  test('for operators requires the operator key if the district has one', () => {
    const { node, operator } = pair();
    expect(() => assertOperator(ringOf(node), { keyFile: node })).toThrow(
      'requires the operator key',
    );
    expect(() => assertOperator(ringOf(operator), { keyFile: operator })).not.toThrow();
    const [alone = ''] = createKeys(newFile(), false).files;
    expect(() => assertOperator(ringOf(alone), { keyFile: alone })).not.toThrow();
    expect(() => assertOperator(undefined, {})).not.toThrow();
  });
});

/** Checks that the key files and key records of earlier releases open, and keep their meaning. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { findHostProblem, readHostRecords } from '../../runtime/keys/host-records.ts';
import { findOwnKeyProblem, loadOptionalKeyring } from '../../runtime/keys/keyring.ts';
import { persistRegistry } from '../../runtime/keys/registry-file.ts';
import { removeFolder } from '../remove-folder.ts';
import { RELEASES, unpackKeys } from './releases.ts';

const CLEAR = { command: 'clear', intersections: ['x1'] } as const;

const unpack = (release: string, kind: Parameters<typeof unpackKeys>[1]) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-released-'));
  unpackKeys(release, kind, folder);
  vi.stubEnv('STATE_DIRECTORY', join(folder, 'state'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    return removeFolder(folder);
  });
  const open = (name: string): Keyring =>
    loadOptionalKeyring('town', { keyFile: join(folder, `${name}.key`) }) ?? expect.unreachable();
  return { folder, open };
};

/** Returns what a cabinet concludes from a command that a key has signed. */
const verify = (cabinet: Keyring, signer: Keyring) =>
  cabinet.verifySigner('command', signer.signText('command'), signer.grant);

// The archives keep the modes of the key files.
describe('key files', { tags: ['posix'] }, () => {
  test.each(RELEASES)('a node key of $release accepts its operator key', ({ release }) => {
    const { open } = unpack(release, 'shared');
    const [node, operator] = [open('town'), open('town.operator')];
    expect([node.isOperator, operator.isOperator]).toEqual([false, true]);
    const mac = operator.shared?.file.computeTextMac('text') ?? '';
    expect(node.shared?.enabled?.verifyTextMac('text', mac)).toBe(true);
    expect(verify(node, operator)).toBeDefined();
  });

  // The first release had no restricted keys.
  test.each(RELEASES.slice(1))('a restricted key of $release keeps its limits', ({ release }) => {
    const { open } = unpack(release, 'shared');
    expect(verify(open('town'), open('ann'))).toMatchObject({ limits: { commands: ['order'] } });
  });

  test.each(['b24fcc5', '3d23667', 'abded2e'])(
    'the holders’ keys of %s keep their roles, and a stored revocation holds',
    (release) => {
      const { open } = unpack(release, 'holders');
      expect(['root', 'admin', 'n1', 'ann', 'city'].map((name) => open(name).holder?.role)).toEqual(
        ['root', 'administrator', 'board', 'person', 'gateway'],
      );
      expect(verify(open('n1'), open('ann'))).toMatchObject({
        limits: { commands: ['order', 'clear'] },
      });
      expect(verify(open('n1'), open('eve'))).toBeUndefined();
    },
  );

  test.each(['store/KEYS', 'latch.descriptions/x1.keys'])(
    'the records of b24fcc5 in %s refuse only the revoked key',
    (file) => {
      const { folder, open } = unpack('b24fcc5', 'holders');
      const records = readHostRecords(join(folder, file)) ?? expect.unreachable();
      expect(findHostProblem(records, open('ann'), CLEAR)).toBeUndefined();
      expect(findHostProblem(records, open('eve'), CLEAR)).toMatch(/revoked/);
    },
  );

  test('a board that b24fcc5 migrated finds its own key, and the shared keys stay disabled', async () => {
    const { open } = unpack('b24fcc5', 'migrated');
    const board = open('town');
    await persistRegistry(board, { name: 'n1' })();
    expect(board.holder).toMatchObject({ role: 'board', name: 'n1' });
    expect(verify(board, open('admin'))).toBeDefined();
    expect(findOwnKeyProblem(open('town.operator'))).toMatch(/disabled/);
  });
});

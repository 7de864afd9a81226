/** Tests which keys clear the latch of a real lamp driver, to which a node passes key records. */
import { once } from 'node:events';
import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { latchFile, writeLatch } from '../../cabinet/file-latch.ts';
import { readSocketLines } from '../../cabinet/host/lines.ts';
import { connectLocal } from '../../platform/local-socket.ts';
import {
  formatClearChallenge,
  LAMP_LINE_BYTES_MAX,
  parseLineFromDriver,
  serialiseLampLine,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
import { digestOf } from '../../protocol/digest.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { createKeys } from '../../runtime/district/keys/administration/shared-key-creation.ts';
import { locateDriverKeys } from '../../runtime/district/lamp-driver/driver-keys.ts';
import { lampsAt } from '../../runtime/district/lamp-driver/lamp-driver-client.ts';
import { runLamps } from '../../runtime/district/lamp-driver/run-lamp-driver.ts';
import { clearLatch } from '../../runtime/district/operator/clear-latch.ts';
import { hashText } from '../../runtime/keys/holders/key-pair.ts';
import { KeyRegistry } from '../../runtime/keys/holders/key-registry.ts';
import { signRecord } from '../../runtime/keys/holders/signed-record.ts';
import { loadOptionalKeyring } from '../../runtime/keys/keyring.ts';
import { RETRY_INTERVAL_MS } from '../../runtime/start-up-retry.ts';
import { quickDistrictFile, temporaryFolder } from '../cabinet/quick-district.ts';
import { type GrantFields, TestRoot } from './keys/test-root.ts';

const SOON = 15_000;
const ID = 'crossing';
const keys = new TestRoot('quick');
const MAY_CLEAR: GrantFields = { role: 'person', commands: ['clear'] };
const BOARD_RECORDS = keys.createFile('n1', { role: 'board' }).records;

const setUp = () => {
  const folder = temporaryFolder();
  const district = readDistrict(quickDistrictFile(folder));
  const intersections = district.intersections.slice(0, 1);
  const paths = { socket: join(folder, 's'), latch: join(folder, 'latch') };
  const reports: string[] = [];
  const startDriver = async (
    keyFile: string | null = keys.writeFile(folder, 'n1', { role: 'board' }),
  ) => {
    const report = ({ message }: { message: string }) => reports.push(message);
    const lamps = await runLamps({
      district,
      intersections,
      ...paths,
      report,
      ...(keyFile && { keyFile }),
    });
    onTestFinished(lamps.end);
    return lamps;
  };
  /** Connects as the node, which passes these records. */
  const connectNode = (records: readonly string[]) => {
    const digests: (string | undefined)[] = [];
    const ignore = () => {};
    const port = lampsAt({ door: { path: paths.socket } })(
      { node: 'n1', intersection: ID, incarnation: 1, digest: digestOf(intersections[0]) },
      {
        ready: ignore,
        lost: ignore,
        shown: ignore,
        input: ignore,
        accepted: ignore,
        outlived: ignore,
        refused: expect.fail,
        keysStored: (digest) => digests.push(digest),
      },
    );
    onTestFinished(() => port.close());
    port.setKeyRecords?.(records);
    const waitForDigestOf = (expected: readonly string[]) => {
      const registry = new KeyRegistry({ root: keys.root.public });
      registry.add(expected);
      return vi.waitFor(() => expect(digests.at(-1)).toBe(registry.digest), SOON);
    };
    return { port, digests, waitForDigestOf };
  };
  /** Returns `cleared`, or the reason for the refusal. */
  const clear = (keyFile?: string) =>
    clearLatch(district, ID, { ...paths, ...(keyFile && { keyFile }) }).then(
      ({ refused, isCleared }) => refused ?? (isCleared ? 'cleared' : 'not latched'),
      ({ message }: Error) => message,
    );
  const latch = () => writeLatch(latchFile(paths.latch, ID), 'a relay');
  return { folder, paths, reports, startDriver, connectNode, clear, latch };
};

/** Requests a challenge, and returns a function that answers it without the client's own checks. */
const beginClear = async (path: string, name: string, fields: GrantFields, root = keys) => {
  const socket = connectLocal({ path });
  onTestFinished(() => void socket.destroy());
  readSocketLines(socket, (text) => socket.emit('line', parseLineFromDriver(text)));
  socket.write(serialiseLampLine({ type: 'lamps.clear', intersection: ID }));
  const [{ nonce }] = await once(socket, 'line');
  return async (signer = root.createKeyring(name, fields)) => {
    const proof = signer.signText(formatClearChallenge(ID, nonce));
    const { grant = '' } = root.createKeyring(name, fields);
    socket.write(serialiseLampLine({ type: 'lamps.clear', intersection: ID, proof, grant }));
    const [{ refused }] = await once(socket, 'line');
    return refused ?? 'cleared';
  };
};

test('a driver clears its latch only for a valid key with that permission at its intersection', async () => {
  const { paths, startDriver, latch, clear, folder } = setUp();
  await latch();
  await startDriver();
  const attempt = async (name: string, fields: GrantFields, root = keys) =>
    (await beginClear(paths.socket, name, fields, root))();
  expect(await attempt('n2', { role: 'board' })).toMatch(/may not issue clear/);
  expect(await attempt('a', { role: 'person', commands: ['order'] })).toMatch(
    /may not issue clear/,
  );
  expect(await attempt('b', { ...MAY_CLEAR, intersections: ['second'] })).toMatch(
    /only for second/,
  );
  expect(await attempt('c', { ...MAY_CLEAR, expiresMs: 1 })).toMatch(/expired/);
  expect(await attempt('d', MAY_CLEAR, new TestRoot('quick', 'other'))).toMatch(/another root/);
  const answer = await beginClear(paths.socket, 'e', MAY_CLEAR);
  expect(await answer(keys.createKeyring('n1', { role: 'board' }))).toMatch(/signature is invalid/);
  expect(await clear(keys.writeFile(folder, 'f', { ...MAY_CLEAR, intersections: [ID] }))).toBe(
    'cleared',
  );
});

test('a revoked key clears nothing: on an open connection, with the driver stopped, and after a restart without the node', async () => {
  const { paths, startDriver, connectNode, latch, clear, folder } = setUp();
  await latch();
  const lamps = await startDriver();
  const [ann, bob] = ['ann', 'bob'].map((name) => keys.writeFile(folder, name, MAY_CLEAR));
  const answer = await beginClear(paths.socket, 'ann', MAY_CLEAR);
  const node = connectNode(BOARD_RECORDS);
  await node.waitForDigestOf(BOARD_RECORDS);
  // This record is longer than a line.
  const kept = Array.from({ length: 4_500 }, (_, k) => hashText(`${k}`));
  const records = [...BOARD_RECORDS, keys.revoke('ann', kept)];
  expect(records.at(-1)?.length).toBeGreaterThan(LAMP_LINE_BYTES_MAX);
  node.port.setKeyRecords?.(records);
  await node.waitForDigestOf(records);
  expect(await answer()).toBe('the key of ann is revoked');
  node.port.close();
  await lamps.end();
  expect(await clear(ann)).toBe('the key of ann is revoked');
  expect(await clear()).toMatch(/with the permission clear, is required/);
  expect(await clear(bob)).toBe('cleared');
  await latch();
  await startDriver();
  expect(await clear(ann)).toBe('the key of ann is revoked');
  expect(await clear(bob)).toBe('cleared');
});

test('a node cannot grant a key, because the driver verifies each record', async () => {
  const { startDriver, connectNode } = setUp();
  await startDriver();
  const board = keys.pairOf('n1');
  const grant = { kind: 'grant', key: keys.pairOf('eve').public, name: 'eve' } as const;
  const forged = [
    signRecord({ ...grant, role: 'administrator' }, board),
    signRecord({ ...grant, ...MAY_CLEAR }, board),
  ];
  const valid = [...BOARD_RECORDS, keys.revoke('ann')];
  await connectNode([...forged, 'no record', ...valid]).waitForDigestOf(valid);
});

test('a driver with a shared key file migrates, and the operator key clears until it is disabled', async () => {
  const { startDriver, connectNode, latch, clear, folder } = setUp();
  const [nodeFile = '', keyFile = ''] = createKeys(join(folder, 'town.key'), true).files;
  const issuer =
    loadOptionalKeyring('quick', { keyFile })?.shared?.file.migrationKeyPair ?? keys.root;
  const migration = signRecord({ kind: 'migration', root: keys.root.public }, issuer);
  const administrator = keys.writeFile(folder, 'administrator', undefined, []);
  const lamps = await startDriver(nodeFile);
  lamps.fail('a relay');
  expect(await clear(administrator)).toMatch(/another root/);
  const records = [migration, keys.appointment];
  const node = connectNode(records);
  await node.waitForDigestOf(records);
  for (const file of [administrator, keyFile]) {
    lamps.fail('a relay');
    expect(await clear(file)).toBe('cleared');
  }
  node.port.setKeyRecords?.([...records, keys.revoke('shared')]);
  await node.waitForDigestOf([...records, keys.revoke('shared')]);
  node.port.close();
  await lamps.end();
  await latch();
  expect(await clear(keyFile)).toMatch(/is required/);
  await startDriver(nodeFile);
  expect(await clear(keyFile)).toMatch(/is required/);
  expect(await clear(administrator)).toBe('cleared');
});

test('a driver whose stored records are damaged clears nothing until its node has connected', async () => {
  const { paths, reports, startDriver, connectNode, latch, clear, folder } = setUp();
  await latch();
  writeFileSync(locateDriverKeys(paths.latch, ID), '{"root":');
  await startDriver();
  const ann = keys.writeFile(folder, 'ann', MAY_CLEAR);
  expect(await clear(ann)).toMatch(/does not know which keys are revoked/);
  expect(reports).toContainEqual(expect.stringContaining('holds no key records'));
  await connectNode(BOARD_RECORDS).waitForDigestOf(BOARD_RECORDS);
  expect(await clear(ann)).toBe('cleared');
});

test('a driver does not replace records that it cannot read, and honours them after the repair', {
  tags: 'posix',
}, async () => {
  const { paths, startDriver, connectNode, latch, clear, folder } = setUp();
  await latch();
  const file = locateDriverKeys(paths.latch, ID);
  const records = [...BOARD_RECORDS, keys.grant('ann', MAY_CLEAR), keys.revoke('ann')];
  const target = join(folder, 'records');
  symlinkSync(folder, target);
  symlinkSync(target, file);
  await startDriver();
  const node = connectNode(BOARD_RECORDS);
  const ann = keys.writeFile(folder, 'ann', MAY_CLEAR);
  expect(await clear(ann)).toMatch(/cannot be cleared: .*crossing.keys cannot be read/);
  writeFileSync(`${target}.new`, JSON.stringify({ root: keys.root.public, records }));
  await sleep(2 * RETRY_INTERVAL_MS);
  renameSync(`${target}.new`, target);
  await node.waitForDigestOf(records);
  expect(await clear(ann)).toBe('the key of ann is revoked');
});

test('a driver that cannot store a revocation honours it, but confirms it only once it is stored', async () => {
  const { paths, reports, startDriver, connectNode, latch, clear, folder } = setUp();
  await latch();
  await startDriver();
  const node = connectNode(BOARD_RECORDS);
  await node.waitForDigestOf(BOARD_RECORDS);
  const draft = `${locateDriverKeys(paths.latch, ID)}.draft`;
  mkdirSync(draft);
  const records = [...BOARD_RECORDS, keys.grant('ann', MAY_CLEAR), keys.revoke('ann')];
  node.port.setKeyRecords?.(records);
  await vi.waitFor(() => expect(reports.join()).toContain('records cannot be stored'), SOON);
  expect(await clear(keys.writeFile(folder, 'ann', MAY_CLEAR))).toMatch(/revoked/);
  await node.waitForDigestOf(BOARD_RECORDS);
  rmSync(draft, { recursive: true });
  await node.waitForDigestOf(records);
});

test('a driver without keys reports that it has nothing to confirm', async () => {
  const { startDriver, connectNode } = setUp();
  await startDriver(null);
  const { digests } = connectNode(BOARD_RECORDS);
  await vi.waitFor(() => expect(digests).toEqual([undefined]), SOON);
});

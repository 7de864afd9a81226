/** Tests the key that a gateway generates for a migration, and damage to what it has stored. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { persistGatewayKeys } from '../../../runtime/keys/gateway-key.ts';
import { signRecord } from '../../../runtime/keys/holders/signed-record.ts';
import { loadStoredRecords, recordFolder } from '../../../runtime/keys/registry-file.ts';
import { createRandom, mutateInput } from '../../../tools/fuzz/byte-mutator.ts';
import { SampleKeys } from '../../../tools/sample-keys.ts';

const town = new SampleKeys('town');
let state: string;
beforeEach(() => {
  state = mkdtempSync(join(tmpdir(), 'greenwave-gateway-key-'));
  vi.stubEnv('STATE_DIRECTORY', state);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(state, { recursive: true });
});

const start = (kind = 'city', address = '10.0.0.5') => {
  const keyring = town.sharedKeyring();
  const reports: string[] = [];
  loadStoredRecords(keyring);
  persistGatewayKeys(keyring, { kind, address, report: (text) => reports.push(text) });
  return { keyring, reports, flush: () => keyring.records.storage?.flush() };
};

const migrate = async () => {
  const gateway = start();
  const { records, registry } = gateway.keyring;
  records.createKey();
  const { key = '', name = '' } = records.status;
  const grant = signRecord({ kind: 'grant', role: 'gateway', key, name }, town.administrator);
  registry.add([town.migration(), town.appointment, grant]);
  await gateway.flush();
  return { ...gateway, key };
};

test('a migrated gateway keeps its key and its name at another address', async () => {
  const { key } = await migrate();
  const [moved, other] = [start('city', '10.0.0.6'), start('rsmp-x1')];
  await Promise.all([moved.flush(), other.flush()]);
  expect(moved.keyring.records.status).toMatchObject({ key, name: 'city-10.0.0.5' });
  expect(other.keyring.records.status.name).toBe('rsmp-x1-10.0.0.5');
  expect(other.keyring.holder).toBeUndefined();
});

test('a gateway reports its revocation once', async () => {
  const { keyring, key, reports, flush } = await migrate();
  const revocation = { kind: 'revocation' as const, key, grants: [], commands: [] };
  keyring.registry.add([signRecord(revocation, town.administrator)]);
  keyring.registry.add([town.grant('n1')]);
  await flush();
  expect(reports).toEqual([expect.stringContaining('city-10.0.0.5 is revoked')]);
});

test('a mutated stored file adds no record, and causes at most a clear error', async () => {
  const { keyring } = await migrate();
  const authentic = keyring.registry.records.map(({ text }) => text);
  const folder = recordFolder(keyring);
  const random = createRandom(63);
  expect(readdirSync(folder)).toHaveLength(4);
  for (const file of readdirSync(folder).map((name) => join(folder, name))) {
    const original = Uint8Array.from(readFileSync(file));
    for (let k = 0; k < 20; k += 1) {
      writeFileSync(file, mutateInput(random, [original]));
      let restarted: ReturnType<typeof start>;
      try {
        restarted = start();
      } catch (error) {
        expect(error).toBeInstanceOf(OperatorError);
        continue;
      }
      await restarted.flush();
      for (const { text } of restarted.keyring.registry.records) expect(authentic).toContain(text);
    }
    writeFileSync(file, original);
  }
});

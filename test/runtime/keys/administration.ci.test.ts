/** Tests the decisions of the key commands that need no running district. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { parseFutureTime, parsePastTime } from '../../../cli/options/key-options.ts';
import { formatListing, formatRevocation } from '../../../cli/output/holder-text.ts';
import { createAdHocDistrict } from '../../../runtime/district/ad-hoc/district.ts';
import {
  addHolders,
  initialiseKeys,
  listHolders,
  loadHolderKeyring,
  revokeHolder,
} from '../../../runtime/district/keys/administration/administration.ts';
import {
  computeConfirmation,
  type KeyReport,
} from '../../../runtime/district/keys/administration/confirmation.ts';
import {
  labelOf,
  resolveHolder,
} from '../../../runtime/district/keys/administration/holder-names.ts';
import { reviewAnnouncements } from '../../../runtime/district/keys/administration/key-announcements.ts';
import type { GrantRequest } from '../../../runtime/district/keys/administration/key-issuing.ts';
import {
  assertDecided,
  planRevocation,
} from '../../../runtime/district/keys/administration/revocation.ts';
import { newKeyPair } from '../../../runtime/keys/holders/key-pair.ts';
import { recordFolder } from '../../../runtime/keys/registry-file.ts';

const district = createAdHocDistrict(['n1', 'n2']);
const ANN: GrantRequest = { name: 'ann', role: 'person', commands: ['order'] };
let folder = '';

const fileOf = (name: string) => join(folder, `${name}.key`);
const optionsOf = (name: string) =>
  ({ keyFile: fileOf(name), interface: '127.0.0.1', wait: 1, offline: true, out: folder }) as const;
const keyringOf = (name: string) => loadHolderKeyring(district, optionsOf(name));
const add = async (wanted: GrantRequest[] | 'all boards', issuer = 'admin') =>
  addHolders(district, wanted, optionsOf(issuer));
const revoke = async (name: string, issuer = 'admin') =>
  revokeHolder(district, name, optionsOf(issuer));
const report = (fields: Partial<KeyReport>) => ({ host: '10.0.0.1', ...fields }) as KeyReport;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-keys-'));
  vi.stubEnv('XDG_STATE_HOME', join(folder, 'state'));
  await initialiseKeys(district, 'admin', folder);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

describe('adding keys', () => {
  test('repeating a command changes no file', async () => {
    await add([ANN]);
    const read = () => ['root', 'admin', 'ann'].map((name) => readFileSync(fileOf(name), 'utf8'));
    const before = read();
    await initialiseKeys(district, 'admin', folder);
    expect((await add([ANN])).keys).toMatchObject([{ isNew: false }]);
    expect(read()).toEqual(before);
  });

  test('a second root is not created beside the keys of the first', async () => {
    rmSync(fileOf('root'));
    await expect(initialiseKeys(district, 'admin', folder)).rejects.toThrow('already has keys');
    expect(() => readFileSync(fileOf('root'))).toThrow('ENOENT');
  });

  test('all boards are those without a valid key', async () => {
    await add([{ name: 'n1', role: 'board' }]);
    expect(await add('all boards')).toMatchObject({
      keys: [{ holder: { name: 'n2' } }],
      skipped: [{ name: 'n1' }],
    });
  });

  test.each<[GrantRequest, string, RegExp]>([
    [{ name: 'bob', role: 'administrator' }, 'admin', /only the root/],
    [{ name: 'bob', role: 'person' }, 'root', /only an administrator/],
    [{ name: 'bob', role: 'person' }, 'ann', /only an administrator/],
    [{ name: '../bob', role: 'person' }, 'admin', /cannot be named/],
    [{ name: 'operator', role: 'person' }, 'admin', /cannot be named/],
    [{ ...ANN, commands: ['clear'] }, 'admin', /other permissions/],
  ])('%j by %s is refused, and no other file is written', async (request, issuer, message) => {
    await add([ANN]);
    await expect(add([{ name: 'eve', role: 'person' }, request], issuer)).rejects.toThrow(message);
    expect(existsSync(fileOf('eve'))).toBe(false);
  });

  test('a name with a valid key is refused even if its file has moved', async () => {
    await add([ANN]);
    rmSync(fileOf('ann'));
    await expect(add([ANN])).rejects.toThrow(/already has a valid key/);
  });
});

describe('revoking keys', () => {
  test('repeating a revocation signs nothing, and never hits the replacement', async () => {
    await add('all boards');
    const { holder } = await revoke('n1');
    expect((await revoke('n1')).record).toBeUndefined();
    rmSync(fileOf('n1'));
    await add('all boards');
    await expect(revoke('n1')).rejects.toThrow(/several keys are named n1/);
    await revoke(labelOf(holder));
    expect(keyringOf('n1').holder?.isRevoked).toBe(false);
  });

  test('the last administrator, the own key and the root are not revoked', async () => {
    const plan = (name: string, issuer: string) => () => {
      const keyring = keyringOf(issuer);
      return planRevocation(keyring, resolveHolder(keyring.registry, name), undefined);
    };
    expect(plan('admin', 'root')).toThrow(/last known administrator/);
    expect(plan('root', 'admin')).toThrow(/root cannot be revoked/);
    await add([{ name: 'bob', role: 'administrator' }], 'root');
    expect(plan('admin', 'admin')).toThrow(/cannot revoke itself/);
    expect(plan('admin', 'root')).not.toThrow();
    await expect(revoke('admin', 'bob')).rejects.toThrow(/cannot be revoked offline/);
  });

  test.each([
    [false, ['admin']],
    [true, ['admin', 'ann']],
  ])('with --void-all %s, an administrator takes %j along, and no board', async (isAll, names) => {
    await add([ANN, { name: 'n1', role: 'board' }]);
    await add([{ name: 'bob', role: 'administrator' }], 'root');
    const keyring = keyringOf('bob');
    const { registry } = keyring;
    const plan = planRevocation(keyring, resolveHolder(registry, 'admin'), undefined, { isAll });
    registry.add([plan.record ?? '']);
    const revoked = registry.holders.filter(({ isRevoked }) => isRevoked);
    expect(revoked.map(({ name }) => name)).toEqual(names);
  });

  test('a key that has signed more than the grants of boards needs a decision', async () => {
    await add('all boards');
    await add([{ name: 'bob', role: 'administrator' }], 'root');
    const plan = () => {
      const keyring = keyringOf('bob');
      return planRevocation(keyring, resolveHolder(keyring.registry, 'admin'), undefined);
    };
    expect(() => assertDecided(plan(), {})).not.toThrow();
    await add([ANN]);
    expect(() => assertDecided(plan(), {})).toThrow(/the key of ann.*--void-all.*--keep-all/s);
    for (const decision of [{ keepAll: true }, { isAll: true }, { sinceMs: 0 }] as const)
      expect(() => assertDecided(plan(), decision)).not.toThrow();
  });

  test('without a leader, --keep-all revokes nothing instead of voiding all', async () => {
    await add([ANN]);
    const options = { ...optionsOf('admin'), keepAll: true } as const;
    await expect(revokeHolder(district, 'ann', options)).rejects.toThrow(/cannot be kept/);
    expect(keyringOf('ann').holder?.isRevoked).toBe(false);
  });

  test.each([
    ['ann', /^WARNING: no leader was reached, so all commands of this key would be void/],
    ['n1', /^WARNING: no leader was reached, so it is unknown whether the district has a majority/],
    ['reader', /^Would revoke/],
  ])('without a leader, a dry run for %s starts with what it risks', async (name, start) => {
    await add([ANN, { name: 'n1', role: 'board' }, { name: 'reader', role: 'person' }]);
    const result = await revokeHolder(district, name, { ...optionsOf('admin'), dryRun: true });
    expect(formatRevocation(result, undefined)).toMatch(start);
  });

  test('an offline list names the file of a damaged revocation', async () => {
    await add([ANN]);
    const { record } = await revoke('ann');
    const list = () => listHolders(district, optionsOf('admin'));
    expect((await list()).damagedRecords).toEqual([]);
    const stored = recordFolder(keyringOf('admin'));
    const [file = ''] = readdirSync(stored)
      .map((name) => join(stored, name))
      .filter((path) => readFileSync(path, 'utf8').trim() === record);
    truncateSync(file, 100);
    const listing = await list();
    expect(listing.damagedRecords).toEqual([file]);
    expect(formatListing(listing, undefined)).toMatch(/^WARNING: these records are damaged/);
  });

  test('a node, its driver and a gateway confirm separately', async () => {
    await add('all boards');
    await add([{ name: 'city', role: 'gateway' }]);
    const { registry } = keyringOf('admin');
    const { digest } = registry;
    const reports = [
      report({ from: 'n1', digest, driver: 'older' }),
      report({ from: 'n2', digest: 'older', driver: 'older' }),
      report({ from: 'operator-1', digest, name: 'city', key: newKeyPair().public }),
    ];
    expect(computeConfirmation(registry, ['n1', 'n2'], reports).confirmed).toEqual([
      { kind: 'node', name: 'n1' },
    ]);
  });
});

test('a migration grants a name only if nothing is in doubt', async () => {
  await add([{ name: 'n2', role: 'board' }]);
  await add([{ name: 'n4', role: 'board' }]);
  await revoke('n4');
  const announce = (name: string, from = name) => report({ from, name, key: newKeyPair().public });
  const reports = [
    ...['n1', 'n2', 'n3', 'n3', 'n4', 'n9'].map((name) => announce(name)),
    ...['city', 'rsmp', 'n5'].map((name) => announce(name, `operator-${name}`)),
    { ...announce('forged', 'operator-1'), claim: { proof: 'invalid' } },
  ];
  const candidates = reviewAnnouncements(
    { keyring: keyringOf('admin'), nodes: ['n1', 'n2', 'n3', 'n4', 'n5'], reports },
    { administrator: 'admin', gateways: new Map([['city', { commands: ['order'] }]]) },
  );
  expect(candidates.map(({ name, verdict }) => `${name}: ${verdict}`)).toEqual([
    'n1: new',
    'n2: name taken',
    'n3: two keys',
    'n3: two keys',
    'n4: revoked',
    'n9: not of the district',
    'city: new',
    'forged: permissions unknown',
    'n5: name taken',
    'rsmp: new',
  ]);
});

test.each(['7', '0d', '-1d', '2001-01-01', '2099-02-30', 'soon', '1e9d'])(
  '--expires %s is refused',
  (text) => expect(() => parseFutureTime(text)).toThrow(/It must be/),
);

test('a time is a duration from now, or a date', () => {
  expect((Date.now() - parsePastTime('2d')) / 86_400_000).toBeCloseTo(2, 2);
  expect(parseFutureTime('2099-01-02T03:04Z')).toBe(Date.UTC(2099, 0, 2, 3, 4));
});

/**
 * Tests that a failed write leaves no partial file, and that commands which root runs leave a
 * service's files to their owner. The disk is a small tmpfs, so the tests need root.
 */
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fileHardware } from '../../cabinet/hardware/file-hardware.ts';
import { replaceFile } from '../../platform/durable-file.ts';
import { writeOutputFiles } from '../../runtime/files/output-file.ts';
import { runDiskJob } from '../../runtime/io/disk-job.ts';
import { createKeyFile } from '../../runtime/keys/key-file.ts';
import { newDistrictKey } from '../../runtime/keys/shared/shared-key-file.ts';
import { quickCrossing } from '../cabinet/quick-district.ts';
import { ROOT } from '../source-text.ts';
import { discoveryPort, Sandbox } from './processes.ts';

const KILOBYTES = 256;
const OWNER = 54_321;
const LONG_TEXT = 'x'.repeat(2 * KILOBYTES * 1024);

let sandbox: Sandbox;
let disk: string;
let isMounted = false;
beforeEach(({ skip }) => {
  sandbox = new Sandbox();
  disk = sandbox.path('disk');
  mkdirSync(disk);
  const options = `size=${KILOBYTES}k,uid=${OWNER},gid=${OWNER},mode=700`;
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', options, 'none', disk], { stdio: 'ignore' });
    isMounted = true;
  } catch {
    isMounted = false;
    skip('needs permission to mount a tmpfs');
  }
  const discovery = { port: discoveryPort(0) };
  sandbox.file('town.json', { name: 'files', discovery, intersections: [quickCrossing()] });
});
afterEach(async () => {
  if (isMounted) execFileSync('umount', ['-l', disk]);
  await sandbox.clear();
});

const at = (name: string) => join(disk, name);
const listFiles = () => readdirSync(disk, { recursive: true, encoding: 'utf8' }).sort();
const fill = () => expect(() => writeFileSync(at('filler'), LONG_TEXT)).toThrow('ENOSPC');
const start = (...args: string[]) => sandbox.launch(args, { env: { STATE_DIRECTORY: disk } });

test.for<[string, (file: string) => unknown]>([
  ['a latch or a record', (file) => replaceFile(file, LONG_TEXT)],
  ['an output file', (path) => writeOutputFiles([{ path, contents: LONG_TEXT }], { force: true })],
  ['a log', (file) => runDiskJob({ kind: 'append', file, text: LONG_TEXT, bytesMax: 1e9 })],
  ['a report', () => runDiskJob({ kind: 'report', folder: disk, name: 'new', text: LONG_TEXT })],
  [
    'a key',
    () => createKeyFile(at('new'), { about: LONG_TEXT, district: [newDistrictKey('seal')] }),
  ],
])('a failed write of %s changes nothing', async ([, write]) => {
  writeFileSync(at('old'), 'earlier');
  await expect(async () => write(at('old'))).rejects.toThrow(/ENOSPC|disk is full/);
  expect([listFiles(), readFileSync(at('old'), 'utf8')]).toEqual([['old'], 'earlier']);
});

test('plain bulb files that cannot be written leave no directory behind', () => {
  fill();
  expect(() => fileHardware(disk, quickCrossing())).toThrow('ENOSPC');
  expect(listFiles()).toEqual(['filler']);
});

const [OTHER, SERVICES] = [OWNER + 1, OWNER + 2];

test.for([
  { user: 0, groups: [], before: [OTHER, OWNER, 0o600], after: [OTHER, OWNER, 0o600] },
  { user: 0, groups: [], before: [0, SERVICES, 0o640], after: [0, SERVICES, 0o640] },
  {
    user: OWNER,
    groups: [SERVICES],
    before: [OWNER, SERVICES, 0o640],
    after: [OWNER, SERVICES, 0o640],
  },
  {
    user: OWNER,
    groups: [SERVICES],
    before: [OTHER, SERVICES, 0o660],
    after: [OWNER, SERVICES, 0o660],
  },
  { user: OWNER, groups: [], before: [OWNER, SERVICES, 0o644], after: [OWNER, OWNER, 0o644] },
] as const)(
  'when user $user in $groups replaces an output file, its owner, group and mode $before become $after',
  ({ user, groups, before: [uid, gid, mode], after }) => {
    writeFileSync(at('old'), 'earlier');
    chownSync(at('old'), uid, gid);
    chmodSync(at('old'), mode);
    chmodSync(sandbox.folder, 0o755);
    const module = pathToFileURL(join(ROOT, 'runtime/files/output-file.ts'));
    const script = `const { writeOutputFiles } = await import('${module}');
      process.setgroups([${groups}]); process.setgid(${user}); process.setuid(${user});
      writeOutputFiles([{ path: process.argv[1], contents: 'later' }], { force: true });`;
    execFileSync(process.execPath, ['--input-type=module', '-e', script, at('old')]);
    const found = statSync(at('old'));
    expect([found.uid, found.gid, found.mode & 0o777, found.size]).toEqual([...after, 5]);
  },
);

test('a migration’s dry run on a full disk leaves no key, and succeeds once there is room', async () => {
  await start('key', 'town.key').ended();
  const node = start(
    'node',
    'town.json',
    'n1',
    '--key-file',
    'town.key',
    '--lamps',
    'own',
    '--json',
  );
  await node.fact('enrolment.enrolled');
  const dryRun = () =>
    start('key', 'migrate', 'town.json', '--dry-run', '--key-file', 'town.operator.key');
  const waitForAlarm = (standing: string) =>
    node.until(`keysNotStored to be ${standing}`, () =>
      node.lines.some(
        (line) =>
          line.kind === 'alarm' && line.alarm === 'keysNotStored' && line.standing === standing,
      ),
    );
  const listKeys = () => listFiles().filter((name) => name.includes('.key'));
  fill();
  const first = dryRun();
  await waitForAlarm('raised');
  first.signal('SIGTERM');
  expect(listKeys()).toEqual([]);
  rmSync(at('filler'));
  dryRun();
  await waitForAlarm('ended');
  expect(listKeys().map((name) => statSync(at(name)).size)).toEqual([44]);
});

test('inspections by root leave every file to the owner of the directory', async () => {
  const setUp = (...args: string[]) => sandbox.start('key', ...args).ended();
  await setUp('init', 'town.json');
  await setUp('add', 'town.json', '--all-boards', '--offline', '--key-file', 'admin.key');
  const options = ['--key-file', 'n1.key', '--lamps', 'own', '--data', at('store'), '--json'];
  const node = sandbox.start('node', 'town.json', 'n1', ...options);
  await node.fact('enrolment.enrolled');
  execFileSync('chown', ['-R', `${OWNER}:${OWNER}`, disk]);
  expect(await start('history', 'town.json', '--key-file', 'admin.key').ended()).toBe(0);
  const inspect = () => start('recover', 'town.json', 'n1', '--data', at('store')).ended();
  expect(await inspect()).toBe(2);
  node.signal('SIGTERM');
  await node.ended();
  expect(await inspect()).toBe(0);
  expect(listFiles()).toContainEqual(expect.stringMatching(/\.jws$/));
  expect(listFiles().filter((name) => statSync(at(name)).uid !== OWNER)).toEqual([]);
});

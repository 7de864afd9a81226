/** Tests a lone crossing whose store is damaged or late, with real processes. */
import { mkdirSync, readdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { openLevelStore } from '../../runtime/district/store/district-store.ts';
import { quickCrossing } from '../cabinet/quick-district.ts';
import { TestRoot } from '../runtime/keys/test-root.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const root = new TestRoot('lone');
let sandbox: Sandbox;
beforeEach(async () => {
  sandbox = new Sandbox();
  vi.stubEnv('STATE_DIRECTORY', sandbox.path('service'));
  const discovery = { port: discoveryPort(0) };
  sandbox.file('town.json', { name: 'lone', discovery, intersections: [quickCrossing()] });
  await (await openLevelStore(sandbox.path('store'), () => {})).close();
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await sandbox.clear();
});

const startNode = (data: string) => {
  const key = root.writeFile(sandbox.folder, 'n1', { role: 'board' });
  return sandbox.start('node', 'town.json', 'n1', '--data', data, '--key-file', key, '--json');
};
const waitForStatus = (node: Process, expected: string) =>
  node.until(expected, () =>
    node.lines.some((line) => line.kind === 'startup' && line.status === expected),
  );
const hasShownGreen = ({ lines }: Process) =>
  lines.some((line) => line.kind === 'lamps' && Object.values(line.lamps).includes('green'));
const clear = async (...args: string[]) => {
  const command = sandbox.start('clear', 'crossing', 'town.json', ...args);
  return { code: await command.ended(), text: command.stdout + command.stderr };
};

test('only the option of clear, with a valid key, ends the wait for a damaged store', async () => {
  const manifest = readdirSync(sandbox.path('store')).find((name) => name.startsWith('MANIFEST'));
  writeFileSync(sandbox.path(`store/${manifest}`), Buffer.alloc(50));
  const key = [
    '--key-file',
    root.writeFile(sandbox.folder, 'ann', { role: 'person', commands: ['clear'] }),
  ];
  const foreign = new TestRoot('lone', 'other').writeFile(sandbox.folder, 'administrator');
  const accept = '--accept-lost-orders';
  expect(await clear(accept, ...key)).toMatchObject({
    code: 2,
    text: expect.stringContaining('no node'),
  });
  const node = startNode('store');
  await waitForStatus(node, 'damagedStore');
  await node.until('the fault display', () => node.lines.some(({ kind }) => kind === 'lamps'));
  expect((await clear(...key)).text).toMatch(/still shows no green.*its store was damaged/);
  expect(await clear(accept)).toMatchObject({
    code: 1,
    text: expect.stringContaining('--key-file'),
  });
  expect(await clear(accept, '--key-file', foreign)).toMatchObject({ code: 1 });
  expect(hasShownGreen(node)).toBe(false);
  expect(await clear(accept, ...key)).toMatchObject({
    code: 0,
    text: expect.stringMatching(/WARNING: .* lost/),
  });
  await node.until('a green', () => hasShownGreen(node));
});

test('the signals start by themselves once a late store opens', { tags: 'posix' }, async () => {
  symlinkSync(sandbox.path('disk'), sandbox.path('link'));
  const node = startNode('link/store');
  await waitForStatus(node, 'unreadableStore');
  mkdirSync(sandbox.path('disk'));
  renameSync(sandbox.path('store'), sandbox.path('disk/store'));
  await node.until('a green', () => hasShownGreen(node));
});

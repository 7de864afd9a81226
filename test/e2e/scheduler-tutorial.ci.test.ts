/** Runs the programs of the scheduler tutorial on the built package, as its reader would. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { InspectorServer } from '../../visualizer/inspector/server.ts';
import { blocksOf } from '../docs/blocks.ts';
import { discoveryPort, firstNodePort } from '../ports.ts';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';

const PAGE = 'docs/start/replicated-scheduler.md';
const WAIT = { timeout: 120_000 };
const [jobs = '', scheduler = '', simulation = ''] = blocksOf(PAGE, 'js');

const createProject = (files: Readonly<Record<string, string>>): string => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-scheduler-'));
  onTestFinished(() => removeFolder(folder));
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(ROOT, join(folder, 'node_modules/greenwave'), 'junction');
  symlinkSync(join(ROOT, 'node_modules/xstate'), join(folder, 'node_modules/xstate'), 'junction');
  for (const [name, text] of Object.entries({ 'package.json': '{ "type": "module" }', ...files }))
    writeFileSync(join(folder, name), text);
  return folder;
};

test('the jobs survive their leader, and the inspector shows who leads', async () => {
  let inspected = '';
  const server = new InspectorServer({
    frame: new URL('http://127.0.0.1'),
    acceptsApplications: true,
    applicationListener: {
      onMessage: (_, message) => {
        inspected += JSON.stringify(message);
      },
      onClose: () => {},
    },
    onEvent: () => {},
  });
  onTestFinished(() => server.close());
  const discovery = JSON.stringify({ port: discoveryPort(0), tcpPort: firstNodePort });
  const program = scheduler
    .replace('expect: 3', `expect: 3, discovery: ${discovery}`)
    .replace(
      'createInspector()',
      `createInspector({ url: 'ws://127.0.0.1:${await server.listen(0)}' })`,
    );
  const cwd = createProject({ 'jobs.js': jobs, 'scheduler.js': program });
  let printed = '';
  const start = (id: string) => {
    const child = spawn(process.execPath, ['scheduler.js', id], {
      cwd,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    onTestFinished(async () => void (child.kill('SIGKILL') && (await once(child, 'exit'))));
    child.stdout.on('data', (bytes) => {
      printed += bytes;
    });
    return child;
  };
  const members = new Map(['a', 'b', 'c'].map((id) => [id, start(id)]));
  const names = Array.from({ length: 10 }, (_, k) => `job${k}`);
  members.get('a')?.stdin.write(`${names.join('\n')}\n`);
  await expect.poll(() => printed, WAIT).toMatch(/queued job9 at [abc]/);
  const [, leader = ''] = /queued job9 at (.)/.exec(printed) ?? [];
  await expect.poll(() => inspected, WAIT).toContain(`"replication":{"leader":"${leader}"`);
  members.get(leader)?.kill('SIGKILL');
  names.push('afterwards');
  members.get(leader === 'a' ? 'b' : 'a')?.stdin.write('afterwards\n');
  await expect
    .poll(() => names.filter((name) => !printed.includes(`running ${name}`)), WAIT)
    .toEqual([]);
});

const [, removed = '', added = ''] = /^-(.*)\n\+(.*)$/m.exec(blocksOf(PAGE, 'diff').join()) ?? [];
const [success = '', failure = ''] = blocksOf(PAGE, 'console');
/** The run of a seed changes with the protocol. */
const maskNumbers = (text: string) => text.replace(/\d+/g, '0');

test.each([
  { result: 'passes', source: jobs, transcript: success, code: 0 },
  {
    result: 'finds the mistake',
    source: jobs.replace(removed, added),
    transcript: failure,
    code: 1,
  },
])('the simulation $result', ({ source, transcript, code }) => {
  const cwd = createProject({ 'jobs.js': source, 'simulate.js': simulation });
  const { stdout, stderr, status } = spawnSync(process.execPath, ['simulate.js'], {
    cwd,
    encoding: 'utf8',
  });
  expect(maskNumbers(stdout + stderr)).toContain(
    maskNumbers(transcript.replace('$ node simulate.js\n', '')),
  );
  expect(status).toBe(code);
});

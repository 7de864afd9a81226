/** Tests the code that differs between operating systems. `npm run test:wine` runs the rest. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { readInvocation } from '../cli/options/invocation.ts';
import { stopChild } from '../cli/up/child-process.ts';
import { WarningCollector } from '../formats/sumo/warnings.ts';
import { replacePrivateFilesSync } from '../platform/durable-file.ts';
import { toEndpoint } from '../platform/local-socket.ts';
import { completeCommands, suggestCommand } from '../protocol/suggested-command.ts';
import { createHardware } from '../runtime/district/lamp-driver/lamp-hardware.ts';
import {
  killShellCommand,
  quoteForShell,
  startShellCommand,
} from '../runtime/io/child-processes.ts';
import { formatLocalCommand } from '../runtime/io/local-command.ts';
import { Multicast } from '../transport/sockets/multicast.ts';
import { quickCrossing, temporaryFolder } from './cabinet/quick-district.ts';
import { ROOT, readFolder } from './source-text.ts';
import { ownDiscovery } from './transport/ports.ts';
import { waitFor } from './wait-for.ts';

const usePlatform = (name: NodeJS.Platform) =>
  vi.spyOn(process, 'platform', 'get').mockReturnValue(name);
afterEach(() => void vi.restoreAllMocks());

test('on Windows, all spellings of a socket path stand for one named pipe', () => {
  usePlatform('win32');
  const pipe = toEndpoint('run/x1.sock');
  expect(pipe.startsWith('\\\\.\\pipe\\')).toBe(true);
  expect([pipe, './RUN/x1.sock'].map(toEndpoint)).toEqual([pipe, pipe]);
  expect(toEndpoint('run/x2.sock')).not.toBe(pipe);
});

test('on Windows, sumo.exe is found, and the hint names the installer', async () => {
  const Path = temporaryFolder();
  writeFileSync(join(Path, 'sumo.exe'), '', { mode: 0o755 });
  usePlatform('win32');
  // The package `which` reads the platform when it is loaded.
  const require = createRequire(import.meta.url);
  delete require.cache[require.resolve('which')];
  vi.doMock('which', () => ({ default: require('which') }));
  vi.resetModules();
  const { findSumo } = await import('../formats/sumo/io/executables.ts');
  expect(findSumo('sumo', { Path })).toBe(join(Path, 'sumo.exe'));
  expect(() => findSumo('netconvert', { Path })).toThrow('run the installer');
});

test('warnings of SUMO are read with Windows line ends', () => {
  const warnings = new WarningCollector();
  warnings.write('Warning: Missing yellow phase.\r\n');
  expect(warnings.list()).toHaveLength(1);
});

test.each(['win32', 'darwin'] as const)('on %s, real pins are refused', (platform) => {
  const driver = { kind: 'files', folder: temporaryFolder() } as const;
  usePlatform(platform);
  expect(() => createHardware(driver, quickCrossing(), () => {})).toThrow('need Linux');
});

test("on macOS, a store flushes the disk's cache before and after it confirms a write", async () => {
  const directory = temporaryFolder();
  const durableFile = '../platform/durable-file.ts';
  const syncFile = vi.fn(async () => readNumber());
  usePlatform('darwin');
  vi.doMock(durableFile, () => ({ syncFile, syncDirectory: async () => {} }));
  onTestFinished(() => void vi.doUnmock(durableFile));
  vi.resetModules();
  const { CONFIRMED_FILE, LastConfirmed, parseConfirmed } = await import(
    '../runtime/store/last-confirmed.ts'
  );
  const readNumber = () => parseConfirmed(readFileSync(join(directory, CONFIRMED_FILE))).write;
  const confirmed = await LastConfirmed.open(directory, parseConfirmed(Buffer.alloc(0)));
  await confirmed.initialise(directory, 1);
  syncFile.mockClear();
  await confirmed.record(2);
  await confirmed.close();
  expect(syncFile.mock.settledResults.map(({ value }) => value)).toEqual([1, 2]);
});

test('multicast works with the wildcard binding of macOS and Windows', async () => {
  usePlatform('darwin');
  const { address: host, port } = ownDiscovery();
  const onMessage = vi.fn();
  const options = { group: { host, port }, interface: '127.0.0.1', ttl: 0 };
  const multicast = await Multicast.open({ ...options, onMessage, onStatusChange: () => {} });
  onTestFinished(() => multicast.close());
  multicast.send(Buffer.from('hello'));
  await waitFor(() => expect(onMessage).toHaveBeenCalledWith(Buffer.from('hello'), '127.0.0.1'));
});

test('a quoted command line runs in the shell of this system', async () => {
  const script = join(temporaryFolder(), 'my controller.cjs');
  writeFileSync(script, 'console.log(process.argv[2])');
  const child = startShellCommand(
    [process.execPath, script, "O'Neil & Co"].map(quoteForShell).join(' '),
  );
  onTestFinished(() => killShellCommand(child));
  const [output] = await Promise.all([text(child.stdout!), once(child, 'exit')]);
  expect(output).toBe("O'Neil & Co\n");
});

test.each([
  ['C:\\keys\\x1.key', 'C:\\keys\\x1.key'],
  ['C:\\Users\\RUNNER~1\\my town.json', '"C:\\Users\\RUNNER~1\\my town.json"'],
  ['\\\\server\\R&D\\a,b.json', '"\\\\server\\R&D\\a,b.json"'],
  ['ann@4f2a', 'ann@4f2a'],
  ['@ann', '"@ann"'],
  // A single backslash would escape the closing quotation mark.
  ['C:\\my keys\\', '"C:\\my keys\\\\"'],
  ['go!on "now"', '"go!on ""now"""'],
])('on Windows, a suggested command has the argument %s as %s', (word, quoted) => {
  usePlatform('win32');
  expect(formatLocalCommand({ name: 'up', operands: [word] })).toBe(`greenwave up ${quoted}`);
});

test('on Windows, a command in a node’s message keeps its quoting until the CLI completes it', () => {
  usePlatform('win32');
  const command = { name: 'clear', operands: ['a\\1'] };
  const received = `run ${suggestCommand(command)}`;
  expect(received).toBe('run `greenwave clear "a\\\\1"`');
  expect(completeCommands(received, [command], readInvocation('C:\\my town.json', {}))).toBe(
    'run `greenwave clear a\\1 "C:\\my town.json"`',
  );
});

test('the CLI suggests commands only with the functions that quote for this system', () => {
  const portable = /\b(formatCommand|suggestCommand|quoteArgument)\b/;
  const paths = readFolder('cli').flatMap(({ path, code }) => (portable.test(code) ? path : []));
  expect(paths, 'use runtime/io/local-command.ts').toEqual([]);
});

test('npm scripts use nothing that cmd.exe lacks', () => {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const unportable = Object.entries<string>(scripts).filter(([, script]) =>
    /['$;]|\/dev\/|(^|[&|] )(sh |rm |cp |\w+=)/.test(script.replaceAll(/"[^"]*"/g, '')),
  );
  expect(unportable.map(([name]) => name)).toEqual([]);
});

test('a failed replacement changes no file, leaves no draft and names the file', () => {
  const folder = temporaryFolder();
  const files = [join(folder, 'a'), join(folder, 'missing', 'b')] as const;
  writeFileSync(files[0], 'old');
  expect(() => replacePrivateFilesSync(files.map((file) => ({ file, text: 'new' })))).toThrow(
    expect.objectContaining({ code: 'ENOENT', path: files[1] }),
  );
  expect(readdirSync(folder)).toEqual(['a']);
  expect(readFileSync(files[0], 'utf8')).toBe('old');
});

test('a replaced file does not inherit the mode of a leftover draft', { tags: 'posix' }, () => {
  const file = join(temporaryFolder(), 'codes');
  writeFileSync(`${file}.new`, 'leftover', { mode: 0o644 });
  replacePrivateFilesSync([{ file, text: 'secret' }]);
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

test('stopping a child does not wait for a descendant that holds its output', {
  tags: 'posix',
}, async () => {
  const child = spawn('sh', ['-c', 'sleep 60 & echo $!; wait']);
  const [pid] = await once(child.stdout, 'data');
  onTestFinished(() => void process.kill(Number(`${pid}`)));
  await stopChild(child, 50);
  expect(child.signalCode).not.toBeNull();
});

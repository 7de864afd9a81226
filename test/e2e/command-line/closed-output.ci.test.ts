/** A reader such as `head` may close a command's output early. Any other lost output is an error. */
import { afterAll, expect, test } from 'vitest';
import { Sandbox } from '../processes.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

const launch = (line: string, redirection: string, prefix = '') =>
  sandbox.launch(line.split(' '), { via: ['bash', '-c', `${prefix} "$@" ${redirection}`, 'bash'] });

test.each(['--help', 'order --help', 'definition election'])(
  'greenwave %s ends quietly if its reader has gone',
  async (line) => {
    const process = launch(line, '| true; exit "$PIPESTATUS"');
    expect(await process.ended()).toBe(0);
    expect(process.stderr).toBe('');
  },
);

const MESSAGE = 'greenwave: standard output cannot be written: the disk is full\n';

test.each(['--help', 'definition election'])(
  'greenwave %s fails if its result cannot be written',
  async (line) => {
    const process = launch(line, '> /dev/full');
    expect(await process.ended()).toBe(1);
    expect(process.stderr).toBe(MESSAGE);
  },
);

test('a command keeps its exit code if its error message cannot be written', async () => {
  expect(await launch('definition unknown', '2> /dev/full').ended()).toBe(2);
});

test('a command fails if only a part of its last write fits into the file', async () => {
  const process = launch('definition election', '> part.json', 'ulimit -f 1;');
  expect(await process.ended()).toBe(1);
  expect(process.stderr).toContain('standard output cannot be written: the file is too large');
});

test('a server keeps running if its output cannot be written', async () => {
  const process = launch('metrics --port 0', '> /dev/full', 'exec');
  await process.until('the message', () => process.stderr.includes(MESSAGE));
  await expect(process.ended(1_000)).rejects.toThrow('timed out');
});

/** A reader such as `head` may close a command's output early. That is not an error. */
import { afterAll, expect, test } from 'vitest';
import { Sandbox } from '../processes.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

const launch = (line: string, redirection: string) =>
  sandbox.launch(line.split(' '), { via: ['bash', '-c', `"$@" ${redirection}`, 'bash'] });

test.each(['--help', 'order --help'])(
  'greenwave %s ends quietly if its reader has gone',
  async (line) => {
    const process = launch(line, '| true; exit "$PIPESTATUS"');
    expect(await process.ended()).toBe(0);
    expect(process.stderr).toBe('');
  },
);

test('any other error of the output still fails the command', async () => {
  const process = launch('--help', '> /dev/full');
  expect(await process.ended()).not.toBe(0);
  expect(process.stderr).toContain('ENOSPC');
});

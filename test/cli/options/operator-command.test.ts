/** An operator command ends its process by itself, which must not cut its output short. */
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { ROOT } from '../../source-text.ts';

const CHARS = 2_000_000;
const PROGRAM = `
  import { runOperatorCommand } from './cli/options/operator-command.ts';
  import { withoutLink } from './runtime/district/operator/command-runner.ts';
  const command = { connect: withoutLink, prepare: () => ({ result: () => 'x'.repeat(${CHARS}) }) };
  const { result, finish } = await runOperatorCommand(command, { json: true }, {});
  setInterval(() => {}, 1000);
  finish(1, { result });
`;

test('a result that exceeds the buffer of a pipe arrives whole, with its exit code', () => {
  const { stdout, status } = spawnSync(process.execPath, ['--input-type=module', '-e', PROGRAM], {
    cwd: ROOT,
    encoding: 'utf8',
    maxBuffer: 2 * CHARS,
    timeout: 60_000,
  });
  expect([stdout.length, status]).toEqual([CHARS + '{"result":""}\n'.length, 1]);
});

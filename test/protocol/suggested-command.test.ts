/** Tests that a suggested command keeps its arguments in a shell and on a narrow terminal. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { formatCommand, suggestCommand } from '../../protocol/suggested-command.ts';
import { wrapLines } from '../../runtime/io/fitted-text.ts';

const NAMES = [
  'people walk',
  'a"$(b)`c` d',
  "it's on, and  off.",
  'C:\\my town\\',
  'é *',
  'go!on',
  '',
];

test('a shell passes every name on unchanged', { tags: ['posix'] }, () => {
  const line = formatCommand({ name: 'order', operands: NAMES });
  const output = execFileSync('sh', ['-c', `printf '%s\\n' ${line}`], { encoding: 'utf8' });
  expect(output.split('\n')).toEqual(['greenwave', 'order', ...NAMES, '']);
});

test('an interactive shell finds no history expansion in a name', { tags: ['posix'] }, () => {
  const line = formatCommand({ name: 'order', operands: ['go!on'] });
  const input = `set -o history -H\necho ${line}\n`;
  expect(execFileSync('bash', { input, encoding: 'utf8' })).toBe('greenwave order go!on\n');
});

test.each(NAMES)('a command with the name %j is never wrapped', (name) => {
  const command = { name: 'order', operands: [name, 'on'], options: { '--by': name } };
  const [marked, line] = [suggestCommand(command), `  ${formatCommand(command)}`];
  expect(wrapLines(`run ${marked}, then wait`, 1, '')).toEqual([
    'run',
    `${marked},`,
    'then',
    'wait',
  ]);
  expect(wrapLines(line, 1)).toEqual([line]);
});

test('the file follows the operands, and the options of the invocation come last', () => {
  const command = { name: 'order', operands: ['x1', 'flash'], options: { '--for': '2h' } };
  expect(formatCommand(command, { file: 'my town.json', options: { '--insecure': true } })).toBe(
    'greenwave order x1 flash "my town.json" --for 2h --insecure',
  );
});

test('an operand that looks like an option follows a double dash', () => {
  const command = { name: 'clear', operands: ['-12'], options: { '--json': true } } as const;
  expect(formatCommand(command)).toBe('greenwave clear --json -- -12');
});

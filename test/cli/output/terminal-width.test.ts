/** Tests how text and tables are fitted to a terminal. */
import widthOf from 'string-width';
import { expect, test } from 'vitest';
import { createProgram } from '../../../cli/program.ts';
import { formatTable } from '../../../runtime/io/fitted-table.ts';
import { fitToTerminal, wrapLines } from '../../../runtime/io/fitted-text.ts';
import { useTerminal } from './terminal-size.ts';

test.each([
  ['http://127.0.0.1:8642/#token=a-b', ' in a browser'],
  ['"greenwave flash a FILE"', ' at the cabinet'],
  ['`npm rebuild classic-level`,', ' then retry'],
  ['greenwave key add --out ./keys --key-file root.key', ''],
  ['greenwave order x1 input preempt:N on --insecure', ''],
  ['(greenwave key init),', ' then retry'],
  ['\u001B[33mgreenwave clear a1\u001B[39m.', ' Then retry'],
])('%j is not split, unlike the sentence around it', (whole, rest) => {
  const words = ['now', 'use', whole, ...rest.split(' ').slice(1)];
  expect(wrapLines(`now use ${whole}${rest}`, 1, '')).toEqual(words);
});

test('only text for a terminal is wrapped, below its own indent, and JSON never is', () => {
  const json = JSON.stringify({ text: 'one two three four' });
  const text = `  one two three four\n${json}`;
  expect(fitToTerminal(text.repeat(9), 'stdout')).toBe(text.repeat(9));
  useTerminal(14);
  expect(fitToTerminal(text, 'stdout')).toBe(`  one two\n    three four\n${json}`);
});

test.each([
  [Number.POSITIVE_INFINITY, 1],
  [60, 1],
  [40, 1],
  [36, 2],
])('in %d columns, every word of a table is whole, in %i parts', (widthMax, partCount) => {
  const head = ['node', 'address', 'green after', 'reason'];
  const row = ['n1', '127.0.0.1:6001', 12.5, 'the host is reachable, but the process has ended'];
  const text = formatTable(head, [row], { widthMax });
  expect(text.split('\n').filter(({ length }) => length > widthMax)).toEqual([]);
  expect(text.split(/[ │]/)).toEqual(
    expect.arrayContaining([...head, ...row].join(' ').split(' ')),
  );
  expect(text.match(/│ ?n1 /g)).toHaveLength(partCount);
});

test.each([
  [28, ['  street     delay     stops', '  Main       84 → 45   1.5', '    Street']],
  [
    20,
    [
      ...['  street     delay', '  Main       84 → 45', '    Street', ''],
      ...['  street       stops', '  Main         1.5', '    Street'],
    ],
  ],
])(
  'in %d columns, a table without a frame indents the further lines of a row',
  (widthMax, lines) => {
    const options = { widthMax, frameless: { indent: 2, gap: 3 } };
    const text = formatTable(
      ['street', 'delay', 'stops'],
      [['Main Street', '84 → 45', 1.5]],
      options,
    );
    expect(text.split('\n')).toEqual(lines);
  },
);

test('the printer leaves a table alone, whatever its cells hold and however narrow the terminal is', () => {
  const head = ['名前', 'command', 'address'];
  const row = [
    '  \u001B[31m東京 駅前\u001B[39m',
    ' greenwave flash a1 "my town.json"',
    'x'.repeat(90),
  ];
  useTerminal(80);
  for (let columns = 20; columns <= 100; columns += 5) {
    Object.assign(process.stdout, { columns });
    for (const options of [{}, { frameless: { indent: 2, gap: 3 } }]) {
      const text = formatTable(head, [row], options);
      expect(Math.max(...text.split('\n').map((line) => widthOf(line)))).toBeLessThanOrEqual(
        columns,
      );
      expect(fitToTerminal(text, 'stdout')).toBe(text);
    }
  }
});

test('the lists of commands and options fit in 60 columns', async () => {
  const program = await createProgram('status');
  const command = program.commands.find((one) => one.name() === 'status');
  useTerminal(60);
  const text = program.helpInformation() + command?.helpInformation();
  expect(text).toContain('--nats-cert-key <file>');
  expect(text.split('\n').filter(({ length }) => length > 60)).toEqual([]);
});

test('help is wrapped at 80 columns on a terminal that reports no width', async () => {
  const program = await createProgram('status');
  const command = program.commands.find((one) => one.name() === 'status');
  useTerminal(80);
  const expected = [program.helpInformation(), command?.helpInformation()];
  Object.assign(process.stdout, { columns: 0 });
  expect([program.helpInformation(), command?.helpInformation()]).toEqual(expected);
});

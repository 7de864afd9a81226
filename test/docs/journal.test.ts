/** Checks the example lines in docs/reference/journal.md against the journal schema. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Compile } from 'typebox/compile';
import { expect, test } from 'vitest';
import { journalSchema, journalTable } from '../../protocol/district/journal/journal.ts';
import { ROOT } from '../source-text.ts';

test('docs/reference/journal.md shows one valid line of each kind', () => {
  const page = readFileSync(join(ROOT, 'docs/reference/journal.md'), 'utf8');
  const [, block = ''] = /```json\n([\s\S]*?)\n```/.exec(page) ?? [];
  const lines: { kind: string }[] = block.split('\n').map((line) => JSON.parse(line));
  const schema = Compile(journalSchema);
  expect(lines.filter((line) => !schema.Check(line))).toEqual([]);
  expect(lines.map(({ kind }) => kind)).toEqual(Object.keys(journalTable));
});

/**
 * Tests format compatibility with release 0.1. Backward: the current schemas must accept seeded
 * random values generated from the released schemas. Forward: current journal lines must be valid
 * under the released schema, except for kinds of line that were added later.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Compile } from 'typebox/schema';
import { expect, test } from 'vitest';
import { decode } from '../../protocol/cluster/codec.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { createSimulation } from '../../simulation/district/simulation.ts';
import { example } from '../protocol/fuzz-values.ts';
import { ROOT } from '../source-text.ts';
import { seeded } from '../transport/seeded-random.ts';

interface Alternative {
  readonly anyOf?: readonly Alternative[];
  readonly properties?: {
    readonly type?: { readonly const?: string };
    readonly kind?: { readonly const?: string };
  };
}

type Name = 'district' | 'journal' | 'lamp-line' | 'message' | 'plan';

const released = JSON.parse(
  readFileSync(new URL('schemas.json', import.meta.url), 'utf8'),
) as Record<Name, Alternative>;

const nameOf = ({ properties: { type, kind } = {} }: Alternative): string =>
  type?.const ?? kind?.const ?? '';

const formsOf = (schema: Alternative): readonly Alternative[] =>
  schema.anyOf?.flatMap(formsOf) ?? [schema];

const rows = Object.entries(released).flatMap(([name, schema]) =>
  formsOf(schema).map((form) => ({ name, label: nameOf(form) || 'a file', form })),
);

const currentValidators = new Map(
  Object.keys(released).map((name) => {
    const text = readFileSync(join(ROOT, `protocol/schema/${name}.json`), 'utf8');
    return [name, Compile(JSON.parse(text))];
  }),
);

test('the released schemas are loaded', () => {
  expect(rows.length).toBeGreaterThan(60);
});

test.each(rows)('$name: $label from release 0.1 is accepted', ({ name, form }) => {
  const releasedValidator = Compile(form);
  let tried = 0;
  for (let seed = 0; seed < 200 && tried < 20; seed += 1) {
    const value = example(seeded(seed), form);
    // Skip invalid samples: the value generator cannot satisfy every pattern.
    if (!releasedValidator.Check(value)) continue;
    tried += 1;
    expect(currentValidators.get(name)?.Check(value), JSON.stringify(value)).toBe(true);
    if (name !== 'message') continue;
    const decoded = decode(new TextEncoder().encode(JSON.stringify(value)));
    expect('refused' in decoded ? decoded.refused : undefined).toBeUndefined();
  }
  expect(tried).toBeGreaterThan(4);
});

test('current journal lines are valid under the schema of release 0.1', async () => {
  const known = new Set(formsOf(released.journal).map(nameOf));
  const isValid = Compile(released.journal);
  const lines: JournalLine[] = [];
  const city = createSimulation({ seed: 3, district: 4, journal: (line) => lines.push(line) });
  city.start();
  city.at(20_000, () => city.kill('n1'));
  await city.run(40_000);
  const read = lines.filter(({ kind }) => known.has(kind));
  expect(read.length).toBeGreaterThan(500);
  const wrong = read.filter((line) => !isValid.Check(JSON.parse(JSON.stringify(line))));
  expect(wrong.slice(0, 3)).toEqual([]);
});

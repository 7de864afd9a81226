/**
 * Tests the compatibility of formats. Backward: the current schemas must accept seeded random values
 * of the stored formats of release 0.1, and of all formats of the previous release. Forward: current
 * journal lines must be valid under the previous schema, except for new kinds of line.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { Compile } from 'typebox/schema';
import { expect, test } from 'vitest';
import { decode } from '../../protocol/district/events/codec.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createSimulation } from '../../simulation/district/simulation.ts';
import { PREVIOUS_RELEASE } from '../../tools/releases/previous-release.ts';
import { example } from '../protocol/fuzz-values.ts';
import { ROOT } from '../source-text.ts';
import { seeded } from '../transport/seeded-random.ts';
import { releasedFile } from './releases.ts';

interface Alternative {
  readonly anyOf?: readonly Alternative[];
  readonly properties?: {
    readonly type?: { readonly const?: string };
    readonly kind?: { readonly const?: string };
  };
}

type Name = 'district' | 'journal' | 'lamp-line' | 'message' | 'plan';

const first: Partial<Record<Name, Alternative>> = JSON.parse(
  readFileSync(new URL('schemas.json', import.meta.url), 'utf8'),
);
const previous: Record<Name, Alternative> = JSON.parse(
  String(gunzipSync(readFileSync(releasedFile(PREVIOUS_RELEASE.commit, 'schemas.json.gz')))),
);

const nameOf = ({ properties: { type, kind } = {} }: Alternative): string =>
  type?.const ?? kind?.const ?? '';

const formsOf = (schema: Alternative): readonly Alternative[] =>
  schema.anyOf?.flatMap(formsOf) ?? [schema];

const rows = Object.entries({ '0.1': first, [PREVIOUS_RELEASE.version]: previous }).flatMap(
  ([release, schemas]) =>
    Object.entries(schemas).flatMap(([name, schema]) =>
      formsOf(schema).map((form) => ({ release, name, label: nameOf(form) || 'a file', form })),
    ),
);

const currentValidators = new Map(
  Object.keys(previous).map((name) => {
    const text = readFileSync(join(ROOT, `protocol/schema/${name}.json`), 'utf8');
    return [name, Compile(JSON.parse(text))];
  }),
);

test('the released schemas are loaded', () => {
  expect(rows.length).toBeGreaterThan(60);
});

test.each(rows)('$name: $label from release $release is accepted', ({ name, form }) => {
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

test('current journal lines are valid under the schema of the previous release', async () => {
  const known = new Set(formsOf(previous.journal).map(nameOf));
  const isValid = Compile(previous.journal);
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

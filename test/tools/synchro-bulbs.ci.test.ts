/** Judges imported Synchro controllers at their bulbs. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CONTROLS } from '../../protocol/district/district.ts';
import { importNode } from '../formats/synchro/utdf-fixture.ts';
import { judge } from './judged-bulbs.ts';

const signal = readFileSync(
  new URL('../formats/synchro/protected-permitted.csv', import.meta.url),
  'utf8',
);

test('a protected-permitted turn gets a five-section head and both ambers', () => {
  const { group } = importNode(signal, '7');
  expect(group('W-l')).toMatchObject({ head: 'fiveSection', amberS: 3, permissiveAmberS: 4.5 });
});

test.each<[string, (value: number) => string]>([
  ['fixed decimals', (value) => value.toFixed(2)],
  ['exponents', (value) => value.toExponential(5).toUpperCase()],
  ['German separators', (value) => `"${value.toLocaleString('de', { minimumFractionDigits: 2 })}"`],
])('numbers with %s mean the same', (_, format) => {
  const rewritten = signal.replaceAll(/(?<=^|,)-?[\d.]+(?=,|$)/gm, (cell) => format(Number(cell)));
  expect(importNode(rewritten).district).toEqual(importNode(signal).district);
});

test.each(CONTROLS)('the bulbs keep to the file under %s control', async (control) => {
  const { ambers, violations } = await judge(signal, (one) => ({ ...one, control }));
  expect(violations).toEqual([]);
  expect(ambers).toBeGreaterThan(10);
});

test('the judge finds the fault of an import without heads', async () => {
  const { violations } = await judge(signal, (one) =>
    JSON.parse(JSON.stringify(one, (key, value) => (key === 'head' ? undefined : value))),
  );
  expect(violations.join()).toContain('has a green arrow against');
});

test('the judge finds crossing roads that both flash amber', async () => {
  const { violations } = await judge(signal, (one) => ({
    ...one,
    flashYields: one.conflicts,
    groups: one.groups.map((group) =>
      group.kind === 'pedestrian' ? group : { ...group, flash: 'amber' },
    ),
  }));
  expect(violations.join()).toContain('both flash amber');
});

test('the judge finds a short permissive amber on a head that is not shared', async () => {
  const { violations } = await judge(signal, (one) => ({
    ...one,
    groups: one.groups.map(({ permissiveAmberS: _, ...group }) =>
      group.kind === 'pedestrian' ? { ...group, leadingIntervalS: 0 } : group,
    ),
  }));
  expect(violations.join()).toContain('3.0 s of amber instead of 4.5 s');
});

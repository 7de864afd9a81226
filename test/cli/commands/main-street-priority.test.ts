/** `--main-street-priority` sets its field where a plan coordinates, and says where none does. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { runImport } from '../../../cli/commands/import.ts';
import { addMainStreetPriority } from '../../../formats/import/main-street-priority.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { findTimingWarnings } from '../../../protocol/district/timing-warnings.ts';
import { findUnusedPriority } from '../../../studies/drive/unused-priority.ts';

const pathOf = (file: string) => fileURLToPath(new URL(`../../../${file}`, import.meta.url));

const importDistrict = async (file: string, mainStreetPriority: boolean): Promise<DistrictFile> => {
  const chunks: string[] = [];
  const writer = { writeResult: (text: string) => void chunks.push(text), writeMessage: () => {} };
  await runImport(pathOf(file), { mainStreetPriority }, writer);
  return JSON.parse(chunks.join(''));
};

const SYNCHRO = 'examples/two-signals/UTDF.csv';
const plain = await importDistrict(SYNCHRO, false);

test('a Synchro import gets the setting, and differs in nothing else', async () => {
  expect(JSON.stringify(plain)).not.toContain('mainStreetPriority');
  expect(await importDistrict(SYNCHRO, true)).toEqual({
    ...plain,
    intersections: plain.intersections.map((one) => ({ ...one, mainStreetPriority: true })),
  });
});

test('the import of a network without coordinated groups is refused', async () => {
  await expect(importDistrict('test/formats/sumo/two-lights.net.xml', true)).rejects.toThrow(
    /two-lights.net.xml has none; omit the option, or list .* "coordinated"/,
  );
});

const [first, second] = plain.intersections;
const plans = (plain.plans ?? []).map((plan) => ({
  ...plan,
  intersections: plan.intersections.filter(({ id }) => id !== first?.id),
}));

test('an intersection that no plan coordinates is named, and stays as it is', () => {
  const { district, warnings } = addMainStreetPriority({ ...plain, plans }, 'file');
  expect(warnings.map(({ place }) => place)).toEqual([first?.id]);
  expect(district.intersections.slice(0, 2)).toEqual([
    first,
    { ...second, mainStreetPriority: true },
  ]);
});

test.each([
  ['no coordinated group', 0, 'adaptive', [expect.stringMatching(/no effect; list the signal/)]],
  ['other control', 1, 'coordinated', [expect.stringMatching(/from coordinated to adaptive$/)]],
  ['neither fault', 1, 'adaptive', []],
] as const)('the setting gets a timing warning if it has no effect: %s', (_, k, control, texts) => {
  const messages = plain.intersections
    .slice(k, k + 1)
    .flatMap((one) => findTimingWarnings({ ...one, control, mainStreetPriority: true }, plans))
    .flatMap(({ code, message }) => (code === 'unusedMainStreet' ? message : []));
  expect(messages).toEqual(texts);
});

const [plan] = plain.plans ?? [];
const hours = { from: '07:00', to: '09:00' };
const partly = [expect.stringContaining('only while plan am is active')];

test.each([
  ['a plan for the whole day', [{}], []],
  ['a plan for some hours', [{ hours }], partly],
  ['a plan for some hours and one for the rest', [{ hours }, { id: 'day' }], []],
  ['another plan without coordinated groups', [{}, { id: 'night', intersections: [] }], partly],
])('a run with %s warns if the setting may be idle for a time', (_, edits, messages) => {
  const { district } = addMainStreetPriority(plain, 'file');
  const warnings = findUnusedPriority({
    ...district,
    intersections: district.intersections.map((one) => ({ ...one, control: 'adaptive' })),
    plans: edits.flatMap((edit) => (plan ? { ...plan, id: 'am', ...edit } : [])),
  });
  expect(warnings.map(({ message }) => message)).toEqual(messages);
});

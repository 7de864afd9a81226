/** Of the durations that only keep SUMO from switching, the import replaces the greens. */
import { expect, test } from 'vitest';
import { importText } from '../read-fixture.ts';
import { buildNetwork } from './network-sketch.ts';

const build = (program: string) =>
  buildNetwork({ links: ['N>S s', 'W>E s'], foes: ['1>0'], program });
const PLACEHOLDERS = '10000 Gr, 3 yr, 10000 rG, 3 ry';
const withMinimum = (minS: number) =>
  build(PLACEHOLDERS)
    .replace('static', 'actuated')
    .replace('state="Gr"', `$& minDur="${minS}" maxDur="10000"`);

test.each([
  PLACEHOLDERS,
  '1000000 Gr, 5 yr, 4 rr, 45 rG, 4 ry, 2 rr',
  '2000 Gr, 3 yr, 2 ry, 2000 rG, 3 ry, 2 yr',
])('only the long greens of %s are replaced, with one warning', async (program) => {
  const { district, warnings } = await importText(build(program));
  expect(district).toEqual((await importText(build(program.replaceAll(/\d{4,}/g, '30')))).district);
  expect(warnings).toMatchObject([{ message: expect.stringContaining('phase 0 gets 30 s') }]);
});

test('a cycle of up to an hour keeps its times', async () => {
  const { district, warnings } = await importText(build('1797 Gr, 3 yr, 1797 rG, 3 ry'));
  expect(district.intersections[0]?.programs?.[0]?.timetable?.cycleS).toBe(3600);
  expect(warnings).toEqual([]);
});

test('a replaced green keeps its minimum', async () => {
  const { district, warnings } = await importText(withMinimum(45));
  expect(district.intersections[0]?.groups[0]?.minGreenS).toBe(45);
  expect(warnings[0]?.message).toContain('phase 0 gets 45 s');
});

test.each([
  ['yellow', build('10000 Gr, 1000 yr, 10000 rG, 1000 ry'), /yr for 1000 s.*shorten/],
  ['yellow of 100 s', build('10000 Gr, 100 yr, 10000 rG, 3 ry'), /yr for 100 s.*shorten/],
  ['red', build('10000 Gr, 3 yr, 10000 rr, 30 rG, 3 ry'), /rr for 10000 s.*shorten/],
  ['minimum green', withMinimum(10000), /Gr for 10000 s.*minDur/],
])('a placeholder %s is refused with a remedy', async (_, network, message) => {
  await expect(importText(network)).rejects.toThrow(message);
});

test('a program whose times are to be kept is refused with a remedy', async () => {
  await expect(importText(build(PLACEHOLDERS), { keepsExistingTimes: true })).rejects.toThrow(
    'has a cycle of 20006 s; shorten the phases',
  );
});

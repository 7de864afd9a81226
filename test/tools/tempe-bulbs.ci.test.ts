/** Judges the controllers of Tempe at their bulbs. */
import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { externalData } from '../external-data.ts';
import { sized } from '../size.ts';
import { judge } from './judged-bulbs.ts';

const tempe = externalData('field/tempe/UTDF.csv');

test.skipIf(!existsSync(tempe))('the bulbs of Tempe keep to its file', async () => {
  const { controllers, ambers, violations } = await judge(
    readFileSync(tempe, 'utf8'),
    undefined,
    sized(20, 1),
  );
  expect(violations).toEqual([]);
  expect(controllers).toBe(sized(12, 227));
  expect(ambers).toBeGreaterThan(10 * controllers);
});

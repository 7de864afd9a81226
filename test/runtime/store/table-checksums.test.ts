/** Checks the verification of tables against tables that LevelDB has written. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { expect, test } from 'vitest';
import { isIntactTable } from '../../../runtime/store/table-checksums.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';

const writeTable = async (count: number, compression: boolean): Promise<Buffer> => {
  const folder = temporaryFolder();
  const db = new ClassicLevel(folder, { compression });
  await db.batch(
    Array.from({ length: count }, (_, k) => ({
      type: 'put',
      key: `log/${String(k).padStart(16, '0')}`,
      value: `entry ${k ** 3}`.repeat(1 + (k % 7)),
    })),
  );
  await db.compactRange('a', 'z');
  await db.close();
  return readFileSync(join(folder, readdirSync(folder).find((name) => /ldb$/.test(name)) ?? ''));
};

test.each([
  [1, true],
  [5_000, true],
  [5_000, false],
])('a table of %d records is intact (compression: %s)', async (count, compression) => {
  expect(isIntactTable(await writeTable(count, compression))).toBe(true);
});

test('every truncation is found, and every flipped bit outside the padding of the footer', async () => {
  const table = await writeTable(100, true);
  const offsets = [...table.keys()];
  expect(offsets.filter((offset) => isIntactTable(table.subarray(0, offset)))).toEqual([]);
  const missed = offsets.filter((offset) =>
    isIntactTable(Buffer.from(table.with(offset, (table[offset] ?? 0) ^ (1 << (offset % 8))))),
  );
  const isPadding = (offset: number) => offset >= table.length - 48 && table[offset] === 0;
  expect(missed.filter((offset) => !isPadding(offset))).toEqual([]);
});

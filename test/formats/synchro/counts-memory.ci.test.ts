/** Tests that the memory for counts grows with one node's rows, and not with those of all nodes. */

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { BUNDLED_PROGRAM } from '../../program.ts';

test('17 weeks of 15-minute counts at four signals are read in a heap of 96 MB', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-counts-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const lines = ['DATE,TIME,INTID,NBL,NBT,NBR,SBL,SBT,SBR,EBL,EBT,EBR,WBL,WBT,WBR'];
  for (let quarter = 0; quarter < 17 * 7 * 96; quarter += 1) {
    const start = new Date(Date.UTC(2026, 0, 1, 0, 15 * quarter)).toISOString();
    const through = start.slice(11, 13) === '17' ? 160 : 100;
    for (const node of [1, 2, 3, 4])
      lines.push(
        `${start.slice(0, 10)},${start.slice(11, 16)},${node},14,33,9,12,21,9,11,${through},12,10,87,9`,
      );
  }
  const counts = join(folder, 'counts.csv');
  writeFileSync(counts, lines.join('\n'));
  const { stdout } = await promisify(execFile)(process.execPath, [
    '--max-old-space-size=96',
    BUNDLED_PROGRAM,
    'retime',
    'examples/corridor/UTDF.csv',
    '--analyse-only',
    '--counts',
    counts,
    '-o',
    join(folder, 'out'),
  ]);
  expect(stdout.replace(/\s+/g, ' ')).toContain('peak hour 17:00 to 18:00, mean of 51 days');
}, 300_000);

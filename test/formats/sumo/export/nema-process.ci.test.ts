/**
 * SUMO runs the exported actuated programs with the cycle length of the UTDF file, and they respond
 * to traffic.
 */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { exportSumo } from '../../../../formats/sumo/export/export-sumo.ts';
import { findSumo } from '../../../../formats/sumo/io/executables.ts';
import { importUtdf } from '../../../../formats/synchro/import/import-utdf.ts';
import { checkDistrict } from '../../../../protocol/district/check-district.ts';
import { externalData } from '../../../external-data.ts';
import { removeFolder } from '../../../remove-folder.ts';
import { isInstalled, warnIfSumoMissing } from '../../../simulation/traffic/small-town.ts';
import { compareRings } from './nema-comparison.ts';

warnIfSumoMissing('actuated programs in SUMO');
const folder = mkdtempSync(join(tmpdir(), 'greenwave-nema-'));
afterAll(() => removeFolder(folder));
const path = (name: string) => fileURLToPath(new URL(name, import.meta.url));

/**
 * Converts the timing plans of a Synchro UTDF file to signal programs for a SUMO network. Returns
 * the programs and any warnings.
 */
const exportNema = async (utdf: string, network: string) => {
  const checked = checkDistrict(importUtdf(readFileSync(utdf, 'utf8'), { name: 'x' }).district);
  if ('problems' in checked) throw new Error(JSON.stringify(checked.problems));
  const made = await exportSumo(checked.district, network, { file: utdf, plan: undefined });
  writeFileSync(join(folder, 'nema.add.xml'), made.text);
  return made;
};

/** Runs SUMO in the temporary directory, and returns its log. */
const run = (network: string, additional: readonly string[], endS: number): string => {
  const log = join(folder, 'sumo.log');
  const files = ['-n', network, '-a', ['nema.add.xml', ...additional].join(',')];
  const options = ['--end', `${endS}`, '--seed', '1', '--xml-validation', 'never', '--log', log];
  execFileSync(findSumo('sumo', process.env), [...files, ...options, '--no-step-log'], {
    cwd: folder,
    stdio: 'pipe',
    timeout: 600_000,
  });
  return readFileSync(log, 'utf8');
};

test.runIf(isInstalled)('greens are extended while traffic arrives, within the cycle', async () => {
  const network = path('main-street.net.xml');
  await exportNema(path('../../synchro/main-street.csv'), network);
  const flow = (id: string, from: string, to: string, every: number) =>
    `<flow id="${id}" from="${from}" to="${to}" begin="0" end="900" period="${every}"/>`;
  writeFileSync(
    join(folder, 'traffic.add.xml'),
    `<additional>
      <timedEvent type="SaveTLSStates" source="1" dest="states.xml"/>
      ${flow('side', '12_1', '1_11', 30)}${flow('busy', '11_1', '1_12', 4)}${flow('left', '10_bay', '1_11', 45)}
    </additional>`,
  );
  expect(run(network, ['traffic.add.xml'], 900)).not.toContain('Warning');
  const states = [
    ...readFileSync(join(folder, 'states.xml'), 'utf8').matchAll(/time="([\d.]+)".*state="(\w+)"/g),
  ].map(([, time, state = '']) => ({ atS: Number(time), state }));
  /** Returns the end time and duration of each green of a link, after the first two cycles. */
  const greens = (link: number) => {
    const changes = states.filter(({ state }, k) => state[link] !== states[k - 1]?.state[link]);
    return changes.flatMap(({ atS, state }, k) => {
      const untilS = changes[k + 1]?.atS;
      const isGreen = state[link] === 'G' && atS > 180 && untilS !== undefined;
      return isGreen ? [{ untilS, lastsS: untilS - atS }] : [];
    });
  };
  // The through movement from the west is phase 2, which ends at 58 s in each 90 s cycle. If the
  // left-turn phase is not called, phase 2 ends later by up to that phase's minimum green and
  // clearance.
  const ends = greens(10).map(({ untilS }) => untilS % 90);
  expect(ends.length).toBeGreaterThan(5);
  expect(ends.filter((atS) => atS < 58 || atS > 58 + 9)).toEqual([]);
  // The through movement from the north is phase 4, whose split is 27.5 s.
  const busy = greens(1).map(({ lastsS }) => lastsS);
  expect(busy.length).toBeGreaterThan(5);
  expect(busy.filter((lastsS) => lastsS < 8 || lastsS > 27.5)).toEqual([]);
  // The protected left turn from the west gaps out after its only vehicle, well before its maximum
  // of 11 s.
  expect(greens(12).map(({ lastsS }) => lastsS)).toContain(5);
});

const tempe = externalData('field/tempe');
const hasTempe = existsSync(tempe);
if (!hasTempe) console.log(`skipped the controllers of Tempe: ${tempe} does not exist`);

test.runIf(isInstalled && hasTempe)(
  'the programs of a real city match the rings in its UTDF file, and SUMO loads them without warnings',
  async () => {
    const network = join(folder, 'tempe.net.xml');
    const [nodes, edges, connections] = ['nod', 'edg', 'con'].map((kind) =>
      join(tempe, `tempe.${kind}.xml`),
    ) as [string, string, string];
    execFileSync(
      findSumo('netconvert', process.env),
      ['-n', nodes, '-e', edges, '-x', connections, '--proj.utm', '-o', network],
      { stdio: 'pipe' },
    );
    const utdf = join(tempe, 'UTDF.csv');
    const { text, warnings } = await exportNema(utdf, network);
    const { differences, count } = compareRings(readFileSync(utdf, 'utf8'), text);
    expect(differences).toEqual([]);
    expect(count).toBe(171);
    const fixed = warnings.filter(({ message }) =>
      message.includes('a fixed-time program is exported instead'),
    );
    expect(fixed).toHaveLength(243 - count);
    expect(run(network, [], 120)).not.toContain('Warning');
  },
);

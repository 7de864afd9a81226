/** Compares the signal states of an imported network with those of SUMO’s own programs. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findSumo, hasSumo } from '../../../formats/sumo/io/executables.ts';
import { isInstalled } from '../../simulation/traffic/small-town.ts';

export const canRun = isInstalled && hasSumo('netgenerate', process.env);

export const folder = mkdtempSync(join(tmpdir(), 'greenwave-types-'));

/** Generates two adjacent traffic lights with the given netgenerate options. */
export const generate = (options: string): string => {
  const network = join(folder, 'made.net.xml');
  const grid =
    '--grid --grid.x-number 2 --grid.y-number 1 --grid.length 200 --grid.attach-length 200';
  const all = `${grid} -j traffic_light --no-turnarounds --xml-validation never ${options}`;
  execFileSync(
    findSumo('netgenerate', process.env),
    [...all.split(' ').filter(Boolean), '-o', network],
    {
      stdio: 'pipe',
    },
  );
  return network;
};

export const same = { differing: {}, unsafe: 0, warned: [] };
export const walks = '--default.lanenumber 2 --sidewalks.guess --crossings.guess';

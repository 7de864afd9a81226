/** Generates a scenario with sidewalks, crossings and bicycle lanes, using SUMO's netgenerate. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { findSumo } from '../../../formats/sumo/io/executables.ts';
import { removeFolder } from '../../remove-folder.ts';

/**
 * Generates a scenario with one intersection, `A0`, and returns its configuration file. `routes`
 * are the elements of the route file.
 */
export const makeCrossing = (routes: readonly string[], endS: number): string => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-crossing-'));
  afterAll(() => removeFolder(folder));
  const lengths = ['--grid.length', '200', '--grid.attach-length', '200'];
  const ways = ['--sidewalks.guess', '--crossings.guess', '--bikelanes.guess'];
  const made = ['--grid', '--grid.number', '1', ...lengths, '-j', 'traffic_light', ...ways];
  const network = ['--no-turnarounds', '-o', join(folder, 'crossing.net.xml')];
  execFileSync(
    findSumo('netgenerate', process.env),
    [...made, ...network, '--xml-validation', 'never'],
    { stdio: 'pipe' },
  );
  writeFileSync(join(folder, 'crossing.rou.xml'), `<routes>${routes.join('')}</routes>`);
  const config = join(folder, 'crossing.sumocfg');
  writeFileSync(
    config,
    `<configuration><net-file value="crossing.net.xml"/><route-files value="crossing.rou.xml"/>
      <begin value="0"/><end value="${endS}"/></configuration>`,
  );
  return config;
};

/**
 * Builds a scenario with SUMO's netconvert: a four-arm junction with one traffic light, and one
 * hour of traffic.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { findSumo, hasSumo } from '../../../formats/sumo/io/executables.ts';
import { removeFolder } from '../../remove-folder.ts';

export const isInstalled = hasSumo('sumo', process.env) && hasSumo('netconvert', process.env);

/** Warns that the named tests are skipped if SUMO is not installed. */
export const warnIfSumoMissing = (what: string): void => {
  if (!isInstalled) {
    console.warn(`skipped because SUMO is not installed (Debian: apt-get install sumo): ${what}`);
  }
};

const nodes = `<nodes>
  <node id="W" x="-300" y="0"/><node id="E" x="300" y="0"/>
  <node id="N" x="0" y="300"/><node id="S" x="0" y="-300"/>
  <node id="C" x="0" y="0" type="traffic_light"/>
</nodes>`;
const street = (id: string, from: string, to: string, lanes: number) =>
  `<edge id="${id}" from="${from}" to="${to}" numLanes="${lanes}" speed="13.89"/>`;
const edges = `<edges>${[
  street('WC', 'W', 'C', 2),
  street('EC', 'E', 'C', 1),
  street('NC', 'N', 'C', 1),
  street('SC', 'S', 'C', 1),
  ...['W', 'E', 'N', 'S'].map((end) => street(`C${end}`, 'C', end, 1)),
].join('')}</edges>`;
const flow = (id: string, from: string, to: string, periodS: number) =>
  `<flow id="${id}" from="${from}" to="${to}" begin="0" end="3600" period="${periodS}"/>`;
const routes = `<routes>${[
  flow('we', 'WC', 'CE', 6),
  flow('ew', 'EC', 'CW', 9),
  flow('ns', 'NC', 'CE', 13),
  flow('wn', 'WC', 'CN', 17),
].join('')}</routes>`;
const detector = `<additional>
  <inductionLoop id="own" lane="WC_0" pos="10" period="1000000" file="NUL"/>
</additional>`;

export interface SmallTown {
  readonly folder: string;
  readonly config: string;
}

/**
 * Writes the scenario to a temporary directory, which is removed after the tests of the calling
 * file.
 */
export const makeSmallTown = (): SmallTown => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-town-'));
  afterAll(() => removeFolder(folder));
  const write = (name: string, text: string) => {
    const path = join(folder, name);
    writeFileSync(path, text);
    return path;
  };
  const network = join(folder, 'town.net.xml');
  const plain = ['-n', write('town.nod.xml', nodes), '-e', write('town.edg.xml', edges)];
  const options = ['-o', network, '--no-turnarounds', '--xml-validation', 'never'];
  execFileSync(findSumo('netconvert', process.env), [...plain, ...options], { stdio: 'pipe' });
  write('town.rou.xml', routes);
  write('town.add.xml', detector);
  const config = write(
    'town.sumocfg',
    `<configuration>
      <net-file value="town.net.xml"/><route-files value="town.rou.xml"/>
      <additional-files value="town.add.xml"/>
    </configuration>`,
  );
  return { folder, config };
};

/** True if a process with this id exists. */
export const isProcessAlive = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
};

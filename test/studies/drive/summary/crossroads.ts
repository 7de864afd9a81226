/** Writes small SUMO scenarios on a generated crossroads with one traffic light, `A0`. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { findSumo, hasSumo } from '../../../../formats/sumo/io/executables.ts';
import { removeFolder } from '../../../remove-folder.ts';
import { isInstalled } from '../../../simulation/traffic/small-town.ts';

export const canRun = isInstalled && hasSumo('netgenerate', process.env);

/** The attributes of a route from the north, which has green for the first 42 s of 90 s. */
export const FROM_NORTH = 'from="top0A0" to="A0bottom0"';
export const FROM_WEST = 'from="left0A0" to="A0right0"';

interface Crossroads {
  readonly routes: string;
  readonly additional?: string;
  /** Further arguments of `netgenerate`. */
  readonly network?: readonly string[];
  readonly options?: Readonly<Record<string, string | number>>;
}

export const formatConfiguration = (options: Crossroads['options']): string => {
  const all = {
    'net-file': 'town.net.xml',
    'route-files': 'town.rou.xml',
    'additional-files': 'town.add.xml',
    end: 200,
    ...options,
  };
  const elements = Object.entries(all).map(([name, value]) => `<${name} value="${value}"/>`);
  return `<configuration>${elements.join('')}</configuration>`;
};

/** Returns the configuration file, in a directory that is removed after the test. */
export const makeCrossroads = ({
  routes,
  additional = '',
  network = [],
  options,
}: Crossroads): string => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-crossroads-'));
  onTestFinished(() => removeFolder(folder));
  const grid = '--grid --grid.number 1 --grid.attach-length 150 --tls.set A0 --no-turnarounds';
  execFileSync(
    findSumo('netgenerate', process.env),
    [...grid.split(' '), ...network, '-o', 'town.net.xml'],
    {
      cwd: folder,
    },
  );
  writeFileSync(join(folder, 'town.rou.xml'), `<routes>${routes}</routes>`);
  writeFileSync(join(folder, 'town.add.xml'), `<additional>${additional}</additional>`);
  writeFileSync(join(folder, 'town.sumocfg'), formatConfiguration(options));
  return join(folder, 'town.sumocfg');
};

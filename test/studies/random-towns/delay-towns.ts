/** Generates the small towns of the delay regression test. Each is one street with side streets. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findSumo } from '../../../formats/sumo/io/executables.ts';

interface Town {
  readonly junctions: number;
  /** Vehicles per hour that enter at each end of the main street, and of each side street. */
  readonly mainVph: number;
  readonly sideVph: number;
  readonly netgenerate: readonly string[];
}

export const TOWNS = {
  /** One busy junction with left-turn lanes. */
  junction: {
    junctions: 1,
    mainVph: 900,
    sideVph: 400,
    netgenerate: ['--default.lanenumber=2', '--turn-lanes=1', '--turn-lanes.length=80'],
  },
  /** Two signals in light traffic, with shared lanes and permissive left turns. */
  street: { junctions: 2, mainVph: 400, sideVph: 150, netgenerate: [] },
  /** One junction near capacity, with a stage for each approach. */
  split: { junctions: 1, mainVph: 400, sideVph: 200, netgenerate: ['--tls.layout=incoming'] },
} as const satisfies Record<string, Town>;

const END_S = 480;
const STRAIGHT_SHARE = 0.7;

/** Writes a town to a folder, and returns the path of its configuration file. */
export const writeTown = (folder: string, name: string, town: Town): string => {
  const path = (extension: string) => join(folder, `${name}.${extension}`);
  const options = [
    '--grid',
    `--grid.x-number=${town.junctions}`,
    '--grid.y-number=1',
    '--grid.length=300',
    '--grid.attach-length=250',
    `--tls.set=${listJunctions(town).join(',')}`,
    '--tls.allred.time=2',
    '--no-turnarounds',
    '--xml-validation=never',
    `--output-file=${path('net.xml')}`,
    ...town.netgenerate,
  ];
  execFileSync(findSumo('netgenerate', process.env), options, { stdio: 'pipe' });
  writeFileSync(path('rou.xml'), `<routes>${listFlows(town).join('\n')}</routes>`);
  writeFileSync(
    path('sumocfg'),
    `<configuration><net-file value="${name}.net.xml"/><route-files value="${name}.rou.xml"/>
      <begin value="0"/><end value="${END_S}"/></configuration>`,
  );
  return path('sumocfg');
};

const listJunctions = ({ junctions }: Town): string[] => ['A0', 'B0'].slice(0, junctions);

/** Each flow has a constant number of vehicles, because random demand would hide a small loss. */
const listFlows = (town: Town): string[] => {
  const junctions = listJunctions(town);
  const ends = [
    { end: 'left0', junction: junctions[0], street: 'main', vph: town.mainVph },
    { end: 'right0', junction: junctions.at(-1), street: 'main', vph: town.mainVph },
    ...junctions.flatMap((junction, k) =>
      [`top${k}`, `bottom${k}`].map((end) => ({
        end,
        junction,
        street: junction,
        vph: town.sideVph,
      })),
    ),
  ];
  const pairs = ends.flatMap((from) =>
    ends.filter((to) => to !== from).map((to) => ({ from, to })),
  );
  return pairs.map(({ from, to }, k) => {
    const share =
      from.street === to.street ? STRAIGHT_SHARE : (1 - STRAIGHT_SHARE) / (ends.length - 2);
    // Unequal periods keep the flows from arriving in step.
    const vph = from.vph * share * (1 + 0.2 * Math.sin(k));
    return `<flow id="f${k}" from="${from.end}${from.junction}" to="${to.junction}${to.end}"
      begin="${2 * k}" end="${END_S}" vehsPerHour="${vph.toFixed(1)}" departLane="best" departSpeed="max"/>`;
  });
};

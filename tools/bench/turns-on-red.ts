/**
 * Compares the analysed delay of right turns with SUMO's, with and without turns on red, at a
 * pretimed T junction. The runs without turns on red show how far the two differ anyway.
 *
 * Usage: node tools/bench/turns-on-red.ts [SEEDS]
 */
import { readScenario } from '../../formats/sumo/scenario.ts';
import { parseSynchroInput } from '../../formats/synchro/synchro-input.ts';
import { quantile } from '../../protocol/quantile.ts';
import { computeMean } from '../../studies/comparison/statistics.ts';
import type { MeasuredTrip } from '../../studies/retime-sumo/measured-trips.ts';
import { inTemporaryFolder, runWithTrips } from '../../studies/retime-sumo/plain-run.ts';
import { retimeUtdf } from '../../studies/retime-synchro/retime-utdf.ts';
import { buildScenario, writeScenario } from '../../studies/scenario/scenario.ts';
import { createTable } from './figure-table.ts';
import { generateUtdfJunction, type Junction } from './utdf-junction.ts';

const JUNCTIONS = [
  { isShared: false, rightVph: 100, mainVph: 600 },
  { isShared: false, rightVph: 300, mainVph: 600 },
  { isShared: false, rightVph: 100, mainVph: 1300 },
  { isShared: false, rightVph: 300, mainVph: 1300 },
  { isShared: true, rightVph: 100, mainVph: 600 },
  { isShared: true, rightVph: 200, mainVph: 1300 },
];
/** The fastest vehicles of a route have met a green without a queue. */
const UNDELAYED_QUANTILE = 0.03;

const analyseDelayS = (junction: Junction): number => {
  const { signals } = retimeUtdf(parseSynchroInput(generateUtdfJunction(junction)), { name: 't' });
  const groups = signals.flatMap(({ performance }) => performance.before);
  const own = groups.find(({ group }) => group.streams.some(({ column }) => column.key === 'ebr'));
  return own?.delayS ?? Number.NaN;
};

const listDelaysS = (trips: readonly MeasuredTrip[], exit: string): number[] => {
  const timesS = trips
    .filter(({ edges, exitsS }) => edges.at(-1) === exit && exitsS.length === edges.length)
    .map(({ departS, exitsS }) => (exitsS.at(-1) ?? departS) - departS);
  const undelayedS = quantile(timesS, UNDELAYED_QUANTILE);
  return timesS.map((timeS) => timeS - undelayedS);
};

/** Returns the mean delay in the lane of the right turn, for each seed. */
const simulateDelaysS = async (junction: Junction, seeds: number): Promise<number[]> => {
  const { tables, ids } = parseSynchroInput(generateUtdfJunction(junction));
  const corridor = await buildScenario(tables, { ids, fixedTime: true });
  const keys = junction.isShared ? ['ebl', 'ebr'] : ['ebr'];
  const turns = corridor.layout.turns.filter(({ column }) => keys.includes(column.key));
  return inTemporaryFolder(async (folder) => {
    const scenario = await readScenario(writeScenario(folder, corridor).scenario);
    const delaysS: number[] = [];
    for (let seed = 1; seed <= seeds; seed += 1) {
      const { trips } = await runWithTrips(scenario, { seed, teleportS: 0 });
      const own = turns.flatMap(({ from, to }) =>
        listDelaysS(
          trips.filter(({ edges }) => edges[0] === corridor.edgesOf(from).first.id),
          corridor.edgesOf(to).first.id,
        ),
      );
      delaysS.push(computeMean(own));
    }
    return delaysS;
  });
};

const seeds = Number(process.argv[2] ?? 3);
const table = createTable(['lane', 'right', 'main', 'on red', 'analysis (s)', 'SUMO (s)', 'range']);
for (const volumes of JUNCTIONS) {
  for (const allowsTurnOnRed of [true, false]) {
    const junction = { ...volumes, allowsTurnOnRed };
    const delaysS = await simulateDelaysS(junction, seeds);
    table.push([
      junction.isShared ? 'shared' : 'exclusive',
      junction.rightVph,
      junction.mainVph,
      allowsTurnOnRed ? 'yes' : 'no',
      analyseDelayS(junction).toFixed(1),
      computeMean(delaysS).toFixed(1),
      `${Math.min(...delaysS).toFixed(1)} to ${Math.max(...delaysS).toFixed(1)}`,
    ]);
  }
}
console.log(table.toString());

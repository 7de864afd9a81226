/** Measures in SUMO how far the queue of each through movement reaches back in each cycle. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findSumo } from '../../formats/sumo/io/executables.ts';
import type { Tables } from '../../formats/synchro/utdf/tables.ts';
import { quantile } from '../../protocol/quantile.ts';
import { inTemporaryFolder } from '../../studies/retime-sumo/plain-run.ts';
import { HOUR_S } from '../../studies/scenario/route-file.ts';
import {
  buildScenario,
  type CorridorScenario,
  writeScenario,
} from '../../studies/scenario/scenario.ts';

export interface SimulatedQueue {
  readonly node: string;
  /** The column of the Synchro file, such as `EBT`. */
  readonly column: string;
  /** The median and the 95th percentile of the longest queue of a cycle, in any through lane. */
  readonly queueM: number;
  readonly queue95M: number;
}

/** The streets start empty. */
const WARM_UP_S = 300;
/** SUMO states the distance from the end of a lane to the back of its last stopped vehicle. */
const QUEUE_OUTPUT =
  /<data timestep="([\d.]+)"|<lane id="([^"]+)"[^>]* queueing_length="([\d.]+)"/g;

/** `cyclesS` has the cycle of each controller, which must have one node. */
export const simulateQueues = async (
  tables: Tables,
  { cyclesS, seed }: { cyclesS: ReadonlyMap<string, number>; seed: number },
): Promise<SimulatedQueue[]> => {
  const corridor = await buildScenario(tables, { ids: [...cyclesS.keys()], nema: true });
  const output = await inTemporaryFolder(async (folder) => {
    const file = join(folder, 'queues.xml');
    await promisify(execFile)(findSumo('sumo', process.env), [
      ...['-c', writeScenario(folder, corridor).scenario, '--seed', `${seed}`],
      ...['--queue-output', file, '--no-step-log', '--no-warnings', '--xml-validation', 'never'],
    ]);
    return readFileSync(file, 'utf8');
  });
  const movements = listThroughMovements(corridor).map((movement) => ({
    ...movement,
    reachesM: new Float64Array(HOUR_S),
  }));
  const byLane = new Map(
    movements.flatMap(({ lanes, reachesM }) =>
      lanes.map(({ id, toStopLineM }) => [id, { reachesM, toStopLineM }] as const),
    ),
  );
  let second = 0;
  for (const [, time, id = '', lengthM] of output.matchAll(QUEUE_OUTPUT)) {
    if (time !== undefined) second = Number(time);
    const lane = byLane.get(id);
    if (lane && Number(lengthM) > 0)
      lane.reachesM[second] = Math.max(
        lane.reachesM[second] ?? 0,
        lane.toStopLineM + Number(lengthM),
      );
  }
  return movements.map(({ node, column, reachesM }) => {
    const longestM = listLongestM(reachesM.subarray(WARM_UP_S), cyclesS.get(node) ?? HOUR_S);
    return { node, column, queueM: quantile(longestM, 0.5), queue95M: quantile(longestM, 0.95) };
  });
};

/** Lists the lanes of each through movement on all edges of its approach. */
const listThroughMovements = ({ layout, edgesOf }: CorridorScenario) =>
  layout.turns
    .filter(({ column }) => column.turn === 's')
    .map(({ column, from, lanes: indices }) => {
      const { all, last } = edgesOf(from);
      let toStopLineM = 0;
      const lanes = all.toReversed().flatMap(({ id, lengthM, rightLanes }) => {
        const own = indices.map((index) => ({
          id: `${id}_${index - last.rightLanes + rightLanes}`,
          toStopLineM,
        }));
        toStopLineM += lengthM;
        return own;
      });
      return { node: column.node, column: column.key.toUpperCase(), lanes };
    });

/** Cycles are cut where queues are shortest on average, so that no queue counts in two of them. */
const listLongestM = (reachesM: Float64Array, cycleS: number): number[] => {
  const sumsM = new Float64Array(cycleS);
  for (const [second, reachM] of reachesM.entries())
    sumsM[second % cycleS] = (sumsM[second % cycleS] ?? 0) + reachM;
  const fromS = sumsM.indexOf(Math.min(...sumsM));
  return Array.from({ length: Math.floor((reachesM.length - fromS) / cycleS) }, (_, k) =>
    Math.max(...reachesM.subarray(fromS + k * cycleS, fromS + (k + 1) * cycleS)),
  );
};

/** Compares the turning flows of a simulated hour with the counts, by the GEH statistic. */
import type { MeasuredTrip } from '../retime-sumo/measured-trips.ts';
import type { CorridorScenario } from './scenario.ts';

/** The usual test of a traffic model: GEH is below 5 for at least 85 % of the counts. */
export const GEH_LIMIT = 5;
export const MATCHING_SHARE_MIN = 0.85;

export interface TurningFlow {
  readonly node: string;
  /** The column of the Synchro file, such as `NBL`. */
  readonly movement: string;
  readonly countedVph: number;
  readonly simulatedVph: number;
  readonly geh: number;
}

/** Lists the movements that have a volume. A vehicle counts once it has crossed the stop line. */
export const compareTurningFlows = (
  { layout, edgesOf }: Pick<CorridorScenario, 'layout' | 'edgesOf'>,
  trips: readonly MeasuredTrip[],
): TurningFlow[] => {
  const passages = new Map<string, number>();
  for (const { edges, exitsS } of trips) {
    for (const k of exitsS.keys()) {
      const key = `${edges[k]} ${edges[k + 1]}`;
      passages.set(key, (passages.get(key) ?? 0) + 1);
    }
  }
  return layout.turns.flatMap(({ column: { node, key, volumeVph: countedVph }, from, to }) => {
    if (!countedVph) return [];
    const simulatedVph = passages.get(`${edgesOf(from).last.id} ${edgesOf(to).first.id}`) ?? 0;
    const geh = Math.sqrt((2 * (simulatedVph - countedVph) ** 2) / (simulatedVph + countedVph));
    return { node, movement: key.toUpperCase(), countedVph, simulatedVph, geh };
  });
};

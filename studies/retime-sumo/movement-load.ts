/**
 * Computes the volume-to-capacity ratio of the movements at a traffic light, from the flows and the
 * headways of the queue model. A movement has the ratio of its lanes, which it may share. Permissive
 * greens follow the gap acceptance formula of the Highway Capacity Manual 2000 (equation 17-3).
 */

import { isGreen } from '../../formats/sumo/import/phase-classes.ts';
import { listRuns } from '../../formats/sumo/programs/phase-runs.ts';
import type { SumoPhase } from '../../formats/sumo/programs/signal-programs.ts';
import { sumOf } from '../../protocol/arithmetic.ts';
import type { Exit, Queue } from './queue-network.ts';

export interface MovementFlow {
  readonly perSecond: number;
  /** The lanes among which its vehicles choose, with their saturation headways. */
  readonly lanes: readonly { readonly exit: Exit; readonly headwayS: number }[];
}

const CRITICAL_GAP_S = 4.5;
const FOLLOW_UP_S = 2.5;
/** The capacity of a turn on red, relative to a permissive green. */
const STOP_FACTOR = 0.5;
/** Vehicles choose their lane in this many portions, each of which takes the least loaded one. */
const PORTIONS = 24;

export const computeLoads = (
  flows: readonly MovementFlow[],
  phases: readonly SumoPhase[],
): number[] => {
  const cycleS = sumOf(phases.map(({ durationS }) => durationS));
  const isOpen = ({ signal }: Exit, { state }: SumoPhase) => !signal || isGreen(state, signal.link);
  const greenRates = new Map(
    flows.flatMap(({ perSecond, lanes }) =>
      lanes.map(({ exit }) => {
        const greenS = sumOf(phases.map((phase) => (isOpen(exit, phase) ? phase.durationS : 0)));
        return [exit, (perSecond * cycleS) / lanes.length / (greenS || cycleS)] as const;
      }),
    ),
  );
  const countPerCycle = ({ exit, headwayS }: MovementFlow['lanes'][number]): number => {
    const signalIn = (phase?: SumoPhase) => phase?.state[exit.signal?.link ?? -1] ?? 'G';
    const counts = phases.map((phase) => {
      const signal = signalIn(phase);
      if (signal === 'G' || signal === 'O') return phase.durationS / headwayS;
      if (!'gos'.includes(signal)) return 0;
      const opposing = sumOf(
        exit.foes.map((foe) => (isOpen(foe, phase) && greenRates.get(foe)) || 0),
      );
      const rate =
        opposing > 0
          ? (opposing * Math.exp(-opposing * CRITICAL_GAP_S)) / -Math.expm1(-opposing * FOLLOW_UP_S)
          : 1 / headwayS;
      return phase.durationS * rate * (signal === 's' ? STOP_FACTOR : 1);
    });
    // Vehicles that wait inside the junction leave after each permissive green.
    const ends = exit.pocket ? listRuns(phases, (phase) => signalIn(phase) === 'g').length : 0;
    return sumOf(counts) + ends * (exit.pocket?.capacity ?? 0);
  };
  const loads = new Map<Queue, number>();
  const choices = flows.map(({ perSecond, lanes }) =>
    lanes
      .map((lane) => ({ queue: lane.exit.queue, load: (perSecond * cycleS) / countPerCycle(lane) }))
      .filter(({ load }) => Number.isFinite(load)),
  );
  const loadOf = ({ queue }: { queue: Queue }) => loads.get(queue) ?? 0;
  for (const lanes of choices.toSorted((a, b) => a.length - b.length)) {
    for (let k = 0; k < PORTIONS && lanes.length > 0; k += 1) {
      const lane = lanes.reduce((a, b) => (loadOf(b) < loadOf(a) ? b : a));
      loads.set(lane.queue, loadOf(lane) + lane.load / PORTIONS);
    }
  }
  return choices.map((lanes) => (lanes.length > 0 ? Math.min(...lanes.map(loadOf)) : 0));
};

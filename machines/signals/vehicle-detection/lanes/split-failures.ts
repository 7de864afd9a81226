/**
 * Finds the signal groups that still discharge a queue, and those whose greens are too short for it.
 * Pure helper functions for `estimate-completion.ts`.
 *
 * A *split failure* is a green in which a stop-line loop had no gap from its start to the end of
 * its amber. Only measured gaps count: the estimated queues include presumed vehicles, and lack
 * those of a zone that seems stuck on, as a saturated one does.
 */
import { isGreen, isLit, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { LoopReading, SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import { SPLIT_FAILURE } from '../../intersection-model/tuning.ts';
import type { TrafficEstimate } from './traffic-estimate.ts';

export interface StopLineFlow {
  readonly loop: string;
  /** Time since the loop's last gap, and since its green began. */
  readonly busyS: number;
  readonly litS: number;
  /** Number of further greens for which its last failure counts. */
  readonly failedGreens: number;
}

const IDLE = { busyS: 0, litS: 0, failedGreens: 0 };

/** Returns the state after one sensor update, and the fields of the estimate that describe it. */
export const updateSplitFailures = (
  previous: readonly StopLineFlow[],
  { readings, stepS }: SensorFrame,
  lamps: Lamps,
): { flows: StopLineFlow[]; estimate: Pick<TrafficEstimate, 'queued' | 'splitFailures'> } => {
  const loops = readings.flatMap((reading) => {
    if (reading.kind !== 'loop' || reading.place !== 'stopLine') return [];
    const { loop, groups } = reading;
    const before = previous.find((one) => one.loop === loop) ?? { loop, ...IDLE };
    return { groups, flow: advanceFlow(before, reading, { lamps, stepS }) };
  });
  const listGroups = (matches: (flow: StopLineFlow) => boolean) => [
    ...new Set(loops.flatMap(({ groups, flow }) => (matches(flow) ? groups : []))),
  ];
  const queued = listGroups(
    ({ busyS, litS }) => busyS > 0 && busyS >= Math.min(litS, SPLIT_FAILURE.platoonS),
  ).filter((group) => isGreen(lamps[group]));
  const splitFailures = listGroups(({ failedGreens }) => failedGreens > 0);
  return {
    flows: loops.map(({ flow }) => flow),
    estimate: {
      ...(queued.length > 0 && { queued }),
      ...(splitFailures.length > 0 && { splitFailures }),
    },
  };
};

const advanceFlow = (
  { loop, busyS, litS, failedGreens }: StopLineFlow,
  { groups, gapS }: LoopReading,
  { lamps, stepS }: { readonly lamps: Lamps; readonly stepS: number },
): StopLineFlow => {
  const flow = { loop, busyS: gapS >= SPLIT_FAILURE.gapS ? 0 : busyS + stepS, failedGreens };
  if (groups.some((group) => isLit(lamps[group] ?? 'red'))) return { ...flow, litS: litS + stepS };
  if (litS === 0) return { ...flow, litS };
  // The head of a queue may stand just before a short loop.
  const hasFailed = flow.busyS + SPLIT_FAILURE.gapS >= litS;
  return {
    ...flow,
    litS: 0,
    failedGreens: hasFailed ? SPLIT_FAILURE.greens : Math.max(0, failedGreens - 1),
  };
};

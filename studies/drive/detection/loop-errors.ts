/**
 * Adds missed and false detections to one loop. Errors are applied to the loop's on and off times,
 * and count, occupancy and gap are derived from the result, so that they stay consistent. A missed
 * vehicle is missed for as long as it is on the loop, even if it waits there at red.
 */
import type { DetectorEdge, LoopReading } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Random } from '../../../simulation/district/random.ts';

export interface ErrorRates {
  readonly missedShare: number;
  readonly falsePerS: number;
}

export interface LoopOutput {
  readonly reading: LoopReading;
  readonly edges: readonly DetectorEdge[];
}

/** Duration of a false detection: that of a car at 50 km/h. */
const FALSE_PULSE_S = 0.36;

export const createLoopErrors = (
  { missedShare, falsePerS }: ErrorRates,
  random: Random,
): ((actual: LoopOutput, stepS: number) => LoopOutput) => {
  /** For each vehicle on the loop, in order of arrival, whether it is detected. */
  let present: boolean[] = [];
  let gapS = 0;
  return ({ reading, edges: actual }, stepS) => {
    const edges: DetectorEdge[] = [];
    let occupiedS = 0;
    let untilAgoS = stepS;
    const advanceTo = (agoS: number) => {
      const elapsedS = Math.max(0, untilAgoS - agoS);
      if (present.includes(true)) [occupiedS, gapS] = [occupiedS + elapsedS, 0];
      else gapS += elapsedS;
      untilAgoS -= elapsedS;
    };
    for (const edge of actual) {
      advanceTo(edge.agoS);
      if (edge.isOn) present.push(!random.chance(missedShare));
      if (edge.isOn ? present.at(-1) : present.shift()) edges.push(edge);
    }
    // A vehicle that SUMO removes from the loop, for example by teleporting it, has no off time.
    if (reading.occupancy === 0) present = [];
    advanceTo(0);
    if (random.chance(falsePerS * stepS) && occupiedS === 0 && edges.length === 0) {
      occupiedS = Math.min(FALSE_PULSE_S, stepS / 2);
      gapS = stepS / 4;
      edges.push(
        { loop: reading.loop, isOn: true, agoS: gapS + occupiedS },
        { loop: reading.loop, isOn: false, agoS: gapS },
      );
    }
    const passed = edges.filter(({ isOn }) => !isOn).length;
    const occupancy = Math.min(1, occupiedS / stepS);
    return { reading: { ...reading, passed, occupancy, gapS }, edges };
  };
};

/**
 * Computes offsets with the bandwidth search, as a starting point for the search. Neighbouring
 * lights are coordinated pair by pair, starting with the busiest, until they form a spanning tree.
 * The pairs come from the measured trips, so a green wave may turn a corner where traffic does.
 */

import { isGreen } from '../../formats/sumo/import/phase-classes.ts';
import {
  type BandStop,
  type GreenWindow,
  maximiseBandwidth,
} from '../../machines/signals/coordination/bandwidth.ts';
import { sumOf } from '../../protocol/arithmetic.ts';
import type { ExistingLight } from './existing-lights.ts';
import type { Leg, Movement, QueueNetwork } from './queue-network.ts';
import { cycleOf, type LightTiming, shiftOffset, type Timing } from './timing.ts';

/** The vehicles that pass one signalised movement and then another. */
interface Stream {
  readonly from: Movement;
  readonly to: Movement;
  readonly travelS: number;
  vehicles: number;
}

/** Two lights with traffic between them, and the busiest stream in each direction. */
export interface LightPair {
  readonly lights: readonly [number, number];
  readonly out: Stream;
  readonly back: Stream | undefined;
}

/** Returns the pairs of neighbouring lights, starting with the busiest. */
export const findLightPairs = ({ trips }: QueueNetwork): LightPair[] => {
  const streams = new Map<string, Stream>();
  for (const { entry } of trips) {
    let from: Movement | undefined;
    let travelS = 0;
    for (let leg: Leg | undefined = entry; leg?.movement; leg = leg.next) {
      const to: Movement = leg.movement;
      const { exits } = leg;
      travelS += exits[0]?.queue.travelS ?? 0;
      if (leg.next?.movement !== to) {
        const key = `${from?.index} ${to.index}`;
        if (from && from.light !== to.light) {
          const stream = streams.get(key) ?? { from, to, travelS, vehicles: 0 };
          stream.vehicles += 1;
          streams.set(key, stream);
        }
        [from, travelS] = [to, 0];
      }
      travelS += exits[0]?.crossingS ?? 0;
    }
  }
  const busiest = new Map<string, Stream>();
  for (const stream of [...streams.values()].sort((a, b) => b.vehicles - a.vehicles)) {
    const key = `${stream.from.light} ${stream.to.light}`;
    if (!busiest.has(key)) busiest.set(key, stream);
  }
  const pairs: LightPair[] = [];
  for (const out of busiest.values()) {
    const reverse = `${out.to.light} ${out.from.light}`;
    pairs.push({ lights: [out.from.light, out.to.light], out, back: busiest.get(reverse) });
    busiest.delete(reverse);
  }
  const countVehicles = ({ out, back }: LightPair) => out.vehicles + (back?.vehicles ?? 0);
  return pairs.sort((a, b) => countVehicles(b) - countVehicles(a));
};

/** Sets the offsets of the `movable` lights that share a cycle with a neighbour. */
export const alignOffsets = (
  timing: Timing,
  network: {
    readonly lights: readonly ExistingLight[];
    readonly movable: readonly number[];
    readonly pairs: readonly LightPair[];
  },
): Timing => {
  const aligned = [...timing];
  const trees = new Map(network.movable.map((light) => [light, [light]]));
  const timingAt = (light: number) => aligned[light] as LightTiming;
  const windowOf = (movement: Movement) =>
    findLongestGreen(
      network.lights[movement.light] as ExistingLight,
      timingAt(movement.light),
      movement,
    );
  for (const { lights, out, back } of network.pairs) {
    const [first, second] = lights.map((light) => trees.get(light));
    const cycleS = cycleOf(timingAt(lights[0]));
    if (!first || !second || first === second || cycleS !== cycleOf(timingAt(lights[1]))) continue;
    const stops: BandStop[] = [
      { out: windowOf(out.from), outS: 0, ...(back && { back: windowOf(back.to), backS: 0 }) },
      {
        out: windowOf(out.to),
        outS: out.travelS,
        ...(back && { back: windowOf(back.from), backS: back.travelS }),
      },
    ];
    const ratio = (back?.vehicles ?? 0) / out.vehicles;
    const [firstS = 0, secondS = 0] = maximiseBandwidth(stops, cycleS, ratio).offsetsS;
    for (const light of second) {
      aligned[light] = shiftOffset(timingAt(light), Math.round(secondS - firstS));
      trees.set(light, first);
    }
    first.push(...second);
  }
  return aligned;
};

const findLongestGreen = (
  light: ExistingLight,
  timing: LightTiming,
  { exits }: Movement,
): GreenWindow => {
  const { phases, offsetS } = light.toFixedTime(timing);
  const durationsS = phases.map(({ durationS }) => durationS);
  const link = exits.find(({ signal }) => signal)?.signal?.link ?? 0;
  const windows = phases.map((_, start) => {
    let lengthS = 0;
    for (let k = start; k < start + phases.length; k += 1) {
      if (!isGreen(phases[k % phases.length]?.state ?? '', link)) break;
      lengthS += durationsS[k % phases.length] ?? 0;
    }
    return { fromS: offsetS + sumOf(durationsS.slice(0, start)), lengthS };
  });
  return windows.reduce((a, b) => (b.lengthS > a.lengthS ? b : a));
};

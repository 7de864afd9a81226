/**
 * Turns ten detector samples a second into the sensor readings of each second. Lanes with a `number`
 * or an `advanceNumber` in the district file name their detectors. If there are none, each detector
 * counts as a stop-line loop of the phase to which the controller assigns it. A stop-line detector
 * that only counts is left out.
 */
import type {
  LoopLength,
  LoopReading,
  SensorFrame,
} from '../../../protocol/cabinet/sensor-readings.ts';
import type { NumberedIntersection } from '../../../protocol/district/district.ts';
import { formatDetectorName, type PhaseMap } from '../controller/phase-map.ts';
import type { Status } from '../controller/status.ts';
import { isCountOnly } from './detector-filter.ts';

const FRAME_MS = 1_000;
/** A poll may be this much early without postponing its frame to the next poll. */
const JITTER_MS = 50;

export interface Loop extends Omit<LoopReading, 'passed' | 'occupancy' | 'gapS'> {
  readonly detector: number;
}

export const listLoops = (
  { lanes = [], groups }: NumberedIntersection,
  map: PhaseMap,
  advanceDistanceM: number,
): Loop[] => {
  const toLoop = (detector: number, lane: string, ids: string[], distanceM = 0): Loop => ({
    kind: 'loop',
    detector,
    loop: formatDetectorName(detector),
    place: distanceM > 0 ? 'advance' : 'stopLine',
    distanceM,
    lanes: [lane],
    groups: ids,
  });
  const listed = lanes.flatMap(({ id, number, advanceNumber }) => {
    const ids = groups
      .filter(({ movements }) => movements?.some(({ from }) => from === id))
      .map((group) => group.id);
    return [
      ...(number === undefined ? [] : [toLoop(number, id, ids)]),
      ...(advanceNumber === undefined ? [] : [toLoop(advanceNumber, id, ids, advanceDistanceM)]),
    ];
  });
  const assigned = map.detectors.map(({ number, phase }) => {
    const own = map.groups.filter((group) => group.phase === phase && !group.isPedestrian);
    const ids = own.map(({ id }) => id);
    return toLoop(number, formatDetectorName(number), ids);
  });
  const counting = map.detectors.filter(isCountOnly).map(({ number }) => number);
  return (listed.length > 0 ? listed : assigned).filter(
    (loop) =>
      loop.groups.length > 0 && (loop.place === 'advance' || !counting.includes(loop.detector)),
  );
};

/** Lengths in metres, by detector number. `stopLine` applies to all other stop-line detectors. */
export type DetectorLengths = ReadonlyMap<number | 'stopLine', number>;

/** Returns a warning for each length whose detector has no readings. */
export const listUnusedLengths = (loops: readonly Loop[], lengths?: DetectorLengths): string[] => {
  const used = [...new Set(loops.map(({ detector }) => detector))].sort((a, b) => a - b);
  return [...(lengths?.keys() ?? [])]
    .filter((key) => key !== 'stopLine' && !used.includes(key))
    .map(
      (key) =>
        `--detector-length names detector ${key}, which steering does not use; it uses ${used.join(', ') || 'none'}`,
    );
};

interface Counter {
  readonly loop: Loop;
  passed: number;
  occupiedMs: number;
  gapMs: number;
}

export class SensorFrames {
  readonly #counters: readonly Counter[];
  readonly #lengths: LoopLength[];
  #previous: Status | undefined;
  #elapsedMs = 0;

  constructor(loops: readonly Loop[], lengths: DetectorLengths = new Map()) {
    this.#lengths = loops.flatMap(({ loop, detector, place }) => {
      const lengthM =
        lengths.get(detector) ?? (place === 'stopLine' ? lengths.get(place) : undefined);
      return lengthM === undefined ? [] : { loop, lengthM };
    });
    this.#counters = loops.map((loop) => ({ loop, passed: 0, occupiedMs: 0, gapMs: 0 }));
  }

  /**
   * Adds a sample, and returns a frame once a second. A detector that the controller reports as
   * failed has no reading; the controller then calls its phase, and steering serves every call.
   */
  update(status: Status): SensorFrame | undefined {
    const previous = this.#previous ?? status;
    const stepMs = Math.min(FRAME_MS, status.atMs - previous.atMs);
    this.#previous = status;
    this.#elapsedMs += stepMs;
    for (const counter of this.#counters) {
      const isOn = status.detectors.includes(counter.loop.detector);
      if (!isOn && previous.detectors.includes(counter.loop.detector)) counter.passed += 1;
      counter.occupiedMs += isOn ? stepMs : 0;
      counter.gapMs = isOn ? 0 : counter.gapMs + stepMs;
    }
    const elapsedMs = this.#elapsedMs;
    if (elapsedMs < FRAME_MS - JITTER_MS || this.#counters.length === 0) return undefined;
    this.#elapsedMs = 0;
    const readings = this.#counters.flatMap((counter): LoopReading[] => {
      const { loop, passed, occupiedMs, gapMs } = counter;
      const { detector, ...place } = loop;
      counter.passed = 0;
      counter.occupiedMs = 0;
      const occupancy = Math.min(1, occupiedMs / elapsedMs);
      const reading = { ...place, passed, occupancy, gapS: gapMs / 1000 };
      return status.failedDetectors.includes(detector) ? [] : [reading];
    });
    const stated = this.#lengths.length > 0 && { lengths: this.#lengths };
    return { sensing: 'loops', stepS: elapsedMs / 1000, readings, ...stated };
  }
}

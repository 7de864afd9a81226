/**
 * The rings and barriers of a SUMO program of type NEMA, and the signals that it shows when every
 * phase uses its whole split (https://sumo.dlr.de/docs/Simulation/NEMA.html).
 */
import { roundToMs } from '../../../protocol/arithmetic.ts';
import { isEnabled } from '../io/config.ts';
import type { SumoPhase, SumoProgram } from './signal-programs.ts';

/** The phases between two barriers, as indices into the program, for one ring or two. */
export type BarrierGroup = readonly (readonly number[])[];

export interface DualRing {
  readonly program: SumoProgram;
  /** The first group ends with the coordinated phases. */
  readonly barriers: readonly BarrierGroup[];
  readonly isCoordinated: boolean;
  /** The offset refers to the first coordinated green (TS2), or to the barrier after it (170). */
  readonly reference: 'green' | 'barrier';
}

/** Returns undefined if the parameters do not assign each phase to one place in the rings. */
export const readDualRing = (program: SumoProgram): DualRing | undefined => {
  const { params = new Map<string, string>(), phases } = program;
  const read = (key: string) =>
    (params.get(key)?.match(/[1-9]/g) ?? []).map((name) =>
      phases.findIndex(({ nema }) => nema?.name === name),
    );
  const coordinated = read(params.has('coordinatePhases') ? 'coordinatePhases' : 'barrier2Phases');
  const rings = ['ring1', 'ring2'].map(read).map((listed, k) => {
    const start = listed.indexOf(read('barrierPhases')[k] ?? -1) + 1;
    const ring = [...listed.slice(start), ...listed.slice(0, start)];
    const middle = ring.indexOf(coordinated[k] ?? -1) + 1;
    return [ring.slice(0, middle), ring.slice(middle)];
  });
  const barriers = [0, 1].map((side) => {
    const [one = [], other = []] = rings.map((ring) => ring[side]);
    // A ring without phases of its own repeats those of the other ring.
    if (other.every((k) => one.includes(k))) return [one];
    return one.every((k) => other.includes(k)) ? [other] : [one, other];
  });
  const used = barriers.flat(2);
  if (
    used.includes(-1) ||
    new Set(used).size < used.length ||
    barriers.flat().some(({ length }) => length === 0)
  )
    return undefined;
  return {
    program,
    barriers,
    isCoordinated: isEnabled(params.get('coordinate-mode')),
    reference: params.get('controllerType')?.includes('170') ? 'barrier' : 'green',
  };
};

/** The yellow and the red clearance of a phase together. */
export const changeOf = ({ nema }: SumoPhase): number => (nema?.yellowS ?? 0) + (nema?.redS ?? 0);

/** Returns the phases that time a link: those that protect it, or else those that permit it. */
export const findTimingPhases = (phases: readonly SumoPhase[], link: number): SumoPhase[] =>
  ['G', 'g']
    .map((signal) => phases.filter(({ state }) => state[link] === signal))
    .find(({ length }) => length > 0) ?? [];

export const sumRing = (ring: readonly number[], splitsS: readonly number[]): number =>
  roundToMs(ring.reduce((sum, k) => sum + (splitsS[k] ?? 0), 0));

/** Returns the split of each phase. The last phase of the shorter ring lasts until the barrier. */
export const listSplitsS = ({ program, barriers }: DualRing): number[] => {
  const splitsS = program.phases.map((phase) => (phase.maxS ?? phase.durationS) + changeOf(phase));
  for (const rings of barriers) {
    const lengthS = Math.max(...rings.map((ring) => sumRing(ring, splitsS)));
    for (const ring of rings)
      splitsS[ring.at(-1) ?? 0] = roundToMs(lengthS - sumRing(ring.slice(0, -1), splitsS));
  }
  return splitsS;
};

/** Returns the time from the start of the first barrier group to the reference of the offset. */
export const findReferenceS = (
  { barriers, reference }: DualRing,
  splitsS: readonly number[],
): number =>
  Math.min(
    ...(barriers[0] ?? []).map((ring) =>
      sumRing(reference === 'green' ? ring.slice(0, -1) : ring, splitsS),
    ),
  );

/** Divides the cycle wherever a split of either ring ends. */
export const listConcurrentPhases = (rings: DualRing) => {
  const splitsS = listSplitsS(rings);
  const lines = [0, 1].map((k) => rings.barriers.flatMap((group) => group[k] ?? group[0] ?? []));
  const timelines = lines.map((line) =>
    line.map((k, n) => ({ k, untilS: sumRing(line.slice(0, n + 1), splitsS) })),
  );
  const endsS = [...new Set(timelines.flat().map(({ untilS }) => untilS))].sort((a, b) => a - b);
  return endsS.map((endS, n) => {
    const startS = endsS[n - 1] ?? 0;
    const phases = timelines.flatMap(
      (line) => rings.program.phases[line.find(({ untilS }) => untilS >= endS)?.k ?? -1] ?? [],
    );
    return { phases, startS, splitS: roundToMs(endS - startS) };
  });
};

/**
 * The signals in their order of precedence, if two rings differ. `Y` and `R` stand for the change
 * interval after a protected green, which interrupts a permissive green of the other ring.
 */
const PRECEDENCE = [...'GYRgyOosr'];

export const combineStates = (states: readonly string[]): string =>
  [...(states[0] ?? '')]
    .map((_, link) => {
      const shown = states.map((state) => state[link]);
      const signal = PRECEDENCE.find((one) => shown.includes(one)) ?? 'r';
      if (signal === 'R') return shown.includes('y') ? 'y' : 'r';
      return signal === 'Y' ? 'y' : signal;
    })
    .join('');

/** Returns the intervals of one cycle. The rings must reach each barrier at the same time. */
export const listRingIntervals = (
  { program, barriers }: DualRing,
  splitsS: readonly number[],
): SumoPhase[] =>
  barriers.flatMap((rings) => {
    const timelines = rings.map((ring) => {
      let endS = 0;
      return ring.flatMap((k) => {
        const phase = program.phases[k] as SumoPhase;
        endS += splitsS[k] ?? 0;
        const show = (signal: string, beforeEndS: number) => ({
          state: phase.state.replaceAll('G', signal.toUpperCase()).replaceAll('g', signal),
          crossings: signal === 'g' ? phase.crossings : undefined,
          untilMs: Math.round((endS - beforeEndS) * 1000),
        });
        return [show('g', changeOf(phase)), show('y', phase.nema?.redS ?? 0), show('r', 0)];
      });
    });
    const endsMs = [...new Set(timelines.flat().map(({ untilMs }) => untilMs))].sort(
      (a, b) => a - b,
    );
    return endsMs.map((endMs, k) => {
      const shown = timelines.flatMap((line) => line.find(({ untilMs }) => untilMs >= endMs) ?? []);
      const crossings = shown.flatMap((one) => one.crossings ?? []);
      return {
        durationS: (endMs - (endsMs[k - 1] ?? 0)) / 1000,
        state: combineStates(shown.map(({ state }) => state)),
        ...(crossings.length > 0 && { crossings }),
      };
    });
  });

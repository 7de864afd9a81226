/**
 * Converts SUMO programs of type NEMA to sequential programs. NEMA phases have no yellow states and
 * are listed by ring: one phase of each ring runs at a time, and all rings cross a barrier together
 * (https://sumo.dlr.de/docs/Simulation/NEMA.html).
 */
import { mod, roundToMs } from '../../../protocol/arithmetic.ts';
import {
  findReferenceS,
  findTimingPhases,
  listRingIntervals,
  listSplitsS,
  readDualRing,
} from './dual-ring.ts';
import { findShortestGreenS, measureRunS } from './phase-runs.ts';
import type { SumoPhase, SumoProgram } from './signal-programs.ts';

/**
 * Returns the signals of one cycle in which every phase uses its whole split, so that the cycle and
 * the offset are the controller's. Each link's `minDur` becomes a stated minimum green. A program
 * that does not state its barriers is flattened instead.
 */
export const unrollRings = (program: SumoProgram): SumoProgram => {
  const rings = readDualRing(program);
  if (!rings) return flattenRings(program);
  const splitsS = listSplitsS(rings);
  const phases = listRingIntervals(rings, splitsS);
  const minGreensS = [...(phases[0]?.state ?? '')].map((_, link) => {
    const minimumsS = findTimingPhases(program.phases, link).map(({ minS = 0 }) => minS);
    const ownS = minimumsS.length > 0 ? Math.min(...minimumsS) : 0;
    // The change interval of the other ring may cut a permissive green.
    return Math.min(
      Math.max(ownS, program.stated?.minGreensS?.[link] ?? 0),
      findShortestGreenS(phases, link),
    );
  });
  const startS = program.offsetS - findReferenceS(rings, splitsS);
  return {
    ...program,
    ...(rings.isCoordinated && {
      offsetS: roundToMs(mod(startS, measureRunS(phases, [...phases.keys()]))),
    }),
    phases,
    ringPhases: program.phases,
    stated: { ...program.stated, minGreensS },
  };
};

/**
 * Flattens the rings into one green phase per ring position, each followed by its yellow and red
 * phases. A program without valid rings is returned unchanged.
 */
export const flattenRings = (program: SumoProgram): SumoProgram => {
  const { params, phases } = program;
  const rings = ['ring1', 'ring2'].map((ring) => (params?.get(ring) ?? '').split(','));
  const steps = (rings[0] ?? []).flatMap((_, k) => {
    const concurrent = rings.flatMap((ring) => {
      const name = ring[k]?.trim();
      return phases.filter(({ nema }) => name !== undefined && nema?.name === name);
    });
    return concurrent.length > 0 ? [concurrent] : [];
  });
  if (steps.length === 0) return program;
  return { ...program, phases: steps.flatMap(mergeConcurrentPhases), ringPhases: phases };
};

/** Merges concurrent NEMA phases into one green phase, followed by its yellow and red phases. */
const mergeConcurrentPhases = (concurrent: readonly SumoPhase[]): SumoPhase[] => {
  const longest = (select: (phase: SumoPhase) => number) => Math.max(...concurrent.map(select));
  const state = [...(concurrent[0]?.state ?? '')]
    .map((_, link) => {
      const linkStates = concurrent.map((phase) => phase.state[link] ?? 'r');
      return (
        linkStates.find((linkState) => linkState === 'G') ??
        linkStates.find((one) => one !== 'r') ??
        'r'
      );
    })
    .join('');
  const yellowS = longest(({ nema }) => nema?.yellowS ?? 0);
  const redS = longest(({ nema }) => nema?.redS ?? 0);
  const minS = longest((phase) => phase.minS ?? 0);
  const maxS = longest((phase) => phase.maxS ?? phase.durationS);
  const crossings = concurrent.flatMap((phase) => phase.crossings ?? []);
  return [
    {
      durationS: maxS,
      state,
      ...(minS > 0 && { minS }),
      maxS,
      ...(crossings.length > 0 && { crossings }),
    },
    ...(yellowS > 0 ? [{ durationS: yellowS, state: state.replaceAll(/[Gg]/g, 'y') }] : []),
    ...(redS > 0 ? [{ durationS: redS, state: state.replaceAll(/[Gg]/g, 'r') }] : []),
  ];
};

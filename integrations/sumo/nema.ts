/**
 * Converts SUMO programs of type NEMA to sequential programs. NEMA phases have no yellow states and
 * are listed by ring: one phase of each ring runs at a time, and all rings cross a barrier together
 * (https://sumo.dlr.de/docs/Simulation/NEMA.html).
 */
import type { SumoPhase, SumoProgram } from './signal-programs.ts';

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

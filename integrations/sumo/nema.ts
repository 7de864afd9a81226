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
export const withoutRings = (program: SumoProgram): SumoProgram => {
  const { params, phases } = program;
  const rings = ['ring1', 'ring2'].map((ring) => (params?.get(ring) ?? '').split(','));
  const steps = (rings[0] ?? []).flatMap((_, k) => {
    const together = rings.flatMap((ring) => {
      const name = ring[k]?.trim();
      return phases.filter(({ nema }) => name !== undefined && nema?.name === name);
    });
    return together.length > 0 ? [together] : [];
  });
  if (steps.length === 0) return program;
  return { ...program, phases: steps.flatMap(timed), ringPhases: phases };
};

/** Merges concurrent NEMA phases into one green phase, followed by its yellow and red phases. */
const timed = (together: readonly SumoPhase[]): SumoPhase[] => {
  const longest = (of: (phase: SumoPhase) => number) => Math.max(...together.map(of));
  const state = [...(together[0]?.state ?? '')]
    .map((_, link) => {
      const letters = together.map((phase) => phase.state[link] ?? 'r');
      return letters.find((letter) => letter === 'G') ?? letters.find((one) => one !== 'r') ?? 'r';
    })
    .join('');
  const yellowS = longest(({ nema }) => nema?.yellowS ?? 0);
  const redS = longest(({ nema }) => nema?.redS ?? 0);
  const minS = longest((phase) => phase.minS ?? 0);
  const maxS = longest((phase) => phase.maxS ?? phase.durationS);
  return [
    { durationS: maxS, state, ...(minS > 0 && { minS }), maxS },
    ...(yellowS > 0 ? [{ durationS: yellowS, state: state.replaceAll(/[Gg]/g, 'y') }] : []),
    ...(redS > 0 ? [{ durationS: redS, state: state.replaceAll(/[Gg]/g, 'r') }] : []),
  ];
};

/** Some programs announce a green with `y`, where SUMO's own letter for red-amber is `u`. */
import { listRuns } from './phase-runs.ts';
import { isYellow, type SumoProgram } from './signal-programs.ts';

/** Replaces each yellow between a red and a green by red-amber. The phases must be in order. */
export const withRedAmber = (program: SumoProgram): SumoProgram => {
  const states = program.phases.map(({ state }) => [...state]);
  for (const link of states[0]?.keys() ?? []) {
    const signalAt = (k: number) => states.at(k % states.length)?.[link] ?? '';
    for (const run of listRuns(states, (state) => isYellow(state[link]))) {
      const [first = 0] = run;
      if (/[rsu]/i.test(signalAt(first - 1)) && /[gou]/i.test(signalAt(first + run.length)))
        for (const k of run) states[k]?.splice(link, 1, 'u');
    }
  }
  const phases = program.phases.map((phase, k) => ({ ...phase, state: states[k]?.join('') ?? '' }));
  return { ...program, phases };
};

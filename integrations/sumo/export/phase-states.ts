/**
 * Computes the SUMO state string of each controller phase. SUMO combines the greens of both rings,
 * so a link that must yield in any pair of concurrent phases is permissive in both.
 */
import type { ActuatedPhase } from '../../synchro/actuation.ts';
import { type Lamps, runTogether } from '../../synchro/signal-groups.ts';
import type { FittedLight } from './fit-district.ts';
import { withRightOfWay } from './right-of-way.ts';

export interface PhaseStates {
  /** State strings by phase number. */
  readonly states: ReadonlyMap<number, string>;
  /**
   * Phases that serve a lane with only permissive greens. SUMO detects vehicles only on lanes with
   * a protected green, so vehicles on such a lane cannot place a call.
   */
  readonly unseen: readonly number[];
}

export const phaseStates = (
  { light, heads }: FittedLight,
  phases: readonly ActuatedPhase[],
  lamps: readonly Lamps[],
): PhaseStates => {
  const groups = new Map(lamps.map((one) => [one.group.id, one]));
  const letters = Math.max(
    ...light.signals.map(({ link }) => link + 1),
    light.programs.at(-1)?.phases[0]?.state.length ?? 0,
  );
  const letterOf = (link: number, phase: number): string => {
    if (!heads.has(link)) return 'r';
    const head = heads.get(link);
    // Turns without a signal group always yield.
    if (!head) return 'g';
    const { protectedBy = [], permittedBy = [] } = groups.get(head.group) ?? {};
    if (protectedBy.includes(phase)) return 'G';
    return permittedBy.includes(phase) ? 'g' : 'r';
  };
  const states = new Map(
    phases.map(({ number }) => [
      number,
      Array.from({ length: letters }, (_, link) => letterOf(link, number)),
    ]),
  );
  const filed = new Map([...states].map(([number, state]) => [number, [...state]]));
  const pairs = phases.flatMap((one) =>
    phases
      .filter((other) => runTogether(one, other))
      .map((other) => [one, other].map(({ number }) => states.get(number) ?? [])),
  );
  // Repeat until no state changes, because making a link permissive in one pair of phases can
  // affect another pair.
  while (pairs.map((pair) => settle(light, pair)).includes(true));
  const lanesOf = (link: number) =>
    light.signals
      .filter((signal) => signal.link === link)
      .flatMap(({ movements }) => movements.map(({ from, fromLane }) => `${from}_${fromLane}`));
  const seen = new Set(
    [...states.values()].flatMap((state) =>
      state.flatMap((letter, link) => (letter === 'G' ? lanesOf(link) : [])),
    ),
  );
  const unseen = phases
    .map(({ number }) => number)
    .filter((number) =>
      filed
        .get(number)
        ?.some((letter, link) => letter === 'G' && lanesOf(link).some((lane) => !seen.has(lane))),
    );
  return { states: new Map([...states].map(([n, state]) => [n, state.join('')])), unseen };
};

/**
 * Resolves the right of way between two concurrent phases, in place. Returns true if a state
 * changed.
 */
const settle = (light: FittedLight['light'], pair: readonly string[][]): boolean => {
  const together = (pair[0] ?? []).map((letter, link) => {
    const shown = [letter, pair[1]?.[link] ?? 'r'];
    return shown.find((one) => one === 'G') ?? shown.find((one) => one === 'g') ?? 'r';
  });
  const changes = [...withRightOfWay(light, together).state].flatMap((letter, link) =>
    letter === together[link] ? [] : [{ letter, link }],
  );
  for (const { letter, link } of changes) {
    for (const state of pair) if (state[link] !== 'r') state[link] = letter;
  }
  return changes.length > 0;
};

/**
 * Computes the SUMO state string of each controller phase. SUMO combines the greens of the active
 * phases of both rings. If a link must yield while two phases run concurrently, it is therefore
 * permissive in both phases.
 */

import { memoise } from '../../../protocol/memoise.ts';
import { type PhasedGroup, timingPhasesOf } from '../../synchro/import/signal-groups.ts';
import type { ActuatedPhase } from '../../synchro/utdf/actuation.ts';
import { areConcurrent } from '../../synchro/utdf/phases.ts';
import type { FittedLight } from '../match/fit-district.ts';
import { resolveRightOfWay } from '../match/right-of-way.ts';
import type { SumoConnection } from '../network/sumo-network.ts';

export interface PhaseStates {
  /** The SUMO signal state string of each phase, keyed by phase number. */
  readonly states: ReadonlyMap<number, string>;
  /**
   * The phases that serve a lane whose greens are all permissive. SUMO detects vehicles only on
   * lanes with a `G`, so such a lane places no call unless it has a detector link.
   */
  readonly unseen: readonly number[];
}

export const computePhaseStates = (
  { light, heads }: FittedLight,
  phases: readonly ActuatedPhase[],
  lamps: readonly PhasedGroup[],
  connections: readonly SumoConnection[],
): PhaseStates => {
  const groups = new Map(lamps.map((one) => [one.group.id, one]));
  const stateLength = Math.max(
    ...light.signals.map(({ link }) => link + 1),
    light.programs.at(-1)?.phases[0]?.state.length ?? 0,
  );
  const linkStateOf = (link: number, phase: number): string => {
    if (!heads.has(link)) return 'r';
    const head = heads.get(link);
    // Turns without a signal group always yield.
    if (!head) return 'g';
    const { protectedBy = [], permittedBy = [] } = groups.get(head.group) ?? {};
    if (timingPhasesOf({ protectedBy, permittedBy }).includes(phase)) return 'G';
    return permittedBy.includes(phase) ? 'g' : 'r';
  };
  const states = new Map(
    phases.map(({ number }) => [
      number,
      Array.from({ length: stateLength }, (_, link) => linkStateOf(link, number)),
    ]),
  );
  const initialStates = new Map([...states].map(([number, state]) => [number, [...state]]));
  const pairs = phases.flatMap((one) =>
    phases
      .filter((other) => areConcurrent(one, other))
      .map((other) => [one, other].map(({ number }) => states.get(number) ?? [])),
  );
  // Repeat until the state strings stop changing. Making a link permissive to resolve one pair of
  // concurrent phases can affect another pair.
  while (pairs.map((pair) => resolveConcurrentPhases(light, pair)).includes(true));
  const lanesOf = (link: number) =>
    light.signals
      .filter((signal) => signal.link === link)
      .flatMap(({ movements }) => movements.map(({ from, fromLane }) => `${from}_${fromLane}`));
  const detectedLanes = new Set(
    [...states.values()].flatMap((state) =>
      state.flatMap((linkState, link) => (linkState === 'G' ? lanesOf(link) : [])),
    ),
  );
  const listTimedLanes = (phase: number) =>
    initialStates.get(phase)?.flatMap((one, link) => (one === 'G' ? lanesOf(link) : [])) ?? [];
  for (const { signal, from, fromLane } of indexDetectorLinks(connections).get(light.id) ?? []) {
    // A link index that also controls traffic must keep its right of way.
    if (!signal || lanesOf(signal.link).length > 0) continue;
    const lane = `${from}_${fromLane}`;
    detectedLanes.add(lane);
    for (const [phase, state] of states)
      state[signal.link] = listTimedLanes(phase).includes(lane) ? 'G' : 'r';
  }
  const unseen = [...states.keys()].filter((phase) =>
    listTimedLanes(phase).some((lane) => !detectedLanes.has(lane)),
  );
  return { states: new Map([...states].map(([n, state]) => [n, state.join('')])), unseen };
};

/**
 * Decides which conflicting links of two concurrent phases must yield, and updates the state
 * strings in place. Returns true if a state string changed.
 */
const resolveConcurrentPhases = (
  light: FittedLight['light'],
  pair: readonly string[][],
): boolean => {
  const combined = (pair[0] ?? []).map((linkState, link) => {
    const shown = [linkState, pair[1]?.[link] ?? 'r'];
    return shown.find((one) => one === 'G') ?? shown.find((one) => one === 'g') ?? 'r';
  });
  const changes = [...resolveRightOfWay(light, combined).state].flatMap((linkState, link) =>
    linkState === combined[link] ? [] : [{ letter: linkState, link }],
  );
  for (const { letter: linkState, link } of changes) {
    for (const state of pair) if (state[link] !== 'r') state[link] = linkState;
  }
  return changes.length > 0;
};

const indexDetectorLinks = memoise((connections: readonly SumoConnection[]) =>
  Map.groupBy(
    connections.filter(({ isDetectorLink }) => isDetectorLink),
    ({ signal }) => signal?.light,
  ),
);

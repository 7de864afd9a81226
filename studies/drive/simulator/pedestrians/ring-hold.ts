/**
 * Serves push buttons in SUMO's NEMA controller, which has no pedestrian intervals and whose minimum
 * greens TraCI cannot change (NEMAController.cpp of SUMO 1.15).
 *
 * A call occupies a detector of the crossing's phase. The detector stays occupied during the green,
 * so that the phase gaps out no earlier than the pedestrian clearance ends. If the phase reaches its
 * maximum or force-off before that, the controller is stopped by postponing its next decision,
 * which holds both rings. The later phases lose that time, because their force-offs do not move.
 */
import {
  changeOf,
  type DualRing,
  findReferenceS,
  listSplitsS,
  sumRing,
} from '../../../../formats/sumo/programs/dual-ring.ts';
import type { SumoPhase } from '../../../../formats/sumo/programs/signal-programs.ts';
import type { UsedCrossing } from '../../../../formats/sumo/programs/used-crossings.ts';
import type { TraciClient } from '../../../../formats/sumo/traci/client.ts';
import { get, overrideDetector, setTrafficLight } from '../../../../formats/sumo/traci/commands.ts';
import { laneArea } from '../../../../formats/sumo/traci/variables.ts';
import { mod, sumOf } from '../../../../protocol/arithmetic.ts';
import type { CrossingState, ProgramHold } from './program-hold.ts';

interface RingOptions {
  readonly rings: DualRing;
  /** The lane area detectors before each link of the light. */
  readonly detectorsByLink: readonly (readonly string[])[];
  readonly stepS: number;
}

/** SUMO's default, if a program does not state `minRecall`. */
const ALL_PHASES = '1,2,3,4,5,6,7,8';

export const createRingHold = (
  client: TraciClient,
  { rings, detectorsByLink, stepS }: RingOptions,
): ProgramHold => {
  const { program, barriers, isCoordinated } = rings;
  const { light, phases, params } = program;
  const cycleS = sumRing(
    barriers.flatMap(([ring = []]) => ring),
    listSplitsS(rings),
  );
  const indexOf = (crossing: UsedCrossing) => crossing.phases[0] ?? 0;
  const phaseOf = (crossing: UsedCrossing) => phases[indexOf(crossing)] as SumoPhase;
  const listDetectors = ({ state }: SumoPhase) =>
    detectorsByLink.filter((_, link) => state[link] === 'G').flat();

  /** Prefers a detector that calls no other phase. */
  const findButton = (crossing: UsedCrossing): readonly string[] => {
    const shared = phases.filter((phase) => phase !== phaseOf(crossing)).flatMap(listDetectors);
    const choices = crossing.links.map((link) => detectorsByLink[link] ?? []);
    return choices.find((ids) => ids.every((id) => !shared.includes(id))) ?? choices[0] ?? [];
  };
  const isCoordinatedPhase = (crossing: UsedCrossing) =>
    isCoordinated && barriers[0]?.some((ring) => ring.at(-1) === indexOf(crossing));

  /** A coordinated phase that rests beyond its force-off starts anew with the next cycle. */
  const findCycleStartS = (nowS: number) => nowS - mod(nowS - program.offsetS, cycleS);

  /** Returns the time from which SUMO may end a green although its detector is occupied. */
  const findLimitS = ({ crossing, greenFromS = 0 }: CrossingState, nowS: number): number => {
    const index = indexOf(crossing);
    if (isCoordinatedPhase(crossing))
      return findForceOffS(rings, index, Math.max(greenFromS, findCycleStartS(nowS)));
    const { maxS, durationS } = phaseOf(crossing);
    const forceOffS = isCoordinated ? findForceOffS(rings, index, greenFromS) : Infinity;
    return Math.min(greenFromS + (maxS ?? durationS), forceOffS);
  };

  /** Returns for how long the controller must be stopped from now on, if at all. */
  const computeStopS = (state: CrossingState, nowS: number): number => {
    const { crossing, greenFromS, holdUntilS } = state;
    if (greenFromS === undefined || holdUntilS <= nowS) return 0;
    if (findLimitS(state, nowS) >= Math.min(holdUntilS, nowS + stepS)) return 0;
    // SUMO resumes the coordination only if the phase already rests when the cycle starts, and it
    // needs a step to begin resting. Otherwise a call could end the green before its force-off.
    const resumeS = isCoordinatedPhase(crossing)
      ? findCycleStartS(nowS) + cycleS - stepS
      : Infinity;
    return stepS * Math.ceil((Math.min(holdUntilS, resumeS) - nowS) / stepS);
  };

  const recalls = `${params?.get('minRecall') ?? ALL_PHASES},${params?.get('maxRecall') ?? ''}`;
  const isResting = async (links: string): Promise<boolean> => {
    const red = phases.filter(({ state }) =>
      [...state].some((signal, link) => signal === 'G' && links[link] !== 'G'),
    );
    if (red.some(({ nema }) => nema && recalls.includes(nema.name))) return false;
    const ids = red.flatMap(({ state }) =>
      detectorsByLink.filter((_, link) => state[link] === 'G' && links[link] !== 'G').flat(),
    );
    const counts = await Promise.all(
      ids.map((id) => client.request(get(laneArea, 'vehicles', id))),
    );
    return sumOf(counts) === 0;
  };

  let occupied = new Set<string>();
  let stoppedUntilS = -Infinity;
  return {
    computeRecallWalkS: ({ walkS }) => walkS,
    mayStartWalk: async (state, nowS, links) => {
      const { crossing } = state;
      if (!isCoordinatedPhase(crossing)) return !isCoordinated && isResting(links);
      const limitS = findLimitS(state, nowS);
      if (limitS < nowS) return isResting(links);
      return nowS + crossing.walkS + crossing.clearanceS <= limitS;
    },
    listCommands: async (states, nowS) => {
      const before = occupied;
      const calling = states.filter(({ crossing, waiting, greenFromS, holdUntilS }) => {
        if (greenFromS === undefined) return waiting.length > 0;
        // A stopped controller has not renewed the extension in the last step.
        const extensionS = nowS <= stoppedUntilS ? 0 : (phaseOf(crossing).nema?.gapS ?? 0) - stepS;
        return nowS + Math.max(0, extensionS) < holdUntilS;
      });
      occupied = new Set(calling.flatMap(({ crossing }) => findButton(crossing)));
      const stopS = Math.max(...states.map((state) => computeStopS(state, nowS)));
      if (stopS > 0) stoppedUntilS = nowS + stopS;
      return [
        ...[...occupied.difference(before)].map((id) => overrideDetector(id, 1)),
        ...[...before.difference(occupied)].map((id) => overrideDetector(id, -1)),
        ...(stopS > 0 ? [setTrafficLight(light, 'phaseDurationS', stopS)] : []),
      ];
    },
  };
};

/** Returns the first time from `fromS` on at which the green of a phase ends in a cycle of full splits. */
const findForceOffS = (rings: DualRing, index: number, fromS: number): number => {
  const { program, barriers } = rings;
  const splitsS = listSplitsS(rings);
  const line = barriers.flatMap(
    (group) => group.find((ring) => ring.includes(index)) ?? group[0] ?? [],
  );
  const endS =
    sumRing(line.slice(0, line.indexOf(index) + 1), splitsS) -
    changeOf(program.phases[index] as SumoPhase);
  const cycleStartS = program.offsetS - findReferenceS(rings, splitsS);
  return fromS + mod(cycleStartS + endS - fromS, sumRing(line, splitsS));
};

/**
 * Converts between the stages of a plan and the phases of the search. Under actuated coordination, the
 * rings of an intersection end their greens independently, so they are restored from the names of its
 * stages. Elsewhere each stage is one phase.
 */

import { mod, roundToMs, sumOf } from '../../../protocol/arithmetic.ts';
import type { Group, Intersection, Stage } from '../../../protocol/district/district.ts';
import { createPhaseLookup } from '../../../protocol/district/phase-splits.ts';
import { resolvePlanStages } from '../../../protocol/district/plan-windows.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { type SignalTiming, wrapOffsetS } from '../signal-control/plans/existing-timing.ts';
import type { Phase, Timing } from './model/search-input.ts';

/** A phase with the indices of its stages, in the order in which they run. */
interface Run extends Pick<Phase, 'number' | 'barrier' | 'ring' | 'position'> {
  readonly stages: number[];
}

/** A barrier lies between two stages that share no phase. A phase takes over the ring that is idle. */
const findRuns = (phasesByStage: readonly (readonly string[])[]): Run[] => {
  const isBarrier = (k: number) =>
    phasesByStage.length === 1 ||
    !phasesByStage[k]?.some((phase) => phasesByStage.at(k - 1)?.includes(phase));
  const first = phasesByStage.findIndex((_, k) => isBarrier(k));
  if (first < 0 && phasesByStage.length > 0) return findRuns(phasesByStage.map((_, k) => [`${k}`]));
  const runs: Run[] = [];
  let [open, barrier] = [new Map<string, Run>(), 0];
  for (let position = 0; position < phasesByStage.length; position += 1) {
    const k = (first + position) % phasesByStage.length;
    const all = phasesByStage[k] ?? [];
    if (isBarrier(k)) barrier += 1;
    // Phases that start and end together need only one ring.
    const phases =
      isBarrier(k) && isBarrier((k + 1) % phasesByStage.length) ? all.slice(0, 1) : all;
    open = new Map([...open].filter(([phase]) => phases.includes(phase)));
    for (const phase of phases) {
      const busy = [...open.values()].map(({ ring }) => ring);
      const ring = phases.findIndex((_, one) => !busy.includes(one));
      const created = { number: runs.length + 1, barrier, ring, position, stages: [] };
      const run = open.getOrInsert(phase, created);
      if (run === created) runs.push(run);
      run.stages.push(k);
    }
  }
  return runs;
};

export interface PhaseLayout {
  readonly timing: Timing;
  readonly stages: readonly Stage[];
  /** Returns the numbers of the phases that give a signal group its greens. */
  findPhases(group: string): { protectedBy: number[]; permittedBy: number[] };
  /** Converts a result of the search. Its splits do not fit its cycle if it needs other stages. */
  readTiming(timing: Timing): SignalTiming;
}

const maxOf = (groups: readonly Group[], read: (group: Group) => number | undefined): number =>
  Math.max(0, ...groups.map((group) => read(group) ?? 0));

const findRecall = (vehicles: readonly Group[], crossings: readonly Group[]): Phase['recall'] => {
  if (vehicles.some(({ recall }) => recall === 'maximum')) return 'maximum';
  if (crossings.some(({ onCall }) => !onCall)) return 'pedestrian';
  return vehicles.some(({ recall }) => recall) ? 'minimum' : undefined;
};

export const layOutPhases = (intersection: Intersection, planned: SignalTiming): PhaseLayout => {
  const { splits, cycleS, offsetS, coordinated, fixedForceOffs = [] } = planned;
  const stages = resolvePlanStages(intersection, planned) ?? [];
  const phasesOf = coordinated ? createPhaseLookup(intersection) : (stage: string) => [stage];
  const runs = findRuns(stages.map(({ id }) => phasesOf(id)));
  const sumSplitsS = (indices: Iterable<number>) =>
    roundToMs(sumOf([...indices].map((k) => splits[k]?.splitS ?? 0)));
  /** A group is also green beside the shorter phases of the other ring, which are not its own. */
  const selectRuns = (shows: (stage: Stage) => boolean): number[] => {
    const lit = runs.filter((run) => run.stages.every((k) => stages[k] && shows(stages[k])));
    const isWithin = (run: Run, other: Run) =>
      other.stages.length > run.stages.length && run.stages.every((k) => other.stages.includes(k));
    return lit.flatMap((run) => (lit.some((other) => isWithin(run, other)) ? [] : run.number));
  };
  const findPhases = (group: string) => ({
    protectedBy: selectRuns(({ green }) => green.includes(group)),
    permittedBy: selectRuns(({ permissive = [] }) => permissive.includes(group)),
  });
  const toPhase = ({ stages: own, ...place }: Run): Phase => {
    const groups = intersection.groups.filter(({ id }) => {
      const { protectedBy, permittedBy } = findPhases(id);
      return (protectedBy.length > 0 ? protectedBy : permittedBy).includes(place.number);
    });
    const crossings = groups.filter(({ kind }) => kind === 'pedestrian');
    const vehicles = groups.filter(({ kind }) => kind !== 'pedestrian');
    const next = stages[((own.at(-1) ?? 0) + 1) % stages.length];
    const ending = vehicles.filter(({ id }) => !next || !greenGroupsOf(next).includes(id));
    const splitS = sumSplitsS(own);
    const amberS = maxOf(ending, (group) => group.amberS);
    const redClearanceS = maxOf(ending, (group) => group.redClearanceS);
    const greenS = Math.max(0, splitS - amberS - redClearanceS);
    return {
      ...place,
      startS: sumSplitsS(splits.keys().take(own[0] ?? 0)),
      splitS,
      minGreenS: Math.min(
        greenS,
        maxOf(vehicles, (group) => group.minGreenS),
      ),
      amberS,
      redClearanceS,
      walkS: maxOf(crossings, (group) => group.minGreenS),
      flashingDontWalkS: maxOf(crossings, (group) => group.amberS),
      recall: findRecall(vehicles, crossings),
      gapS: maxOf(vehicles, (group) => group.passageS) || undefined,
      isForcedOffByClock: vehicles.some(({ id }) => fixedForceOffs.includes(id)),
    };
  };
  const readTiming = (timing: Timing): SignalTiming => {
    const findStartS = (k: number): number => {
      const starting = timing.phases[runs.findIndex((run) => run.stages[0] === k)];
      const previous = mod(k - 1, splits.length);
      const ended = timing.phases[runs.findIndex((run) => run.stages.at(-1) === previous)];
      return starting?.startS ?? (ended ? ended.startS + ended.splitS : 0);
    };
    const measureS = (k: number) =>
      wrapOffsetS(findStartS((k + 1) % splits.length) - findStartS(k), timing.cycleS);
    return {
      ...planned,
      cycleS: timing.cycleS,
      offsetS: wrapOffsetS(timing.offsetS + findStartS(0), timing.cycleS),
      splits: splits.map(({ stage }, k) => ({ stage, splitS: measureS(k) || timing.cycleS })),
    };
  };
  return { timing: { cycleS, offsetS, phases: runs.map(toPhase) }, stages, findPhases, readTiming };
};

/**
 * Converts the validated phases of a traffic light to stages and programs.
 * Each distinct set of protected and permissive signal groups in a phase is a stage. A program is
 * kept only if it still serves all its links, because traffic that never gets green blocks its
 * street. For the same reason, a stage is generated for any signal group that no phase serves.
 */
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import type { Program, Stage } from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { pluralise } from '../../../runtime/pluralise.ts';
import type { Warning } from '../../import/imported-district.ts';
import type { Light } from './lights.ts';
import { type CheckedPhase, type CheckedProgram, filterStagePhases } from './phases.ts';
import { listRingSteps } from './ring-controller.ts';
import type { GroupedLight, SignalGroup } from './signal-groups.ts';

/** The longest green that a district file allows. */
const GREEN_S_MAX = 600;

export interface Staging {
  readonly stages: Stage[];
  readonly programs: Program[];
  readonly warnings: Warning[];
}

/** Builds the stages and programs of a traffic light from its validated phases. */
export const buildStages = (
  groupedLight: GroupedLight,
  { phases, isWhole }: Pick<CheckedProgram, 'phases' | 'isWhole'>,
): Staging => {
  const stages: Stage[] = [];
  const getOrAddStage = (phase: Pick<CheckedPhase, 'lit'>): Stage => {
    const greens = toStageGreens(groupedLight.groups, phase);
    const existing = stages.find((stage) => stageKey(stage) === stageKey(greens));
    if (existing) return existing;
    const stage = { id: `s${stages.length + 1}`, ...greens };
    stages.push(stage);
    return stage;
  };
  const pedestrianGroups = new Set(
    groupedLight.groups.filter(({ kind }) => kind === 'pedestrian').map(({ id }) => id),
  );
  const ringSteps = listRingSteps(groupedLight, phases)
    ?.map(({ lit, ...times }): Step => ({ stage: getOrAddStage({ lit }), ...times }))
    .filter(({ stage }, k, all) => stage !== all[k - 1]?.stage);
  const stageByPhase = new Map(
    (ringSteps ? [] : filterStagePhases(phases)).map((phase) => [phase, getOrAddStage(phase)]),
  );
  const programs = [...new Set(phases.map(({ program }) => program))].flatMap((program) => {
    const programPhases = phases.filter((phase) => phase.program === program);
    const cycleS = programPhases.reduce((sum, { phase }) => sum + phase.durationS, 0);
    const { steps, leadS } = computeSplits(
      mergeWrappedStage(
        ringSteps ??
          removeBriefSteps(
            buildSteps(programPhases, (phase) => stageByPhase.get(phase), pedestrianGroups),
          ),
        cycleS,
      ),
      cycleS,
    );
    const actuated =
      program.type !== 'static' &&
      (program.ringPhases ?? program.phases).some(({ minS, maxS }) => minS !== maxS);
    return isWhole && steps.length > 0
      ? [{ id: program.id, offsetS: program.offsetS + leadS, steps, ...(actuated && { actuated }) }]
      : [];
  });
  const generated = generateMissingStages(groupedLight, stages);
  const unserved = generated.map((stage) => greenGroupsOf(stage)[0]).join(', ');
  const message = `no safe phase gives green to ${unserved}, so the import adds ${pluralise(generated.length, 'stage')}`;
  return {
    stages: [...stages, ...generated],
    programs,
    warnings: generated.length > 0 ? [{ place: groupedLight.light.id, message }] : [],
  };
};

const toStageGreens = (
  groups: readonly SignalGroup[],
  { lit }: Pick<CheckedPhase, 'lit'>,
): Omit<Stage, 'id'> => {
  const selectGroups = (isPermissive: boolean) =>
    groups
      .filter(({ signals: [first] }) => first && lit.get(first.link) === isPermissive)
      .map(({ id }) => id);
  const permissive = selectGroups(true);
  return { green: selectGroups(false), ...(permissive.length > 0 && { permissive }) };
};

const stageKey = ({ green, permissive }: Omit<Stage, 'id'>): string =>
  JSON.stringify([green, permissive]);

interface Step {
  readonly stage: Stage;
  /** Start time, relative to the start of the program. */
  readonly startS: number;
  readonly greenS: number;
}

/** A green shorter than this is treated as part of the transition between two stages. */
const BRIEF_GREEN_S = 5;

/**
 * Returns a program's sequence of stages. Consecutive phases of the same stage are merged unless a
 * yellow separates them. A phase in which only a pedestrian green ends does not count as a new
 * stage, because pedestrian clearance is part of the next transition.
 */
const buildSteps = (
  phases: readonly CheckedPhase[],
  stageOf: (phase: CheckedPhase) => Stage | undefined,
  pedestrianGroups: ReadonlySet<string>,
): Step[] => {
  const steps: Step[] = [];
  let startS = 0;
  let last: Stage | undefined;
  for (const checked of phases) {
    const stage = stageOf(checked);
    const { durationS } = checked.phase;
    const step = steps.at(-1);
    const isPedestrianClearance =
      stage && last && endsOnlyPedestrianGreens(last, stage, pedestrianGroups);
    if (step && stage && stage === last) {
      steps.splice(-1, 1, { ...step, greenS: step.greenS + durationS });
    } else if (stage && !isPedestrianClearance) {
      steps.push({ stage, startS, greenS: durationS });
    }
    if (!isPedestrianClearance) last = stage;
    startS += durationS;
  }
  return steps;
};

/**
 * Removes brief stages whose signal groups are all green in an adjacent stage, for example where
 * one approach's green ends slightly before another's. Every stage must last its minimum green, so
 * such stages would lengthen the cycle.
 */
const removeBriefSteps = (steps: readonly Step[]): Step[] => {
  const remaining = [...steps];
  for (let k = 0; k < remaining.length && remaining.length > 1;) {
    const at = (index: number) => remaining[(index + remaining.length) % remaining.length] as Step;
    const [before, step, after] = [at(k - 1), at(k), at(k + 1)];
    const adjacentGreens = new Set([...greenGroupsOf(before.stage), ...greenGroupsOf(after.stage)]);
    const lit = greenGroupsOf(step.stage);
    if (step.greenS >= BRIEF_GREEN_S || !lit.every((id) => adjacentGreens.has(id))) {
      k += 1;
      continue;
    }
    const nextGreens = new Set(greenGroupsOf(after.stage));
    // If all signal groups of the short stage are also green in the next stage, add its duration to
    // the next stage. Otherwise, add it to the previous stage.
    if (k + 1 < remaining.length && lit.every((id) => nextGreens.has(id))) {
      remaining[k + 1] = { ...after, startS: step.startS, greenS: after.greenS + step.greenS };
    }
    remaining.splice(k, 1);
  }
  return remaining;
};

/**
 * Merges the first and last entries of a program's stage sequence if the cycle starts in the middle
 * of a stage.
 */
const mergeWrappedStage = (steps: readonly Step[], cycleS: number): readonly Step[] => {
  const [first, last] = [steps[0], steps.at(-1)];
  if (!first || !last || steps.length < 2 || first.stage !== last.stage) return steps;
  const greenS = first.greenS + last.greenS;
  return [{ ...first, startS: last.startS - cycleS, greenS }, ...steps.slice(1, -1)];
};

/**
 * Returns the program's stage sequence with its splits, and the time from the program start to the
 * first stage.
 */
const computeSplits = (
  steps: readonly Step[],
  cycleS: number,
): { readonly steps: Program['steps']; readonly leadS: number } => {
  const leadS = steps[0]?.startS ?? 0;
  const clampSeconds = (seconds: number) =>
    Math.min(Math.round(seconds * 1000) / 1000, GREEN_S_MAX);
  return {
    leadS,
    steps: steps.map(({ stage, startS, greenS }, k) => {
      const endS = steps[k + 1]?.startS ?? cycleS + leadS;
      return { stage: stage.id, greenS: clampSeconds(greenS), splitS: clampSeconds(endS - startS) };
    }),
  };
};

/** True if stage `to` differs from stage `from` only in that some pedestrian greens have ended. */
const endsOnlyPedestrianGreens = (
  from: Stage,
  to: Stage,
  pedestrianGroups: ReadonlySet<string>,
): boolean => {
  const ended = from.green.filter((id) => !to.green.includes(id));
  const isSubset = to.green.every((id) => from.green.includes(id));
  const isAlike = `${from.permissive ?? []}` === `${to.permissive ?? []}`;
  return isSubset && isAlike && ended.length > 0 && ended.every((id) => pedestrianGroups.has(id));
};

/**
 * Generates stages for the signal groups that no stage serves. Each new stage includes as many
 * compatible signal groups as possible, and unserved groups are added first. It protects no group
 * that the program only permits.
 */
const generateMissingStages = (
  { light, groups, pairs }: GroupedLight,
  stages: readonly Stage[],
): Stage[] => {
  const table = conflictsOf(pairs);
  const served = new Set(stages.flatMap(({ green, permissive = [] }) => [...green, ...permissive]));
  const usable = groups.filter((group) => !isAlwaysRed(light, group)).map(({ id }) => id);
  const permissiveOnly = new Set(
    groups.filter((group) => hasInternalConflict(light, group)).map(({ id }) => id),
  );
  const generated: Stage[] = [];
  const isProtected = (id: string) =>
    [...stages, ...generated].some(({ green }) => green.includes(id));
  for (const id of usable) {
    if (served.has(id)) continue;
    const green = [id];
    const unserved = usable.filter((other) => !served.has(other));
    for (const other of [...unserved, ...usable.filter(isProtected)]) {
      const fits = green.every((lit) => lit !== other && table.allows(lit, false, other, false));
      if (fits) green.push(other);
    }
    for (const lit of green) served.add(lit);
    const permissive = green.filter((lit) => permissiveOnly.has(lit));
    generated.push({
      id: `s${stages.length + generated.length + 1}`,
      green: green.filter((lit) => !permissiveOnly.has(lit)),
      ...(permissive.length > 0 && { permissive }),
    });
  }
  return generated;
};

/**
 * True if the movements of one signal group conflict with each other and none of them yields, so
 * that the group can never be green.
 */
export const isAlwaysRed = (light: Light, { signals }: SignalGroup): boolean =>
  signals.some(({ link }) => !light.relation(link, link).isSettled);

/**
 * True if the movements of one signal group conflict with each other, so that its green can only be
 * permissive.
 */
export const hasInternalConflict = (light: Light, { signals }: SignalGroup): boolean =>
  signals.some(({ link }) => light.relation(link, link).isFoe);

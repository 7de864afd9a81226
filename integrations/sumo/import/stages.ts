/**
 * Converts the checked phases of a traffic light to stages and programs.
 *
 * Each distinct set of protected and permissive signal groups in a phase is a stage. A program is
 * kept only if it still serves all its links, because traffic that never gets green blocks its
 * street. For the same reason, a stage is generated for any group that no phase serves.
 */
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import type { Program, Stage } from '../../../protocol/district/district.ts';
import { litBy } from '../../../protocol/district/queries.ts';
import type { Warning } from '../../../runtime/import/imported-district.ts';
import type { Light } from './lights.ts';
import { type Judged, type JudgedPhase, stagePhases } from './phases.ts';
import type { Pairs, SignalGroup } from './signal-groups.ts';

/** The longest green that a district file allows. */
const GREEN_S_MAX = 600;

export interface Staging {
  readonly stages: Stage[];
  readonly programs: Program[];
  readonly warnings: Warning[];
}

export interface GroupedLight {
  readonly light: Light;
  readonly groups: readonly SignalGroup[];
  readonly pairs: Pairs;
}

/** Builds the stages and programs of a traffic light from its checked phases. */
export const stagesOf = (
  crossroads: GroupedLight,
  { phases, isWhole }: Pick<Judged, 'phases' | 'isWhole'>,
): Staging => {
  const stages: Stage[] = [];
  const stageOf = (phase: JudgedPhase): Stage => {
    const shown = show(crossroads.groups, phase);
    const known = stages.find((stage) => content(stage) === content(shown));
    if (known) return known;
    const stage = { id: `s${stages.length + 1}`, ...shown };
    stages.push(stage);
    return stage;
  };
  const walked = new Set(
    crossroads.groups.filter(({ kind }) => kind === 'pedestrian').map(({ id }) => id),
  );
  const chosen = new Map(stagePhases(phases).map((phase) => [phase, stageOf(phase)]));
  const programs = [...new Set(phases.map(({ program }) => program))].flatMap((program) => {
    const own = phases.filter((phase) => phase.program === program);
    const cycleS = own.reduce((sum, { phase }) => sum + phase.durationS, 0);
    const { steps, leadS } = courseOf(
      fromWholeStage(withoutBrief(stepsOf(own, (phase) => chosen.get(phase), walked)), cycleS),
      cycleS,
    );
    return isWhole && steps.length > 0
      ? [{ id: program.id, offsetS: program.offsetS + leadS, steps }]
      : [];
  });
  const made = missingStages(crossroads, stages);
  const warnings = made.map((stage) => ({
    place: crossroads.light.id,
    message: `no safe stage of the network gives green to ${litBy(stage)[0]}; generated stage ${stage.id} for it`,
  }));
  return {
    stages: [...stages, ...made],
    programs,
    warnings: [...warnings, ...darkGroups(crossroads)],
  };
};

const show = (groups: readonly SignalGroup[], { lit }: JudgedPhase): Omit<Stage, 'id'> => {
  const as = (wanted: boolean) =>
    groups
      .filter(({ signals: [first] }) => first && lit.get(first.link) === wanted)
      .map(({ id }) => id);
  const permissive = as(true);
  return { green: as(false), ...(permissive.length > 0 && { permissive }) };
};

const content = ({ green, permissive }: Omit<Stage, 'id'>): string =>
  JSON.stringify([green, permissive]);

interface Step {
  readonly stage: Stage;
  /** Start time, relative to the start of the program. */
  readonly startS: number;
  readonly greenS: number;
}

/** A green shorter than this is treated as part of the transition between two stages. */
const BRIEF_S = 5;

/**
 * Returns a program's stages in order. Consecutive phases of the same stage without a yellow
 * between them form one step. A phase that only ends a pedestrian green starts no new step, because
 * pedestrian clearance is part of the following transition.
 */
const stepsOf = (
  phases: readonly JudgedPhase[],
  stageOf: (phase: JudgedPhase) => Stage | undefined,
  walked: ReadonlySet<string>,
): Step[] => {
  const steps: Step[] = [];
  let startS = 0;
  let last: Stage | undefined;
  for (const judged of phases) {
    const stage = stageOf(judged);
    const { durationS } = judged.phase;
    const step = steps.at(-1);
    const isCleared = stage && last && endsWalkAlone(last, stage, walked);
    if (step && stage && stage === last) {
      steps.splice(-1, 1, { ...step, greenS: step.greenS + durationS });
    } else if (stage && !isCleared) {
      steps.push({ stage, startS, greenS: durationS });
    }
    if (!isCleared) last = stage;
    startS += durationS;
  }
  return steps;
};

/**
 * Removes brief steps whose groups are all green in an adjacent step, for example where one
 * approach ends slightly before the other. Every stage must last its minimum green, so such steps
 * would lengthen the cycle.
 */
const withoutBrief = (steps: readonly Step[]): Step[] => {
  const left = [...steps];
  for (let k = 0; k < left.length && left.length > 1; ) {
    const at = (place: number) => left[(place + left.length) % left.length] as Step;
    const [before, step, after] = [at(k - 1), at(k), at(k + 1)];
    const beside = new Set([...litBy(before.stage), ...litBy(after.stage)]);
    const lit = litBy(step.stage);
    if (step.greenS >= BRIEF_S || !lit.every((id) => beside.has(id))) {
      k += 1;
      continue;
    }
    const ahead = new Set(litBy(after.stage));
    // An early start extends the next step's green; a late end is absorbed by the previous step.
    if (k + 1 < left.length && lit.every((id) => ahead.has(id))) {
      left[k + 1] = { ...after, startS: step.startS, greenS: after.greenS + step.greenS };
    }
    left.splice(k, 1);
  }
  return left;
};

/** Merges the first and last step of a program whose cycle starts in the middle of a stage. */
const fromWholeStage = (steps: readonly Step[], cycleS: number): readonly Step[] => {
  const [first, last] = [steps[0], steps.at(-1)];
  if (!first || !last || steps.length < 2 || first.stage !== last.stage) return steps;
  const greenS = first.greenS + last.greenS;
  return [{ ...first, startS: last.startS - cycleS, greenS }, ...steps.slice(1, -1)];
};

/**
 * Returns the program steps with their splits, and the time from the program start to the first
 * step.
 */
const courseOf = (
  steps: readonly Step[],
  cycleS: number,
): { readonly steps: Program['steps']; readonly leadS: number } => {
  const leadS = steps[0]?.startS ?? 0;
  const within = (seconds: number) => Math.min(Math.round(seconds * 1000) / 1000, GREEN_S_MAX);
  return {
    leadS,
    steps: steps.map(({ stage, startS, greenS }, k) => {
      const endS = steps[k + 1]?.startS ?? cycleS + leadS;
      return { stage: stage.id, greenS: within(greenS), splitS: within(endS - startS) };
    }),
  };
};

/** True if stage `to` differs from stage `from` only in that some pedestrian greens have ended. */
const endsWalkAlone = (from: Stage, to: Stage, walked: ReadonlySet<string>): boolean => {
  const ended = from.green.filter((id) => !to.green.includes(id));
  const isSubset = to.green.every((id) => from.green.includes(id));
  const isAlike = `${from.permissive ?? []}` === `${to.permissive ?? []}`;
  return isSubset && isAlike && ended.length > 0 && ended.every((id) => walked.has(id));
};

/**
 * Generates stages for the signal groups that have none. Each stage is filled with compatible
 * groups, starting with those that have no stage yet.
 */
const missingStages = (
  { light, groups, pairs }: GroupedLight,
  stages: readonly Stage[],
): Stage[] => {
  const table = conflictsOf(pairs);
  const served = new Set(stages.flatMap(({ green, permissive = [] }) => [...green, ...permissive]));
  const usable = groups.filter((group) => !isDark(light, group)).map(({ id }) => id);
  const yieldsWithin = new Set(
    groups.filter((group) => isShared(light, group)).map(({ id }) => id),
  );
  const made: Stage[] = [];
  for (const id of usable) {
    if (served.has(id)) continue;
    const green = [id];
    const lacking = usable.filter((other) => !served.has(other));
    for (const other of [...lacking, ...usable]) {
      const fits = green.every((lit) => lit !== other && table.allows(lit, false, other, false));
      if (fits) green.push(other);
    }
    for (const lit of green) served.add(lit);
    const permissive = green.filter((lit) => yieldsWithin.has(lit));
    made.push({
      id: `s${stages.length + made.length + 1}`,
      green: green.filter((lit) => !yieldsWithin.has(lit)),
      ...(permissive.length > 0 && { permissive }),
    });
  }
  return made;
};

/**
 * True if a group's own movements conflict without a right of way, so that it can never be green.
 */
export const isDark = (light: Light, { signals }: SignalGroup): boolean =>
  signals.some(({ link }) => !light.relation(link, link).isSettled);

/** True if a group's own movements conflict, so that its green can only be permissive. */
export const isShared = (light: Light, { signals }: SignalGroup): boolean =>
  signals.some(({ link }) => light.relation(link, link).isFoe);

const darkGroups = ({ light, groups }: GroupedLight): Warning[] =>
  groups
    .filter((group) => isDark(light, group))
    .map(({ id }) => ({
      place: light.id,
      message: `${id} controls conflicting movements and stays red`,
    }));

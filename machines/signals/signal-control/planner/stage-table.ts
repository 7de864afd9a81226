/**
 * The adaptive planner's model of an intersection: what each stage serves, and how each stage change
 * is timed. The times come from `transition.ts`, which also times the real changes.
 *
 * A change also restricts the stages after the next one: intergreens may outlast a stage, and minimum
 * greens and pedestrian clearances must run. All of these reduce to one earliest start per stage.
 */
import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { restsInWalk } from '../../../../protocol/district/signal-rules.ts';
import {
  createGreenTimes,
  type GreenTimes,
  lampIn,
  lastGreenOf,
} from '../../intersection-model/green-times.ts';
import { minGreenMs } from '../../intersection-model/stage-sequence.ts';
import { type GroupTiming, timingTableOf } from '../../intersection-model/timing-table.ts';
import { transition } from '../../intersection-model/transition.ts';
import { hasVehicleGreen, withoutGroups } from '../../intersection-model/walks.ts';
import { STAGE_MS_MIN } from '../stages/stage-change.ts';

/** The types of green that a stage can give a signal group: none, permissive or protected. */
export const NOT_SERVED = 0;
export const PERMISSIVE = 1;
export const PROTECTED = 2;

/** A time so long ago that it restricts nothing. */
export const LONG_AGO_S = -3600;

/** The times of a stage change, in seconds from its beginning. */
export interface TimedChange {
  /** Time at which the whole new stage is green, and at which its minimum greens have run. */
  readonly durationS: number;
  readonly minimumEndS: number;
  /** Start of the new green and end of the old one, by signal group. */
  readonly startsS: readonly number[];
  readonly endsS: readonly number[];
  /** Earliest start of each stage after this change. */
  readonly readyS: readonly number[];
}

export class StageTable {
  readonly stages: readonly Stage[];
  readonly groups: ReadonlyMap<string, number>;
  /** Type of green, indexed by stage and signal group. */
  readonly serves: readonly Uint8Array[];
  /**
   * Indices of the non-dominated stages. A stage is dominated if another stage serves at least the
   * same signal groups without a longer minimum green or stage change.
   */
  readonly choices: readonly number[];
  /** For each stage, the indices of those that dominate it. */
  readonly #dominators: readonly (readonly number[])[];
  readonly #intersection: Intersection;
  /** Time from the end of a green to the start of a stage, indexed by signal group and stage. */
  readonly #intergreensS: readonly (readonly number[])[];
  readonly #changes: (TimedChange | undefined)[][];

  constructor(intersection: Intersection, stages: readonly Stage[]) {
    this.#intersection = intersection;
    this.stages = stages;
    this.groups = new Map(intersection.groups.map(({ id }, k) => [id, k]));
    this.serves = stages.map(({ green, permissive }) =>
      Uint8Array.from(intersection.groups, ({ id }) =>
        green.includes(id) ? PROTECTED : permissive?.includes(id) ? PERMISSIVE : NOT_SERVED,
      ),
    );
    this.#dominators = findDominators(
      this.serves,
      // With pedestrian priority, no stage leaves out its walks to be shorter.
      stages.map((one) =>
        intersection.pedestrianPriority
          ? []
          : [minGreenMs(intersection, one), longestChangeMs(intersection, one)],
      ),
    );
    this.choices = this.listChoices(() => true);
    this.#intergreensS = [...timingTableOf(intersection).groups.values()].map((timing) =>
      stages.map((stage) => computeIntergreenS(intersection, timing, stage)),
    );
    this.#changes = stages.map(() => stages.map(() => undefined));
  }

  /** Returns the indices of the allowed stages that no other allowed stage dominates. */
  listChoices(isAllowed: (stage: Stage) => boolean): number[] {
    const allowed = this.stages.map(isAllowed);
    return this.#dominators.flatMap((others, index) =>
      allowed[index] && !others.some((other) => allowed[other]) ? index : [],
    );
  }

  /** Returns the change between two stages, which is timed on first use. */
  changeOf(from: number, to: number): TimedChange {
    const row = this.#changes[from] as (TimedChange | undefined)[];
    row[to] ??= this.#timeChange(this.stages[from] as Stage, this.stages[to] as Stage);
    return row[to];
  }

  /** Returns the earliest start of each stage after these greens, in seconds from `atMs`. */
  computeReadyS(times: GreenTimes, atMs: number): number[] {
    const readyS = this.stages.map(() => LONG_AGO_S);
    this.#intersection.groups.forEach(({ id, minGreenS }, group) => {
      const last = lastGreenOf(times, id);
      if (!last) return;
      const endS = ((last.untilMs ?? last.sinceMs + minGreenS * 1000) - atMs) / 1000;
      this.#intergreensS[group]?.forEach((intergreenS, stage) => {
        readyS[stage] = Math.max(readyS[stage] as number, endS + intergreenS);
      });
    });
    return readyS;
  }

  #timeChange(from: Stage, to: Stage): TimedChange {
    const intersection = this.#intersection;
    const { groups } = intersection;
    const crossings = groups.filter(({ kind }) => kind === 'pedestrian');
    // A walk beside vehicles has ended before the change. Its clearance is part of `readyS`.
    const hasEnded = (id: string) =>
      !lampIn(to, id) &&
      hasVehicleGreen(intersection, from) &&
      crossings.some((one) => one.id === id && !restsInWalk(intersection, one));
    const lit = createGreenTimes(intersection, withoutGroups(from, hasEnded), LONG_AGO_S * 1000);
    const { times, startMs, ending } = transition(intersection, lit, to, { atMs: 0 });
    // A crossing on call is usually skipped.
    const skipped = crossings.filter(
      ({ id, onCall }) => onCall && !ending.has(id) && hasVehicleGreen(intersection, to),
    );
    const certain = { ...times, ...Object.fromEntries(skipped.map(({ id }) => [id, []])) };
    const startsS = groups.map(({ id }) => {
      if (!lampIn(to, id)) return startMs / 1000;
      if (lampIn(from, id) && !ending.has(id)) return LONG_AGO_S;
      return (lastGreenOf(times, id)?.fromMs ?? startMs) / 1000;
    });
    const minimumEndsMs = groups.flatMap(({ id, minGreenS, flashingGreenS = 0 }) => {
      const last = lastGreenOf(certain, id);
      return last ? [last.sinceMs + (minGreenS - flashingGreenS) * 1000] : [];
    });
    return {
      durationS: startMs / 1000,
      minimumEndS: Math.max(startMs + STAGE_MS_MIN, ...minimumEndsMs) / 1000,
      startsS,
      endsS: groups.map(({ id }) => (ending.has(id) ? (times[id]?.[0]?.untilMs ?? 0) / 1000 : 0)),
      readyS: this.computeReadyS(certain, 0),
    };
  }
}

/** Returns the time from the end of a signal group's green to the start of a stage without it. */
const computeIntergreenS = (
  intersection: Intersection,
  { id, isCrossing, intergreensMs }: GroupTiming,
  stage: Stage,
): number => {
  if (lampIn(stage, id)) return LONG_AGO_S;
  const { conflicts } = timingTableOf(intersection);
  const waitsMs = greenGroupsOf(stage)
    .filter((other) => !isCrossing || stage.green.includes(other) || !conflicts.yields(other, id))
    .flatMap((other) => intergreensMs.get(other) ?? []);
  return Math.max(LONG_AGO_S, Math.max(...waitsMs) / 1000);
};

/** Maximum number of cached tables per intersection. Each combination of calls has its own. */
const TABLES_MAX = 64;
const cache = new WeakMap<Intersection, Map<string, StageTable>>();

/**
 * Returns the table of an intersection's stages. `current` takes the place of the configured stage
 * with its id, because it may lack uncalled signal groups or have been created for a call.
 */
export const stageTableOf = (intersection: Intersection, current?: Stage): StageTable => {
  const stages = [...intersection.stages, ...(intersection.adaptiveStages ?? [])];
  const isTemporary = current !== undefined && !stages.includes(current);
  const key = isTemporary ? JSON.stringify(current) : '';
  const tables = cache.get(intersection) ?? new Map<string, StageTable>();
  const cached = tables.get(key);
  if (cached) return cached;
  const table = new StageTable(
    intersection,
    isTemporary ? [...stages.filter(({ id }) => id !== current.id), current] : stages,
  );
  if (tables.size >= TABLES_MAX) tables.clear();
  cache.set(intersection, tables.set(key, table));
  return table;
};

/** Returns the duration of the longest stage change that can follow a stage. */
const longestChangeMs = ({ groups }: Intersection, stage: Stage): number => {
  const lit = new Set(greenGroupsOf(stage));
  const ending = groups.filter(({ id }) => lit.has(id));
  return Math.max(0, ...ending.map(({ amberS, redClearanceS }) => (amberS + redClearanceS) * 1000));
};

/**
 * Returns the stages that dominate each stage. Of two equivalent stages, the first dominates. A stage
 * that all others include, such as the far side of a T-junction alone, is their all-red. It serves
 * nobody who waits, so its shorter times do not count.
 */
const findDominators = (
  serves: readonly Uint8Array[],
  times: readonly (readonly number[])[],
): number[][] => {
  const indices = serves.map((_, index) => index);
  const includes = (one: number, other: number) =>
    (serves[one] ?? []).every((level, group) => level >= (serves[other]?.[group] ?? NOT_SERVED));
  const isAllRed = indices.map((index) => indices.every((other) => includes(other, index)));
  const dominates = (one: number, other: number) =>
    includes(one, other) &&
    (isAllRed[other] || (times[one] ?? []).every((ms, k) => ms <= (times[other]?.[k] ?? 0)));
  return indices.map((index) =>
    indices.filter(
      (other) =>
        other !== index && dominates(other, index) && (other < index || !dominates(index, other)),
    ),
  );
};

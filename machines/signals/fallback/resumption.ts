/**
 * Continues from what the lamp driver is running: the fallback cycle, or a sequence that this node
 * sent before it crashed or hung. Pure helper functions for `phases.ts`.
 *
 * The node adopts the driver's schedule up to the end of the first stage that leaves it time for a
 * decision. Its first sequence therefore changes nothing that road users see, and a node that
 * crashes again has done no harm. The adopted greens include the last one of every signal group, so
 * intergreens and waiting times carry over.
 */
import { mod } from '../../../protocol/arithmetic.ts';
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { Timeline, Timelines } from '../../../protocol/cabinet/lamp-driver-lines.ts';
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import {
  cancelChangesAfter,
  type GreenTime,
  type GreenTimes,
  lampIn,
  mapGreenTimes,
  openGreenOf,
} from '../intersection-model/green-times.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import {
  type GroupTiming,
  timingAfter,
  timingTableOf,
} from '../intersection-model/timing-table.ts';
import { hasVehicleGreen } from '../intersection-model/walks.ts';
import type { ControllerState } from '../signal-control/stages/splits.ts';
import { STAGE_MS_MIN } from '../signal-control/stages/stage-change.ts';

/** The first sequence must reach the lamp driver within this time of the driver's report. */
export const RESUMPTION_LEAD_MS = STAGE_MS_MIN;
/** A shorter interval is part of a stage change. */
const INTERVAL_MS_MIN = 500;
/** Longest time that is adopted, because the lamp driver limits a sequence's length. */
const ADOPTED_MS_MAX = 200_000;
/** An amber that is longer than required by less than this was only switched late. */
const LATE_AMBER_MS = 100;

/** Converts the timelines that a lamp driver reports into greens. */
export const parseGreenTimes = (intersection: Intersection, timelines: Timelines): GreenTimes =>
  Object.fromEntries(
    [...timingTableOf(intersection).groups].map(([id, timing]) => [
      id,
      parseGreens(timing, timelines[id] ?? []),
    ]),
  );

const parseGreens = (timing: GroupTiming, steps: Timeline): GreenTime[] => {
  const greens: GreenTime[] = [];
  for (const [k, { lamp, untilMs }] of steps.entries()) {
    const fromMs = steps[k - 1]?.untilMs ?? untilMs - timing.minGreenMs;
    const last = greens.at(-1);
    const touching = isGreen(steps[k - 1]?.lamp) ? last : undefined;
    if (touching && (lamp === touching.lamp || lamp === 'flashingGreen')) {
      greens[greens.length - 1] = { ...touching, untilMs };
    } else if (lamp === 'green' || lamp === 'greenPermissive') {
      greens.push({ lamp, fromMs, untilMs, sinceMs: touching?.sinceMs ?? fromMs });
    } else if (lamp === 'amber' && last?.untilMs) {
      const amberMs = untilMs - last.untilMs;
      if (amberMs > timingAfter(timing, last).amberMs + LATE_AMBER_MS)
        greens[greens.length - 1] = { ...last, amberMs };
    }
  }
  return greens;
};

/** The first lamp change of a start or an end of green. */
interface Edge {
  readonly atMs: number;
  readonly isWalkEnd: boolean;
}

const listEdges = (intersection: Intersection, times: GreenTimes): Edge[] =>
  [...timingTableOf(intersection).groups.values()]
    .flatMap(({ id, isCrossing, redAmberMs, flashingMs }) =>
      (times[id] ?? []).flatMap(({ fromMs, untilMs }, k, greens): Edge[] => {
        const isSwitch = greens[k - 1]?.untilMs === fromMs;
        const start = { atMs: isSwitch ? fromMs : fromMs - redAmberMs, isWalkEnd: false };
        if (untilMs === null || greens[k + 1]?.fromMs === untilMs) return [start];
        return [start, { atMs: untilMs - flashingMs, isWalkEnd: isCrossing }];
      }),
    )
    .sort((a, b) => a.atMs - b.atMs);

/** Returns the greens without the changes from `atMs`, and without the ambers of cancelled ends. */
const cutAt = (intersection: Intersection, times: GreenTimes, atMs: number): GreenTimes =>
  mapGreenTimes(cancelChangesAfter(intersection, times, atMs), (greens) =>
    greens.map((green) => {
      const { amberMs: _, ...open } = green;
      return green.untilMs === null ? open : green;
    }),
  );

/** The weight of a walk that has ended, or of a group without a call. It only breaks ties. */
const OPTIONAL_GROUP_WEIGHT = 0.001;

/** Counts the signal groups whose open green is not that of the stage. */
const countDifferences = (
  { intersection, program }: ControllerState,
  times: GreenTimes,
  stage: Stage,
): number =>
  intersection.groups.reduce((sum, { id, kind, onCall }) => {
    const lamp = openGreenOf(times, id)?.lamp;
    if (lamp === lampIn(stage, id)) return sum;
    const isOptional = !program && !lamp && (kind === 'pedestrian' || onCall);
    return sum + (isOptional ? OPTIONAL_GROUP_WEIGHT : 1);
  }, 0);

/** Lists the stages that may end at `untilMs`. Of a program's intervals, the nearest comes first. */
const listStages = (
  { intersection, program, offsetMs }: ControllerState,
  untilMs: number,
): Pick<Green, 'stage' | 'step'>[] => {
  if (!program) {
    const { stages, adaptiveStages = [] } = intersection;
    return [...stages, ...adaptiveStages].map((stage) => ({ stage }));
  }
  const distanceMs = (endMs: number) => {
    const lateMs = mod(untilMs + (offsetMs ?? 0) - program.offsetMs - endMs, program.cycleMs);
    return Math.min(lateMs, program.cycleMs - lateMs);
  };
  return [...program.steps.entries()]
    .sort(([, a], [, b]) => distanceMs(a.untilMs) - distanceMs(b.untilMs))
    .map(([step, { stage }]) => ({ stage, step }));
};

/**
 * Returns the first stage in the driver's schedule that lasts long enough after `at`, or null if no
 * green does. If no interval shows exactly one of the controller's stages, returns the closest.
 */
export const findRunningGreen = (
  state: ControllerState,
  scheduled: GreenTimes,
  at: number,
): Green | null => {
  const { intersection, program } = state;
  let best: { green: Green; differences: number } | null = null;
  for (const edge of listEdges(intersection, scheduled)) {
    const untilMs = Math.min(edge.atMs, at + ADOPTED_MS_MAX);
    if (untilMs < at + RESUMPTION_LEAD_MS) continue;
    const times = cutAt(intersection, scheduled, untilMs);
    const startsMs = Object.keys(times).flatMap((id) => openGreenOf(times, id)?.fromMs ?? []);
    const fromMs = Math.max(...startsMs);
    if (startsMs.length === 0 || untilMs < fromMs + INTERVAL_MS_MIN) continue;
    const { differences, ...position } = listStages(state, untilMs)
      .map((one) => ({ ...one, differences: countDifferences(state, times, one.stage) }))
      .reduce((closest, one) => (one.differences < closest.differences ? one : closest));
    // Only a program ends a stage with its walks. Otherwise they end during the vehicle greens.
    if (edge.isWalkEnd && !program && hasVehicleGreen(intersection, position.stage)) continue;
    const green = { ...position, fromMs, untilMs, times };
    if (differences < 1) return green;
    if (!best || differences < best.differences) best = { green, differences };
  }
  return best?.green ?? null;
};

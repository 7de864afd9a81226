/** Splits a cycle of green intervals into spans with constant lamp states. */
import { mod } from '../../../protocol/arithmetic.ts';
import type { Lamp, Lamps } from '../../../protocol/cabinet/lamp.ts';
import { computeGreenRuns } from '../../../protocol/district/cycle-greens.ts';
import type { CycleGreens, Group } from '../../../protocol/district/district.ts';

/** An interval of the cycle in which no lamp changes. */
export interface LampSpan {
  readonly durationS: number;
  /** The lamp state of each signal group. Omitted groups are red. */
  readonly lamps: Lamps;
}

/** An interval in which a signal group shows one lamp state. Times are whole milliseconds. */
interface LampInterval {
  readonly group: string;
  readonly lamp: Lamp;
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * Returns the intervals in order from the start of the program. Their durations add up to the
 * cycle.
 */
export const computeLampSpans = (groups: readonly Group[], timetable: CycleGreens): LampSpan[] => {
  const cycleMs = toMs(timetable.cycleS);
  const intervals = groups.flatMap((group) => listLampIntervals(group, timetable));
  const changes = new Set([
    0,
    ...intervals.flatMap((one) => [one.fromMs, one.untilMs].map(wrapToCycle(cycleMs))),
  ]);
  const starts = [...changes].sort((a, b) => a - b);
  return starts.map((atMs, k) => ({
    durationS: ((starts[k + 1] ?? cycleMs) - atMs) / 1000,
    lamps: Object.fromEntries(
      intervals
        .filter(({ fromMs, untilMs }) => wrapToCycle(cycleMs)(atMs - fromMs) < untilMs - fromMs)
        .map(({ group, lamp }) => [group, lamp]),
    ),
  }));
};

const listLampIntervals = (group: Group, timetable: CycleGreens): LampInterval[] =>
  computeGreenRuns(timetable, group).flatMap(
    ({ parts, fromS, untilS, amberS, redAmberS, isEndless }) => {
      const createInterval = (lamp: Lamp, from: number, until: number): LampInterval => ({
        group: group.id,
        lamp,
        fromMs: toMs(from),
        untilMs: toMs(until),
      });
      return [
        ...(redAmberS > 0 ? [createInterval('redAmber', fromS - redAmberS, fromS)] : []),
        ...parts.map((part) =>
          createInterval(part.permissive ? 'greenPermissive' : 'green', part.fromS, part.untilS),
        ),
        ...(isEndless ? [] : [createInterval('amber', untilS, untilS + amberS)]),
      ];
    },
  );

const toMs = (seconds: number): number => Math.round(seconds * 1000);

const wrapToCycle =
  (cycleMs: number) =>
  (atMs: number): number =>
    mod(atMs, cycleMs);

/** Splits the cycle of a timetable into intervals with constant lamp states. */
import type { Lamp, Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Group, Timetable } from '../../../protocol/district/district.ts';
import { runsOf } from '../../../protocol/district/timetable.ts';

/** An interval of the cycle in which no lamp changes. */
export interface LampSpan {
  readonly durationS: number;
  /** The lamp state of each signal group. Omitted groups are red. */
  readonly lamps: Lamps;
}

/** An interval in which a signal group shows one lamp state. Times are whole milliseconds. */
interface Lit {
  readonly group: string;
  readonly lamp: Lamp;
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * Returns the intervals in order from the start of the program. Their durations add up to the
 * cycle.
 */
export const lampSpans = (groups: readonly Group[], timetable: Timetable): LampSpan[] => {
  const cycleMs = ms(timetable.cycleS);
  const lit = groups.flatMap((group) => litBy(group, timetable));
  const changes = new Set([
    0,
    ...lit.flatMap((one) => [one.fromMs, one.untilMs].map(within(cycleMs))),
  ]);
  const starts = [...changes].sort((a, b) => a - b);
  return starts.map((atMs, k) => ({
    durationS: ((starts[k + 1] ?? cycleMs) - atMs) / 1000,
    lamps: Object.fromEntries(
      lit
        .filter(({ fromMs, untilMs }) => within(cycleMs)(atMs - fromMs) < untilMs - fromMs)
        .map(({ group, lamp }) => [group, lamp]),
    ),
  }));
};

const litBy = (group: Group, timetable: Timetable): Lit[] =>
  runsOf(timetable, group).flatMap(({ parts, fromS, untilS, amberS, redAmberS, isEndless }) => {
    const lit = (lamp: Lamp, from: number, until: number): Lit => ({
      group: group.id,
      lamp,
      fromMs: ms(from),
      untilMs: ms(until),
    });
    return [
      ...(redAmberS > 0 ? [lit('redAmber', fromS - redAmberS, fromS)] : []),
      ...parts.map((part) =>
        lit(part.permissive ? 'greenPermissive' : 'green', part.fromS, part.untilS),
      ),
      ...(isEndless ? [] : [lit('amber', untilS, untilS + amberS)]),
    ];
  });

const ms = (seconds: number): number => Math.round(seconds * 1000);

const within =
  (cycleMs: number) =>
  (atMs: number): number =>
    ((atMs % cycleMs) + cycleMs) % cycleMs;

/**
 * Converts green times into the timelines that a lamp driver receives: red, red-amber, green,
 * flashing green, amber and red again, for each signal group.
 */
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import { RED_S_MIN } from '../../../protocol/district/cycle-greens.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { ShowLampsRequest } from '../../../protocol/district/events/requests.ts';
import type { GreenTime, GreenTimes } from './green-times.ts';
import { type GroupTiming, timingAfter, timingTableOf } from './timing-table.ts';

type Timelines = ShowLampsRequest['timelines'];
type Step = Timelines[string][number];

/**
 * Tolerance for the red before a red-amber, because green intervals are rounded to the millisecond.
 */
const ROUNDING_MS = 2;

/**
 * Returns the timelines from `fromMs` to `untilMs`. Every green must have an end, and the last
 * amber must end before `untilMs`.
 */
export const buildTimelines = (
  intersection: Intersection,
  times: GreenTimes,
  { fromMs, untilMs }: { readonly fromMs: number; readonly untilMs: number },
): Timelines =>
  Object.fromEntries(
    [...timingTableOf(intersection).groups].map(([id, timing]) => {
      const steps = buildSteps(timing, times[id] ?? []).filter((step) => step.untilMs > fromMs);
      return [id, [...steps, { lamp: 'red', untilMs }]];
    }),
  );

const buildSteps = (timing: GroupTiming, greens: readonly GreenTime[]): Step[] => {
  const steps: Step[] = [];
  const endMs = () => steps.at(-1)?.untilMs ?? Number.NEGATIVE_INFINITY;
  const add = (lamp: Lamp, untilMs: number) => {
    if (untilMs > endMs()) steps.push({ lamp, untilMs });
  };
  greens.forEach(
    ({ lamp, fromMs, untilMs, amberMs = timingAfter(timing, { lamp }).amberMs }, k) => {
      if (untilMs === null) return;
      if (greens[k - 1]?.untilMs !== fromMs) {
        // Green intervals may leave too little red for a red-amber.
        const redAmberFromMs = fromMs - timing.redAmberMs;
        const hasRoom = redAmberFromMs - endMs() >= RED_S_MIN * 1000 - ROUNDING_MS;
        add('red', hasRoom ? redAmberFromMs : fromMs);
        add('redAmber', fromMs);
      }
      const isSwitch = greens[k + 1]?.fromMs === untilMs;
      add(lamp, isSwitch ? untilMs : untilMs - timing.flashingMs);
      if (isSwitch) return;
      add('flashingGreen', untilMs);
      add('amber', untilMs + amberMs);
    },
  );
  return steps;
};

/**
 * Rolls out the upcoming greens of an intersection under sensor control, using the current best
 * plan of the adaptive planner. The planner replans every second, so only the next one or two
 * changes occur as planned.
 *
 * Actuated control has no plan and is forecast with the same planner, because both modes end a
 * green once its queue has discharged. Rejected alternative: running the stages in sequence, each
 * until its queue has discharged. That was no more accurate.
 */
import { changeMs, type Green } from '../intersection-model/stage-sequence.ts';
import { planAhead } from '../signal-control/adaptive-planner.ts';
import { AT_ONCE_MS } from '../signal-control/stage-choice.ts';
import type { Transition } from './lit-spans.ts';
import type { Situation } from './situation.ts';

/**
 * Returns the transitions of the planner's best plan. `earliestEndMs` is the earliest end time of
 * the last green that was sent to the lamp driver.
 */
export const sensedCourse = (
  { intersection, now, next, expected, walks }: Situation,
  at: number,
  earliestEndMs: number,
): Transition[] => {
  const last = next ?? now;
  if (!last || !expected) return [];
  const [present, ...coming] = planAhead({ intersection, stage: last.stage, expected, walks });
  const beginMs = Math.max(at, next?.fromMs ?? at) + AT_ONCE_MS;
  const endMs = beginMs + (present?.untilS ?? 0) * 1000;
  let before: Green = { ...last, untilMs: Math.max(earliestEndMs, endMs) };
  const course: Transition[] = next ? [{ now, next: before }] : [];
  for (const { stage, fromS, untilS } of coming) {
    const fromMs = before.untilMs + changeMs(intersection, before.stage, stage);
    const green = { stage, fromMs, untilMs: fromMs + (untilS - fromS) * 1000 };
    course.push({ now: before, next: green });
    before = green;
  }
  return course;
};

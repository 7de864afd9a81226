/**
 * Converts the intervals in which a signal group may be green or amber into timed signal states for
 * its lamp driver. The result is always a valid continuation of the current lamp state. Pure helper
 * functions for `granted-greens.ts`.
 */

import type { ShowLampsRequest } from '../../protocol/cluster/event.ts';
import type { Group } from '../../protocol/district/district.ts';
import { tailMs } from './grant.ts';

type Step = ShowLampsRequest['timelines'][string][number];

/**
 * A scheduled green that starts within this many milliseconds is treated as a continuation of the
 * current green, because such a small gap is due to clock estimation error.
 */
const START_TOLERANCE_MS = 500;

/** The period of a signal group's right-of-way lease, on the node's clock. */
export interface LitSpan {
  readonly permissive: boolean;
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * The intervals in which a signal group may be green or amber, and the last sequence of signal
 * states that the lamp driver accepted for that group.
 */
interface TimelineInput {
  readonly group: Group;
  readonly spans: readonly LitSpan[];
  readonly previousSteps: readonly Step[] | undefined;
  readonly nowMs: number;
}

interface Continuation {
  /** The signal changes that complete the current green or amber. */
  readonly ending: readonly Step[];
  readonly spans: readonly LitSpan[];
  /** The earliest time at which a new green may start. */
  readonly earliestStartMs: number;
}

/**
 * Determines how a signal group continues from the signal states previously sent to the lamp
 * driver. If its right-of-way lease is no longer valid, the group still completes its minimum green
 * and amber, because the driver would reject an immediate red and continue the old sequence. A
 * green that has started is not restarted when a clock estimate changes.
 */
const continueFrom = ({ group, spans, previousSteps = [], nowMs }: TimelineInput): Continuation => {
  const index = previousSteps.findIndex(({ untilMs }) => untilMs > nowMs);
  const current = previousSteps[index];
  if (!current || current.lamp === 'red') return { ending: [], spans, earliestStartMs: 0 };
  const clearMs = group.redClearanceS * 1000;
  if (current.lamp === 'amber') {
    return { ending: [current], spans, earliestStartMs: current.untilMs + clearMs };
  }
  const [first] = spans;
  const isStillGreen = first && first.untilMs - tailMs(group) > nowMs;
  if (isStillGreen && first.fromMs <= nowMs + START_TOLERANCE_MS) {
    const continued = {
      ...first,
      fromMs: Math.min(first.fromMs, previousSteps[index - 1]?.untilMs ?? nowMs),
    };
    return { ending: [], spans: [continued, ...spans.slice(1)], earliestStartMs: 0 };
  }
  const ending = buildEarliestEnding(group, previousSteps.slice(Math.max(0, index - 1)), nowMs);
  return { ending, spans, earliestStartMs: (ending.at(-1)?.untilMs ?? nowMs) + clearMs };
};

/**
 * Returns the signal changes that end a green as early as possible. The green is either active or
 * in its preceding red-amber interval.
 */
const buildEarliestEnding = (
  { minGreenS, amberS }: Group,
  previousSteps: readonly Step[],
  nowMs: number,
): Step[] => {
  const index = previousSteps.findIndex(
    ({ lamp }) => lamp === 'green' || lamp === 'greenPermissive',
  );
  const green = previousSteps[index];
  if (!green) return [];
  const before = previousSteps.slice(0, index).filter(({ untilMs }) => untilMs > nowMs);
  const minEndMs = (previousSteps[index - 1]?.untilMs ?? nowMs) + minGreenS * 1000;
  const untilMs = Math.min(green.untilMs, Math.max(nowMs, minEndMs));
  return [
    ...before,
    { lamp: green.lamp, untilMs },
    { lamp: 'amber', untilMs: untilMs + amberS * 1000 },
  ];
};

/**
 * Builds a signal group's sequence of signal states and their end times, starting at the current
 * time. The red that follows the last amber is not included.
 */
export const buildGroupTimeline = (input: TimelineInput): Step[] =>
  buildSteps(input.group, continueFrom(input));

const buildSteps = (group: Group, { ending, spans, earliestStartMs }: Continuation): Step[] => {
  const { redAmberS = 0, amberS, minGreenS } = group;
  const steps = [...ending];
  for (const { permissive, untilMs, ...span } of spans) {
    const fromMs = Math.max(span.fromMs, earliestStartMs, steps.at(-1)?.untilMs ?? earliestStartMs);
    const greenMs = fromMs + redAmberS * 1000;
    const amberMs = untilMs - tailMs(group);
    if (amberMs - greenMs < minGreenS * 1000) continue;
    steps.push({ lamp: 'red', untilMs: fromMs });
    if (redAmberS > 0) steps.push({ lamp: 'redAmber', untilMs: greenMs });
    steps.push({ lamp: permissive ? 'greenPermissive' : 'green', untilMs: amberMs });
    steps.push({ lamp: 'amber', untilMs: amberMs + amberS * 1000 });
  }
  return steps;
};

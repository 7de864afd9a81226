/**
 * Converts the intervals in which a signal group may be green or amber into timed signal states for
 * its lamp driver. The result is always a valid continuation of the current lamp state. Pure helper
 * functions for `node-timelines.ts`.
 */

import type { Group } from '../../../protocol/district/district.ts';
import type { ShowLampsRequest } from '../../../protocol/district/events/requests.ts';
import { flashingMs, tailMs } from './grant.ts';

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
export interface TimelineInput {
  readonly group: Group;
  readonly spans: readonly LitSpan[];
  readonly previousSteps: readonly Step[] | undefined;
  readonly nowMs: number;
  /** The current green does not end early before this time, because oncoming traffic has green. */
  readonly heldUntilMs?: number;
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
const continueFrom = (input: TimelineInput): Continuation => {
  const { group, spans, previousSteps = [], nowMs, heldUntilMs = nowMs } = input;
  const index = previousSteps.findIndex(({ untilMs }) => untilMs > nowMs);
  const current = previousSteps[index];
  if (!current || current.lamp === 'red') return continueFromRed(input);
  const endWith = (ending: readonly Step[]): Continuation => {
    const redMs = Math.max(group.redClearanceS, group.minRedS ?? 0) * 1000;
    return { ending, spans, earliestStartMs: (ending.at(-1)?.untilMs ?? nowMs) + redMs };
  };
  if (current.lamp === 'amber') return endWith([current]);
  if (current.lamp === 'flashingGreen') return endWith(previousSteps.slice(index, index + 2));
  const redIndex = previousSteps.findLastIndex(({ lamp }, k) => k < index && lamp === 'red');
  const [first] = spans;
  if (first && first.fromMs <= nowMs + START_TOLERANCE_MS) {
    const fromMs = previousSteps[redIndex]?.untilMs ?? Math.min(first.fromMs, nowMs);
    const continued = { ...first, fromMs };
    const endMs = first.untilMs - tailMs(group);
    const isStillGreen = endMs - flashingMs(group) > nowMs && endMs >= heldUntilMs;
    if (isStillGreen && coversMinGreen(group, continued)) {
      return { ending: [], spans: [continued, ...spans.slice(1)], earliestStartMs: 0 };
    }
  }
  return endWith(buildEarliestEnding(input, previousSteps.slice(Math.max(0, redIndex))));
};

/**
 * Continues from red. A green that has missed its start begins now, so that its minimum counts from
 * its real start. The last amber stays in the timeline until the minimum red has passed.
 */
const continueFromRed = ({ group, spans, previousSteps, nowMs }: TimelineInput): Continuation => {
  // After a restart, the node cannot know whether the lamp driver already shows the green.
  if (!previousSteps) return { ending: [], spans, earliestStartMs: 0 };
  const minRedMs = (group.minRedS ?? 0) * 1000;
  const ending = previousSteps.filter(
    ({ lamp, untilMs }) => lamp === 'amber' && untilMs <= nowMs && nowMs < untilMs + minRedMs,
  );
  const isLate = spans.some(({ fromMs }) => fromMs < nowMs);
  return { ending, spans, earliestStartMs: isLate ? nowMs : 0 };
};

const coversMinGreen = (group: Group, { fromMs, untilMs }: Omit<LitSpan, 'permissive'>): boolean =>
  untilMs - tailMs(group) - (fromMs + (group.redAmberS ?? 0) * 1000) >= group.minGreenS * 1000;

/**
 * Returns the signal changes that end a green as early as possible. The green is either active or
 * in its preceding red-amber interval.
 */
const buildEarliestEnding = (
  { group, nowMs, heldUntilMs = nowMs }: TimelineInput,
  previousSteps: readonly Step[],
): Step[] => {
  const index = previousSteps.findIndex(
    ({ lamp }) => lamp === 'green' || lamp === 'greenPermissive',
  );
  const green = previousSteps[index];
  if (!green) return [];
  const before = previousSteps.slice(0, index);
  const minEndMs = (previousSteps[index - 1]?.untilMs ?? nowMs) + group.minGreenS * 1000;
  const earliestMs = Math.max(nowMs + flashingMs(group), minEndMs, heldUntilMs);
  const endMs = Math.min(green.untilMs + flashingMs(group), earliestMs);
  return [...before, ...buildGreenAndAmber(group, green.lamp, endMs)];
};

const buildGreenAndAmber = (group: Group, lamp: Step['lamp'], endMs: number): Step[] => [
  { lamp, untilMs: endMs - flashingMs(group) },
  ...(group.flashingGreenS ? [{ lamp: 'flashingGreen' as const, untilMs: endMs }] : []),
  { lamp: 'amber', untilMs: endMs + group.amberS * 1000 },
];

/**
 * Builds a signal group's sequence of signal states and their end times, starting at the current
 * time. The red that follows the last amber is not included.
 */
export const buildGroupTimeline = (input: TimelineInput): Step[] =>
  buildSteps(input.group, continueFrom(input));

const buildSteps = (group: Group, { ending, spans, earliestStartMs }: Continuation): Step[] => {
  const { redAmberS = 0, minRedS = 0 } = group;
  const steps = [...ending];
  for (const { permissive, untilMs, ...span } of spans) {
    const redUntilMs = (steps.at(-1)?.untilMs ?? Number.NEGATIVE_INFINITY) + minRedS * 1000;
    const fromMs = Math.max(span.fromMs, earliestStartMs, redUntilMs);
    if (!coversMinGreen(group, { fromMs, untilMs })) continue;
    steps.push({ lamp: 'red', untilMs: fromMs });
    if (redAmberS > 0) steps.push({ lamp: 'redAmber', untilMs: fromMs + redAmberS * 1000 });
    const lamp = permissive ? 'greenPermissive' : 'green';
    steps.push(...buildGreenAndAmber(group, lamp, untilMs - tailMs(group)));
  }
  return steps;
};

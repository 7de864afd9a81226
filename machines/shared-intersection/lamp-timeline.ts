/**
 * Converts the intervals in which a signal group may be lit into steps for its lamp driver, such
 * that the driver can follow them from its current lamp state. Pure helper functions for
 * `granted-greens.ts`.
 */

import type { Show } from '../../protocol/cluster/event.ts';
import type { Group } from '../../protocol/district/district.ts';
import { tailMs } from './grant.ts';

type Step = Show['timelines'][string][number];

/**
 * A green that starts within this time is treated as the current green, because the difference is
 * only clock estimation error.
 */
const BEGUN_MS = 500;

/** An interval in which a signal group may be lit, on the node's clock. */
export interface Span {
  readonly permissive: boolean;
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * The intervals in which a signal group may be lit, and the steps that the lamp driver last
 * accepted for it.
 */
interface TimelineInput {
  readonly group: Group;
  readonly spans: readonly Span[];
  readonly told: readonly Step[] | undefined;
  readonly nowMs: number;
}

interface Continuation {
  /** The steps that finish the current green or amber. */
  readonly ending: readonly Step[];
  readonly spans: readonly Span[];
  /** The earliest time at which a new green may start. */
  readonly freeMs: number;
}

/**
 * Determines how a signal group continues from its previous steps. A green that a right no longer
 * covers ends with its minimum time and its amber, because the lamp driver would reject an
 * immediate red and continue the old sequence. A green that has started is not restarted when a
 * clock estimate shifts.
 */
const continueFrom = ({ group, spans, told = [], nowMs }: TimelineInput): Continuation => {
  const at = told.findIndex(({ untilMs }) => untilMs > nowMs);
  const running = told[at];
  if (!running || running.lamp === 'red') return { ending: [], spans, freeMs: 0 };
  const clearMs = group.redClearanceS * 1000;
  if (running.lamp === 'amber') {
    return { ending: [running], spans, freeMs: running.untilMs + clearMs };
  }
  const [first] = spans;
  const isStill = first && first.untilMs - tailMs(group) > nowMs;
  if (isStill && first.fromMs <= nowMs + BEGUN_MS) {
    const begun = { ...first, fromMs: Math.min(first.fromMs, told[at - 1]?.untilMs ?? nowMs) };
    return { ending: [], spans: [begun, ...spans.slice(1)], freeMs: 0 };
  }
  const ending = endingOf(group, told.slice(Math.max(0, at - 1)), nowMs);
  return { ending, spans, freeMs: (ending.at(-1)?.untilMs ?? nowMs) + clearMs };
};

/**
 * Returns the steps that end a green as early as possible. The green is either active or already
 * announced by red-amber.
 */
const endingOf = ({ minGreenS, amberS }: Group, told: readonly Step[], nowMs: number): Step[] => {
  const at = told.findIndex(({ lamp }) => lamp === 'green' || lamp === 'greenPermissive');
  const green = told[at];
  if (!green) return [];
  const before = told.slice(0, at).filter(({ untilMs }) => untilMs > nowMs);
  const leastMs = (told[at - 1]?.untilMs ?? nowMs) + minGreenS * 1000;
  const untilMs = Math.min(green.untilMs, Math.max(nowMs, leastMs));
  return [
    ...before,
    { lamp: green.lamp, untilMs },
    { lamp: 'amber', untilMs: untilMs + amberS * 1000 },
  ];
};

/** Builds a signal group's lamp steps from now on, without the final red. */
export const timelineOf = (course: TimelineInput): Step[] =>
  stepsOf(course.group, continueFrom(course));

const stepsOf = (group: Group, { ending, spans, freeMs }: Continuation): Step[] => {
  const { redAmberS = 0, amberS, minGreenS } = group;
  const steps = [...ending];
  for (const { permissive, untilMs, ...span } of spans) {
    const fromMs = Math.max(span.fromMs, freeMs, steps.at(-1)?.untilMs ?? freeMs);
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

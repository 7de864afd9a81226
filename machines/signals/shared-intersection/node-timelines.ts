/**
 * Builds the timelines of all signal groups of one node, and keeps the rules that link two of them.
 * The leader schedules no yellow trap and no late walk, but a node can cause both on its own: it
 * ends greens early when its clock error grows, and starts them late when a lease arrives late.
 * Pure helper functions for `granted-greens.ts`.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import type { ShowLampsRequest } from '../../../protocol/district/events/requests.ts';
import { hasPair } from '../../../protocol/district/signal-rules.ts';
import { timingTableOf } from '../intersection-model/timing-table.ts';
import { redAmberMs, tailMs } from './grant.ts';
import { buildGroupTimeline, type TimelineInput } from './lamp-timeline.ts';

type Timelines = ShowLampsRequest['timelines'];
type Steps = Timelines[string];

/** Tolerance for the rounding error between two greens that are scheduled to end together. */
const ROUNDING_MS = 1;

/** Returns the greens of a timeline, each including its flashing green. */
const listGreens = (steps: Steps) =>
  steps.flatMap(({ lamp, untilMs }, k) => {
    if (lamp !== 'green' && lamp !== 'greenPermissive' && lamp !== 'flashingGreen') return [];
    if (lamp === 'flashingGreen' && k > 0) return [];
    const next = steps[k + 1];
    return {
      isPermissive: lamp === 'greenPermissive',
      fromMs: steps[k - 1]?.untilMs ?? Number.NEGATIVE_INFINITY,
      untilMs: next?.lamp === 'flashingGreen' ? next.untilMs : untilMs,
    };
  });

/** Returns the ends of both greens wherever a permitted turn ends during the oncoming green. */
const findTraps = (turn: TimelineInput, oncoming: TimelineInput, isCircular: boolean) => {
  const oncomingGreens = listGreens(buildGroupTimeline(oncoming));
  return listGreens(buildGroupTimeline(turn)).flatMap(({ isPermissive, untilMs: turnEndMs }) =>
    oncomingGreens
      .filter(({ fromMs, untilMs }) => fromMs < turnEndMs && turnEndMs + ROUNDING_MS < untilMs)
      .filter(() => isPermissive || isCircular)
      .map(({ untilMs }) => ({ turnEndMs, oncomingEndMs: untilMs })),
  );
};

/** Shortens the lease that is in use at `endMs`, so that its green ends then. */
const endGreenAt = (input: TimelineInput, endMs: number): TimelineInput => {
  const untilMs = endMs + tailMs(input.group);
  const spans = input.spans.map((span) =>
    span.fromMs < endMs && untilMs < span.untilMs ? { ...span, untilMs } : span,
  );
  return { ...input, spans };
};

/**
 * Holds back a walk that has missed its start, for as long as it cannot lead the yielding turns.
 */
const withoutLateWalk = (
  { yields }: Intersection,
  input: TimelineInput,
  all: readonly TimelineInput[],
): TimelineInput => {
  const { group, spans, previousSteps, nowMs } = input;
  // After a restart, the node cannot know whether the lamp driver already shows the walk.
  if (group.leadingIntervalS === undefined || !previousSteps) return input;
  const lamp = previousSteps.find(({ untilMs }) => untilMs > nowMs)?.lamp ?? 'red';
  if (lamp !== 'red' || spans.every(({ fromMs }) => fromMs >= nowMs)) return input;
  const ledUntilMs = nowMs + redAmberMs(group) + group.leadingIntervalS * 1000;
  const isTooLate = all.some(
    (turn) =>
      hasPair(yields, turn.group.id, group.id) &&
      listGreens(buildGroupTimeline(turn)).some(
        ({ fromMs, untilMs }) => fromMs < ledUntilMs && untilMs > nowMs,
      ),
  );
  return isTooLate ? { ...input, spans: spans.filter(({ fromMs }) => fromMs >= nowMs) } : input;
};

/** Delays a turn until each walk has had its leading interval, counted from its real start. */
const afterLeadingIntervals = (
  { yields }: Intersection,
  turn: TimelineInput,
  all: readonly TimelineInput[],
): TimelineInput => {
  const leads = all.flatMap((crossing) => {
    const { id, leadingIntervalS } = crossing.group;
    if (!leadingIntervalS || !hasPair(yields, turn.group.id, id)) return [];
    return listGreens(buildGroupTimeline(crossing)).map(({ fromMs: walkMs }) => {
      const fromMs = walkMs - redAmberMs(turn.group);
      return { fromMs, untilMs: fromMs + leadingIntervalS * 1000 };
    });
  });
  const spans = turn.spans.map((span) => {
    const begun = leads.filter(({ fromMs }) => fromMs <= span.fromMs);
    return { ...span, fromMs: Math.max(span.fromMs, ...begun.map(({ untilMs }) => untilMs)) };
  });
  return { ...turn, spans };
};

/** Returns the timeline of each signal group, without the red that follows its last amber. */
export const buildNodeTimelines = (
  intersection: Intersection,
  groups: readonly TimelineInput[],
): Timelines => {
  const walking = groups.map((one) => withoutLateWalk(intersection, one, groups));
  const inputs = new Map(
    walking.map((one) => [one.group.id, afterLeadingIntervals(intersection, one, walking)]),
  );
  const rules = [...timingTableOf(intersection).permitted.values()].flat();
  // End the oncoming green with the turn. If its minimum green prevents that, hold the turn.
  for (const remedy of ['endOncoming', 'holdTurn'] as const) {
    for (const { turn: turnId, oncoming: oncomingId, isCircular, isAccepted } of rules) {
      const [turn, oncoming] = [inputs.get(turnId), inputs.get(oncomingId)];
      if (!turn || !oncoming || isAccepted) continue;
      const traps = findTraps(turn, oncoming, isCircular);
      if (remedy === 'endOncoming') {
        inputs.set(
          oncomingId,
          traps.map(({ turnEndMs }) => turnEndMs).reduce(endGreenAt, oncoming),
        );
      } else if (traps[0]) inputs.set(turnId, { ...turn, heldUntilMs: traps[0].oncomingEndMs });
    }
  }
  return Object.fromEntries([...inputs].map(([id, input]) => [id, buildGroupTimeline(input)]));
};

/** Reads from the context of the `phases` machine why its greens go on and why they ended. */
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import { orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import { greenGroupsOf, isShared } from '../../../protocol/district/queries.ts';
import type { Hold, Termination } from '../../../protocol/district/status/green-reasons.ts';
import { forceOff } from '../intersection-model/green-reasons.ts';
import { openGreenOf } from '../intersection-model/green-times.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import type { Context } from './phases-context.ts';

/** Clock corrections can make the lamp driver end a green this much before its scheduled end. */
const EARLY_END_MS_MAX = 500;

/**
 * Lists the greens that the lamp driver's report `lamps` ends. A green that the driver ended by
 * itself, such as one of the fallback cycle, has no reason and is left out.
 */
export const listTerminations = (context: Context, lamps: Lamps, at: number): Termination[] => {
  const { intersection, shown, current, next, lampControl, orders } = context;
  if (!intersection || isShared(intersection)) return [];
  const times = lampControl === 'running' ? (next ?? current)?.times : undefined;
  return intersection.groups.flatMap(({ id: group, kind }) => {
    if (!isGreen(shown?.[group]) || isGreen(lamps[group])) return [];
    const green = times?.[group]?.findLast(({ fromMs }) => fromMs < at);
    const isDue = (green?.untilMs ?? Number.POSITIVE_INFINITY) <= at + EARLY_END_MS_MAX;
    const end = isDue ? green?.end : !times && orderedLamps(orders) && forceOff('flash');
    if (!end) return [];
    const startRule = green?.startRule;
    return {
      group,
      ...end,
      ...(startRule !== undefined && { startRule }),
      ...(kind === 'pedestrian' && { isWalk: true }),
    };
  });
};

/** Returns why the current green goes on, or nothing if the node does not time one. */
export const listHolds = ({ current, next, lampControl }: Context): Hold[] => {
  if (lampControl !== 'running' || !current) return [];
  const groups = greenGroupsOf(current.stage);
  if (next) {
    const continuing = groups.filter((id) => openGreenOf(next.times, id));
    const holds = [
      { rule: 'scheduledEnd', groups: groups.filter((id) => !continuing.includes(id)) },
      { rule: 'stageChange', groups: continuing },
    ];
    return holds.filter((hold) => hold.groups.length > 0);
  }
  return current.hold ? [{ rule: current.hold.rule, groups: current.hold.groups ?? groups }] : [];
};

/**
 * Summarises why the vehicle greens ended in the change to `next`: a max-out if any maxed out, and a
 * gap-out if all gapped out.
 */
export const summariseEnds = (
  { intersection, current }: Context,
  next: Green,
): 'gapOut' | 'maxOut' | undefined => {
  const reasons = (intersection?.groups ?? []).flatMap(({ id, kind }) => {
    const open = kind !== 'pedestrian' && current && openGreenOf(current.times, id);
    const greens = open ? (next.times[id] ?? []) : [];
    const ended = greens.find(
      ({ untilMs }, k) =>
        open && untilMs !== null && untilMs > open.fromMs && greens[k + 1]?.fromMs !== untilMs,
    );
    return ended?.end?.reason ?? [];
  });
  if (reasons.includes('maxOut')) return 'maxOut';
  return reasons.length > 0 && !reasons.includes('forceOff') ? 'gapOut' : undefined;
};

/** Reads from a node's machines where its time of day comes from, for status and gateways. */

import type { GetSnapshot } from '../../../machines/node.ts';
import type { TimeBaseStatus } from '../../../protocol/cluster/time-base.ts';

const readTimebase = (stateOf: GetSnapshot) => stateOf('timebase')?.context;

export const readTimeBaseStatus = (stateOf: GetSnapshot, nowMs: number): TimeBaseStatus => {
  const timebase = readTimebase(stateOf);
  const { source, local } = timebase?.published ?? {};
  const choice = stateOf('timetable')?.context.choice;
  return {
    ...(source && { source }),
    ...(local && { localMs: Math.round(nowMs + local.aheadMs), zoneMs: local.zoneMs }),
    ...(choice && { ownPlan: choice.id }),
  };
};

/** Returns the time in which the offsets of the district's plan count, if the node knows it. */
export const readPlanTimeMs = (stateOf: GetSnapshot, nowMs: number): number | undefined => {
  const offsetMs = readTimebase(stateOf)?.published?.planOffsetMs;
  return offsetMs === undefined ? undefined : nowMs + offsetMs;
};

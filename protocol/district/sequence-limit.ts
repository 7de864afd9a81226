/**
 * The limit on the length of a lamp sequence. A node sends a long green or intergreen in parts, but
 * a green must be sent together with its minimum and its amber.
 */

import { formatSeconds } from '../time-span.ts';
import type { Group, Intersection } from './district.ts';
import { greenGroupsOf } from './queries.ts';
import { statedIntergreenS } from './signal-rules.ts';
import type { TimingWarning } from './timing-warning.ts';

/** How far ahead a node's sequence ends at most: the driver's 300 s, less a margin for the clocks. */
export const SEQUENCE_S_MAX = 298;
/** What that leaves for one green, after the final red and the time to send it. */
const GREEN_S_MAX = 290;

const computeShortestGreenS = (group: Group): number =>
  (group.redAmberS ?? 0) + group.minGreenS + (group.permissiveAmberS ?? group.amberS);

/** Returns a warning for each green that no sequence can hold. A node with one shows no green. */
export const findSequenceWarnings = (intersection: Intersection): TimingWarning[] => {
  const { groups, stages, adaptiveStages = [] } = intersection;
  const served = new Set([...stages, ...adaptiveStages].flatMap(greenGroupsOf));
  return groups.flatMap((group, g): TimingWarning[] => {
    const greenS = computeShortestGreenS(group);
    if (greenS <= GREEN_S_MAX || !served.has(group.id)) return [];
    const message = `the intersection cannot run, and will flash: the minimum green and amber of ${group.id} last ${formatSeconds(greenS)}, but a lamp sequence can hold only ${GREEN_S_MAX} s; shorten them`;
    return [{ code: 'greenTooLong', path: ['groups', g, 'minGreenS'], message }];
  });
};

/**
 * Returns a warning if an intergreen and the next green do not fit into one sequence. The lamp driver
 * takes a sequence without a green for a failed node, so such an intersection has no fallback cycle.
 */
export const findFallbackWarnings = (intersection: Intersection): TimingWarning[] => {
  const { groups } = intersection;
  for (const ending of groups) {
    for (const starting of groups) {
      const intergreenS = statedIntergreenS(intersection, ending.id, starting.id);
      if (intergreenS === undefined) continue;
      const changeS = intergreenS + computeShortestGreenS(starting);
      if (changeS <= GREEN_S_MAX) continue;
      const message = `the signals will flash if the node fails, even with fallbackCycle: the intergreen from ${ending.id} to ${starting.id} and the following minimum green and amber last ${formatSeconds(changeS)}, but a lamp sequence can hold only ${GREEN_S_MAX} s; shorten them`;
      const path = ['intergreensS', ending.id, starting.id];
      return [{ code: 'intergreenTooLong', path, message }];
    }
  }
  return [];
};

/**
 * Checks a new timing against the rules that the import derives from the existing one. Other splits
 * can make other phases overlap, and so create a yellow trap or start a turn before a walk.
 */

import { convertController } from '../../../integrations/synchro/import/intersection.ts';
import { buildSignalGroups } from '../../../integrations/synchro/import/signal-groups.ts';
import {
  buildTimeline,
  findTimelineProblem,
} from '../../../integrations/synchro/import/timeline.ts';
import { buildTimetable } from '../../../integrations/synchro/import/timetable.ts';
import type { Controller } from '../../../integrations/synchro/utdf/controllers.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { checkTimetable } from '../../../protocol/district/timetable.ts';
import { findBrokenRule } from '../../retime/timing-check.ts';
import type { Timing } from '../analysis/capacity-profiles.ts';

/** Both methods return the first violation, if there is one. */
export interface TimingRules {
  /** Validates the timetable, which is quick enough for the search. */
  check(timing: Timing): string | undefined;
  /** Also shows the lamps of several cycles to the independent safety checker. */
  checkLamps(timing: Timing): string | undefined;
}

export const deriveTimingRules = (existing: Controller): TimingRules => {
  const lamps = buildSignalGroups(existing);
  const rules: Intersection = {
    ...convertController([existing], lamps).description,
    position: [0, 0],
  };
  const toTimetable = (timing: Timing) =>
    buildTimetable(buildTimeline({ ...existing, ...timing }), lamps);
  const before = toTimetable(existing).greens;
  const check = (timing: Timing) => {
    const timetable = toTimetable(timing);
    // A timetable omits a green that is shorter than its minimum.
    const lost = rules.groups.find(
      ({ id, kind }) => (kind === 'vehicle' || before[id]) && !timetable.greens[id],
    );
    return lost
      ? `${lost.id} does not get its minimum green`
      : checkTimetable(rules, timetable)[0]?.message;
  };
  const checkLamps = (timing: Timing) =>
    findTimelineProblem({ ...existing, ...timing }) ??
    check(timing) ??
    findBrokenRule(rules, toTimetable(timing));
  return { check, checkLamps };
};

/**
 * Checks a new timing against the rules that the import derives from the existing one. Other splits
 * can make other phases overlap, and so create a yellow trap or start a turn before a walk.
 */

import { buildCycleGreens } from '../../../formats/synchro/import/cycle-greens.ts';
import { convertController } from '../../../formats/synchro/import/intersection.ts';
import { buildSignalGroups } from '../../../formats/synchro/import/signal-groups.ts';
import { buildTimeline, findTimelineProblem } from '../../../formats/synchro/import/timeline.ts';
import type { Controller, Timing } from '../../../formats/synchro/utdf/controller.ts';
import { checkCycleGreens } from '../../../protocol/district/cycle-greens.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { memoise } from '../../../protocol/memoise.ts';
import { findBrokenRule } from '../../retime-sumo/timing-check.ts';

/** Both methods return the first violation, if there is one. */
export interface LampRules {
  /** Validates the green intervals, which is quick enough for the search. */
  check(timing: Timing): string | undefined;
  /** Also shows the lamps of several cycles to the independent safety checker. */
  checkLamps(timing: Timing): string | undefined;
}

/** The rules are built at the first check, because an analysis without a search needs none. */
export const deriveLampRules = (existing: Controller): LampRules => ({
  check: (timing) => buildRules(existing).check(timing),
  checkLamps: (timing) => buildRules(existing).checkLamps(timing),
});

const buildRules = memoise((existing: Controller): LampRules => {
  const lamps = buildSignalGroups(existing);
  const rules: Intersection = {
    ...convertController([existing], lamps).description,
    position: [0, 0],
  };
  const toCycleGreens = (timing: Timing) => buildCycleGreens(buildTimeline(timing), lamps);
  const before = toCycleGreens(existing).greens;
  const check = (timing: Timing) => {
    const timetable = toCycleGreens(timing);
    // Green intervals omit a green that is shorter than its minimum.
    const lost = rules.groups.find(
      ({ id, kind }) => (kind === 'vehicle' || before[id]) && !timetable.greens[id],
    );
    return lost
      ? `${lost.id} does not get its minimum green`
      : checkCycleGreens(rules, timetable)[0]?.message;
  };
  const checkLamps = (timing: Timing) =>
    findTimelineProblem({ ...existing, ...timing }) ??
    check(timing) ??
    findBrokenRule(rules, toCycleGreens(timing));
  return { check, checkLamps };
});

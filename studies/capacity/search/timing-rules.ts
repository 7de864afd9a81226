/**
 * Checks a new timing against the rules that the import derives from the existing one. Other splits
 * can make other phases overlap, and so create a yellow trap or start a turn before a walk.
 */
import type { Controller } from '../../../integrations/synchro/controllers.ts';
import { convertController } from '../../../integrations/synchro/intersection.ts';
import { buildSignalGroups } from '../../../integrations/synchro/signal-groups.ts';
import { buildTimeline, findTimelineProblem } from '../../../integrations/synchro/timeline.ts';
import { buildTimetable } from '../../../integrations/synchro/timetable.ts';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import { createSafetyChecker } from '../../../protocol/cabinet/lamp-safety-checker.ts';
import type { Intersection, Timetable } from '../../../protocol/district/district.ts';
import { checkTimetable, computeGreenRuns } from '../../../protocol/district/timetable.ts';
import type { Timing } from '../analysis/capacity-profiles.ts';

/** Both methods return the first violation, if there is one. */
export interface TimingRules {
  /** Validates the timetable, which is quick enough for the search. */
  check(timing: Timing): string | undefined;
  /** Also shows the lamps of several cycles to the independent safety checker. */
  checkLamps(timing: Timing): string | undefined;
}

const CHECKED_CYCLES = 3;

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
  const checkLamps = (timing: Timing) => {
    const checker = createSafetyChecker([rules]);
    for (const { atMs, lamps: shown } of playTimetable(
      rules,
      toTimetable(timing),
      CHECKED_CYCLES,
    )) {
      checker.see({ t: atMs, intersection: rules.id, lamps: shown });
    }
    return (
      findTimelineProblem({ ...existing, ...timing }) ??
      check(timing) ??
      checker.verdict().unsafe[0]?.message
    );
  };
  return { check, checkLamps };
};

/** Lists the lamp changes of some cycles, after a cycle of all-red. Time 0 starts the first. */
export const playTimetable = (
  { groups }: Pick<Intersection, 'groups'>,
  timetable: Timetable,
  cycles: number,
) => {
  const { cycleS } = timetable;
  const changes = groups.flatMap((group) =>
    computeGreenRuns(timetable, group).flatMap(({ parts, untilS, amberS, isEndless }) => {
      const steps = parts.map(({ fromS, permissive }): [number, Lamp] => [
        fromS,
        permissive ? 'greenPermissive' : 'green',
      ]);
      if (!isEndless) steps.push([untilS, 'amber'], [untilS + amberS, 'red']);
      return steps.flatMap(([atS, lamp]) =>
        Array.from({ length: cycles }, (_, k) => ({
          atMs: Math.round(1000 * (atS + k * cycleS)),
          id: group.id,
          lamp,
        })),
      );
    }),
  );
  let lamps: Record<string, Lamp> = Object.fromEntries(groups.map(({ id }) => [id, 'red']));
  const states = new Map([[-1000 * cycleS, lamps]]);
  for (const { atMs, id, lamp } of changes.sort((a, b) => a.atMs - b.atMs)) {
    lamps = { ...lamps, [id]: lamp };
    if (atMs < Math.round(1000 * cycles * cycleS)) states.set(atMs, lamps);
  }
  return [...states].map(([atMs, shown]) => ({ atMs, lamps: shown }));
};

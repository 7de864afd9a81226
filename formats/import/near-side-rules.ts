/**
 * Makes an imported intersection treat the oncoming near-side turn as opposing traffic. The pairs
 * are added after the signal times have been derived, so that those stay the times of the file.
 */
import { roundToMs } from '../../protocol/arithmetic.ts';
import { checkCycleGreens } from '../../protocol/district/cycle-greens.ts';
import type { CycleGreens, Intersection, Stage } from '../../protocol/district/district.ts';
import {
  findNearSidePairs,
  findUnstatedNearSidePairs,
  type TurnLayout,
} from '../../protocol/district/near-side-turns.ts';
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import { findThroughGroups } from '../../protocol/district/shared-faces.ts';
import { type GroupPair, hasPair } from '../../protocol/district/signal-rules.ts';

type Pair = [string, string];
type Relations = Pick<Intersection, 'conflicts' | 'yields'>;

/** Makes a pair a conflict in which the first signal group yields, unless it is one already. */
export const addYield = ({ conflicts, yields }: Relations, [a, b]: GroupPair): Relations => ({
  conflicts:
    hasPair(conflicts, a, b) || hasPair(conflicts, b, a) ? conflicts : [...conflicts, [a, b]],
  yields: hasPair(yields, a, b) ? yields : [...yields, [a, b]],
});

type Rules = Relations & Required<Pick<Intersection, 'intergreensS' | 'opposing'>>;

/**
 * Returns the rules of an intersection with its near-side pairs. A new conflict has the default
 * intergreen, or only the amber where the green intervals leave less. If they do not even leave
 * that, the pair is left for the controller to derive.
 */
export const addNearSidePairs = (
  layout: TurnLayout & Rules,
  timetables: readonly CycleGreens[],
): Rules => {
  const { groups } = layout;
  const countProblems = (rules: Rules, id: string) =>
    timetables
      .flatMap((timetable) => checkCycleGreens({ ...rules, groups, opposing: [] }, timetable))
      .filter(({ path }) => path.at(-1) === id).length;
  const addPair = (rules: Rules, [turn, other]: GroupPair): Rules => {
    const opposing: Pair[] = [...rules.opposing, [turn, other]];
    const added = { ...rules, ...addYield(rules, [turn, other]), opposing };
    const both = groups.filter(({ id }) => id === turn || id === other);
    const listUncleared = (changed: Rules) =>
      both.filter(({ id }) => countProblems(changed, id) > countProblems(rules, id));
    const intergreensS = { ...rules.intergreensS };
    for (const { id, amberS } of listUncleared(added)) {
      for (const { id: next, redAmberS = 0 } of both.filter((one) => one.id !== id))
        intergreensS[id] = { ...intergreensS[id], [next]: roundToMs(amberS + redAmberS) };
    }
    const shortened = { ...added, intergreensS };
    return listUncleared(shortened).length > 0 ? rules : shortened;
  };
  const { conflicts, yields, intergreensS, opposing } = layout;
  const original = { conflicts, yields, intergreensS, opposing };
  return findUnstatedNearSidePairs(layout).reduce(addPair, original);
};

/**
 * Returns generated stages in which no near-side turn has an arrow beside the permissive turn that
 * waits for it. It is permissive instead if the file's own stages show it so, and otherwise red. A
 * changed stage is omitted if another stage has all its greens.
 */
export const withoutOpposedArrows = (layout: TurnLayout, generated: readonly Stage[]): Stage[] => {
  const { groups, stages } = layout;
  const pairs = findNearSidePairs({ ...layout, adaptiveStages: [...generated] });
  const turns = groups.filter(({ movements = [] }) => movements.every((m) => m.direction !== 's'));
  const corrected = generated.map((stage): Stage => {
    const { id, green, permissive = [] } = stage;
    const opposed = turns.filter(
      (one) => green.includes(one.id) && permissive.some((turn) => hasPair(pairs, turn, one.id)),
    );
    if (opposed.length === 0) return stage;
    const permitted = opposed.filter(
      (one) =>
        stages.some((own) => own.permissive?.includes(one.id)) &&
        findThroughGroups(groups, one).every((through) =>
          greenGroupsOf(stage).includes(through.id),
        ),
    );
    return {
      id,
      green: green.filter((lit) => opposed.every((one) => one.id !== lit)),
      permissive: [...permissive, ...permitted.map((one) => one.id)],
    };
  });
  const kept = corrected.filter((stage) => generated.includes(stage));
  for (const stage of corrected) {
    if (![...stages, ...kept].some((other) => includesGreens(other, stage))) kept.push(stage);
  }
  return corrected.filter((stage) => kept.includes(stage));
};

const includesGreens = (outer: Stage, { green, permissive = [] }: Stage): boolean =>
  green.every((id) => outer.green.includes(id)) &&
  permissive.every((id) => greenGroupsOf(outer).includes(id));

/** Applies a country's displays for flash and faults to the signal groups of a layout. */
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import { hasPair } from '../../protocol/district/signal-rules.ts';
import { Commented } from './commented-json.ts';
import type { Layout, Pair, VehicleGroup } from './layout.ts';
import { chooseDisplays, type FlashRole } from './national-flash.ts';
import type { Inputs } from './signal-times.ts';

/** Returns the conflicts among `groups` in which neither group yields. */
const listStrictConflicts = (
  { conflicts, yields }: Layout,
  groups: readonly VehicleGroup[],
): Pair[] =>
  conflicts
    .map(({ pair }) => pair)
    .filter((pair) => pair.every((id) => groups.some((group) => group.id === id)))
    .filter(([a, b]) => !hasPair(yields, a, b) && !hasPair(yields, b, a));

const findRole = ({ isMain, isOnSideRoad }: VehicleGroup, layout: Layout): FlashRole => {
  if (isOnSideRoad) return 'side';
  const main = layout.groups.filter((group) => group.isMain);
  return isMain && listStrictConflicts(layout, main).length === 0 ? 'main' : 'other';
};

export const chooseVehicleDisplays = (
  group: VehicleGroup,
  { layout, method }: Pick<Inputs, 'layout' | 'method'>,
) => chooseDisplays(method.flash, findRole(group, layout));

/** Returns the first stage with the most through traffic of the main road, if there is such a road. */
const findMainStage = ({ groups, stages }: Layout): string | undefined => {
  const counts = stages.map((stage) => {
    const lit = greenGroupsOf(stage);
    return groups.filter(({ id, isMain }) => isMain && lit.includes(id)).length;
  });
  const most = Math.max(...counts);
  return most > 0 ? stages[counts.indexOf(most)]?.id : undefined;
};

/** Returns the fields of the intersection itself. */
export const buildFlashFields = (inputs: Inputs) => {
  const { layout, method } = inputs;
  const ambers = layout.groups.filter(
    (one) => chooseVehicleDisplays(one, inputs).flash === 'amber',
  );
  const pairs = listStrictConflicts(layout, ambers);
  const reason = 'Both directions of the side road flash amber. Turns then yield by law.';
  const mainStage = findMainStage(layout);
  return {
    flashYields: pairs.length > 0 ? new Commented(pairs, reason) : undefined,
    flashSequence: new Commented(method.flash.sequence, method.flash.summary),
    stageAfterFlash: mainStage && new Commented(mainStage, 'The main road gets the first green.'),
  };
};

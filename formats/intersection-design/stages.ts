/**
 * Builds the stages of a junction, one road after the other. A road runs in one stage if its
 * approaches may. Otherwise one approach leads, both run straight on if they can, and the other
 * lags. A crossing joins the stages that allow it. If one finds none, all get a stage of their own.
 */
import type { Stage } from '../../protocol/district/district.ts';
import { hasPair } from '../../protocol/district/signal-rules.ts';
import type { Pair, VehicleGroup } from './layout.ts';

interface StageInput {
  /** The signal groups, by road and then by approach, each with its through traffic first. */
  readonly roads: readonly (readonly (readonly VehicleGroup[])[])[];
  readonly crossings: readonly string[];
  readonly conflicts: readonly Pair[];
  /** The conflicts that the first signal group may resolve by yielding. */
  readonly permitted: readonly Pair[];
}

interface Draft {
  readonly id: string;
  readonly lit: string[];
}

/** Returns the stages, and those of the permitted pairs that a stage uses. */
export const buildStages = (input: StageInput): { stages: Stage[]; yields: Pair[] } => {
  const drafts = input.roads.flatMap((road) => draftRoadStages(road, input));
  const unserved = input.crossings.filter((crossing) => !joinStages(crossing, drafts, input));
  if (unserved.length > 0) drafts.push({ id: 'pedestrians', lit: [...input.crossings] });
  const yields = input.permitted.filter((pair) =>
    drafts.some(({ lit }) => pair.every((id) => lit.includes(id))),
  );
  // A group that yields anywhere is always permissive, so that it never loses a protected green.
  const isPermissive = (id: string) => yields.some(([turn]) => turn === id);
  const stages = drafts.map(({ id, lit }) => ({
    id,
    green: lit.filter((group) => !isPermissive(group)),
    ...(lit.some(isPermissive) && { permissive: lit.filter(isPermissive) }),
  }));
  return { stages, yields };
};

const areCompatible = (a: string, b: string, { conflicts, permitted }: StageInput): boolean =>
  hasPair(permitted, a, b) ||
  hasPair(permitted, b, a) ||
  !(hasPair(conflicts, a, b) || hasPair(conflicts, b, a));

const draftRoadStages = (road: StageInput['roads'][number], input: StageInput): Draft[] => {
  const fits = (group: VehicleGroup, others: readonly VehicleGroup[]) =>
    others.every((other) => areCompatible(group.id, other.id, input));
  // The approach with a protected turn leads. If it lagged, the oncoming turn would be trapped.
  const filters = (groups: readonly VehicleGroup[]) =>
    Number(groups.some(({ id }) => road.flat().some((to) => hasPair(input.permitted, id, to.id))));
  const [lead = [], lag = []] = road.toSorted((a, b) => filters(a) - filters(b));
  const together = lead.filter((group) => fits(group, lag.slice(0, 1)));
  const candidates = [
    [...lead, ...lag.filter((group) => fits(group, lead))],
    [...together, ...lag.filter((group) => fits(group, together))],
    [...lead.filter((group) => fits(group, lag)), ...lag],
  ];
  const contains = (outer: readonly VehicleGroup[], inner: readonly VehicleGroup[]) =>
    inner.every((group) => outer.includes(group));
  return candidates
    .filter(
      (groups, k) =>
        groups.length > 0 &&
        !candidates.some(
          (other, j) => contains(other, groups) && (other.length > groups.length || j < k),
        ),
    )
    .map((groups) => ({ id: nameStage(groups, road), lit: groups.map(({ id }) => id) }));
};

/** Names a stage after its groups, or after the arm if all groups of that approach run. */
const nameStage = (groups: readonly VehicleGroup[], road: StageInput['roads'][number]): string =>
  road
    .flatMap((approach) => {
      const lit = approach.filter((group) => groups.includes(group));
      const arm = approach[0]?.movements[0]?.arm.id ?? [];
      return lit.length === approach.length ? arm : lit.map(({ id }) => id);
    })
    .join('+');

/** Adds a crossing to every stage that allows it. Returns false if none does. */
const joinStages = (crossing: string, drafts: readonly Draft[], input: StageInput): boolean => {
  drafts.forEach(({ lit }, k) => {
    const before = drafts[k - 1]?.lit ?? [];
    // Walk must not start while a turn that yields to it is already green.
    const isLate =
      !before.includes(crossing) &&
      lit.some((id) => before.includes(id) && hasPair(input.permitted, id, crossing));
    if (!isLate && lit.every((id) => areCompatible(id, crossing, input))) lit.push(crossing);
  });
  return drafts.some(({ lit }) => lit.includes(crossing));
};

/**
 * External numbers and names, which identify the parts of a district in event logs, metrics, field
 * protocols and displays. All external interfaces obtain them from `numbersOf`.
 *
 * They are written inline in the district file but removed when the file is read. Nodes exchange
 * intersection descriptions and compare their digests, so a number must neither change a digest nor
 * reach an older node, which would reject it. Two files of the same district may therefore differ
 * in their numbers and names.
 */
import type { DistrictFile, Intersection, NumberedIntersection } from './district.ts';
import type { FiledPlan, NumberedPlan } from './plan.ts';

/** Highest number of a signal group, an input or a detector channel in field protocols. */
export const NUMBER_MAX = 255;
/** Highest intersection number in SAE J2735. */
export const INTERSECTION_NUMBER_MAX = 65_535;
/** Highest pattern number in NTCIP 1202. The values above it mean free operation and flashing. */
export const PLAN_NUMBER_MAX = 253;

/** The parts of a district file that can have external numbers. */
export type Numbered = Pick<DistrictFile, 'intersections' | 'plans'>;

const LABELS = ['number', 'name', 'callNumber', 'preemptNumber', 'advanceNumber'] as const;
type Label = (typeof LABELS)[number];

const hasLabel = (one: object): boolean => LABELS.some((label) => label in one);

const withoutLabels = <T extends object>(one: T): Omit<T, Label> => {
  const entries = Object.entries(one).filter(([key]) => !LABELS.some((label) => label === key));
  return Object.fromEntries(entries) as Omit<T, Label>;
};

/** Returns true if the file specifies any external numbers or names. */
export const isNumbered = ({ intersections, plans = [] }: Numbered): boolean =>
  plans.some(hasLabel) ||
  intersections.some((one) => [one, ...one.groups, ...(one.lanes ?? [])].some(hasLabel));

/**
 * Returns the intersection without its external numbers and names, in the form that nodes exchange.
 */
export const plainIntersection = (filed: NumberedIntersection): Intersection => {
  const { groups, lanes, ...rest } = withoutLabels(filed);
  return {
    ...rest,
    groups: groups.map(withoutLabels),
    ...(lanes && { lanes: lanes.map(withoutLabels) }),
  };
};

export const plainPlan = (filed: NumberedPlan): FiledPlan => withoutLabels(filed);

/** The external numbers of one intersection. The maps are keyed by signal group id or lane id. */
export interface IntersectionNumbers {
  /** `DeviceId` in event logs. */
  readonly device: number;
  /** Display name. Defaults to the intersection's id. */
  readonly name: string;
  /** Phase or signal group numbers, by signal group. */
  readonly groups: ReadonlyMap<string, number>;
  /** Push button channels, by signal group. */
  readonly calls: ReadonlyMap<string, number>;
  /** Preemption numbers, by signal group. */
  readonly preemptions: ReadonlyMap<string, number>;
  /** Detector channels of the stop-line loops, by lane. */
  readonly stopLines: ReadonlyMap<string, number>;
  /** Detector channels of the upstream (advance) loops, by lane. */
  readonly advances: ReadonlyMap<string, number>;
}

export interface DistrictNumbers {
  readonly intersections: ReadonlyMap<string, IntersectionNumbers>;
  readonly plans: ReadonlyMap<string, number>;
}

/** Input for assigning numbers: a district that was read from a file or built in code. */
interface Described {
  readonly intersections: readonly NumberedIntersection[];
  readonly plans?: readonly NumberedPlan[];
  readonly numbered?: Numbered;
}

/**
 * Returns the external numbers of a district. An item without a number in the file gets its 1-based
 * position in its list, or the next free number if that is in use. Numbers are therefore stable as
 * long as new items are appended.
 */
export const numbersOf = (district: Described): DistrictNumbers => {
  const { intersections, plans = [] } = district.numbered ?? district;
  const devices = numbering(intersections.map(inPlace), INTERSECTION_NUMBER_MAX);
  return {
    intersections: new Map(
      intersections.map((one, k) => [one.id, numbersAt(one, devices[k] ?? 0)]),
    ),
    plans: byId(plans, numbering(plans.map(inPlace), PLAN_NUMBER_MAX)),
  };
};

const numbersAt = (
  { id, name = id, groups, lanes = [] }: NumberedIntersection,
  device: number,
): IntersectionNumbers => {
  const own = numbering(groups.map(inPlace));
  const like = (given: 'callNumber' | 'preemptNumber') =>
    byId(groups, numbering(groups.map((group, k) => ({ given: group[given], wish: own[k] ?? 1 }))));
  // By default, the two loops of a lane get consecutive channels.
  const loops = numbering(
    lanes.flatMap(({ number, advanceNumber }, k) => [
      { given: number, wish: 2 * k + 1 },
      { given: advanceNumber, wish: 2 * k + 2 },
    ]),
  );
  return {
    device,
    name,
    groups: byId(groups, own),
    calls: like('callNumber'),
    preemptions: like('preemptNumber'),
    stopLines: byId(
      lanes,
      loops.filter((_, k) => k % 2 === 0),
    ),
    advances: byId(
      lanes,
      loops.filter((_, k) => k % 2 === 1),
    ),
  };
};

interface Wish {
  readonly given: number | undefined;
  /** Default number, used if the file specifies none and the number is free. */
  readonly wish: number;
}

const inPlace = ({ number }: { readonly number?: number }, place: number): Wish => ({
  given: number,
  wish: place + 1,
});

/**
 * Assigns a number to each request. A result is undefined if there are more requests than numbers.
 */
const numbering = (wishes: readonly Wish[], most = NUMBER_MAX): (number | undefined)[] => {
  const taken = new Set(wishes.flatMap(({ given }) => given ?? []));
  const take = (number: number | undefined) => {
    if (number !== undefined) taken.add(number);
    return number;
  };
  const found = wishes.map(
    ({ given, wish }) => given ?? (taken.has(wish) ? undefined : take(wish)),
  );
  return found.map((number, k) => number ?? take(freeFrom(wishes[k]?.wish ?? 1, { taken, most })));
};

const freeFrom = (
  first: number,
  { taken, most }: { taken: ReadonlySet<number>; most: number },
): number | undefined => {
  for (let number = first; number < first + most; number += 1) {
    const within = ((number - 1) % most) + 1;
    if (!taken.has(within)) return within;
  }
  return undefined;
};

const byId = (
  things: readonly { readonly id: string }[],
  numbers: readonly (number | undefined)[],
): Map<string, number> =>
  new Map(
    things.flatMap(({ id }, k) => {
      const number = numbers[k];
      return number === undefined ? [] : [[id, number] as const];
    }),
  );

/** Leaders append their term and a sequence number to the id of each plan that they adopt. */
const LEADER_SUFFIX = /\.t\d+\.\d+$/;

/**
 * Creates a function that returns the external number for a plan id in the log. A plan that the
 * leader computed is not in the file, and gets the highest number.
 */
export const planNumberIn =
  ({ plans }: Pick<DistrictNumbers, 'plans'>) =>
  (id: string): number =>
    plans.get(id) ?? plans.get(id.replace(LEADER_SUFFIX, '')) ?? PLAN_NUMBER_MAX;

/**
 * External numbers and display names, which identify the parts of a district in event logs,
 * metrics, field protocols and displays. All external interfaces obtain them from `numbersOf`.
 *
 * The numbers and names are written in the district file, but are removed from the intersection
 * descriptions when the file is read. Nodes exchange these descriptions and compare their digests.
 * An external number would change the digest, and a node with an older software version would
 * reject the unknown field. Because they are removed, the numbers and names may differ between two
 * files of the same district.
 */
import type { Group, Intersection, Numbered, NumberedIntersection } from './district.ts';
import { INTERSECTION_NUMBER_MAX, NUMBER_MAX, PLAN_NUMBER_MAX } from './number-limits.ts';
import type { ConfiguredPlan, NumberedPlan } from './plan.ts';
import { withReviewMark } from './review-mark.ts';

/** The fields that only a district file has. */
const LABELS = [
  'number',
  'name',
  'callNumber',
  'preemptNumber',
  'advanceNumber',
  'unreviewed',
  'drivingSide',
  'statutoryAmberS',
  'yieldsByLaw',
  'acceptedAmberS',
  'acceptedClearanceS',
  'acceptedMinGreenS',
  'acceptsNoConflict',
  'acceptsLateWalk',
] as const;
type Label = (typeof LABELS)[number];

const hasLabel = (item: object): boolean => LABELS.some((label) => label in item);

const withoutLabels = <T extends object>(item: T): Omit<T, Label> => {
  const entries = Object.entries(item).filter(([key]) => !LABELS.some((label) => label === key));
  return Object.fromEntries(entries) as Omit<T, Label>;
};

/**
 * Returns true if the district file specifies any display names, or any numbers for event logs and
 * field protocols.
 */
export const isNumbered = ({ intersections, plans = [] }: Numbered): boolean =>
  plans.some(hasLabel) ||
  intersections.some((item) => [item, ...item.groups, ...(item.lanes ?? [])].some(hasLabel));

/**
 * Returns the intersection in the form that nodes exchange: without its display name and its
 * numbers for event logs and field protocols.
 */
export const stripIntersectionLabels = (source: NumberedIntersection): Intersection => {
  const { groups, lanes, ...rest } = withoutLabels(source);
  const intersection = {
    ...rest,
    groups: groups.map(withoutLabels),
    ...(lanes && { lanes: lanes.map(withoutLabels) }),
  };
  return source.unreviewed ? withReviewMark(intersection) : intersection;
};

const labelsOf = (item: object = {}) =>
  Object.fromEntries(Object.entries(item).filter(([key]) => LABELS.some((label) => label === key)));

/** Gives a description, which may be an earlier one, the labels of the intersection in a file. */
export const restoreLabels = (
  description: Intersection,
  configured: NumberedIntersection | undefined,
): NumberedIntersection => ({
  ...labelsOf(configured),
  ...description,
  groups: description.groups.map((group) => ({
    ...labelsOf(configured?.groups.find(({ id }) => id === group.id)),
    ...group,
  })),
  ...(description.lanes && {
    lanes: description.lanes.map((lane) => ({
      ...labelsOf(configured?.lanes?.find(({ id }) => id === lane.id)),
      ...lane,
    })),
  }),
});

/** Returns the intersections of a district with the labels of its file, such as `drivingSide`. */
export const withLabels = ({ intersections, numbered }: NumberSource): NumberedIntersection[] => {
  const configured = new Map(numbered?.intersections.map((one) => [one.id, one]));
  return intersections.map((one) => restoreLabels(one, configured.get(one.id)));
};

export const stripPlanLabels = (source: NumberedPlan): ConfiguredPlan => withoutLabels(source);

/**
 * The numbers that identify the parts of one intersection in event logs and field protocols. The
 * maps are keyed by signal group id or lane id.
 */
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

/**
 * The district whose signal groups, detectors and plans are to be numbered. It may have been read
 * from a file or built in code.
 */
interface NumberSource {
  readonly intersections: readonly NumberedIntersection[];
  readonly plans?: readonly NumberedPlan[];
  readonly numbered?: Numbered;
}

/**
 * Returns the numbers that identify the parts of a district in event logs and field protocols. An
 * item without a number in the file gets its 1-based position in its list, or the next free number
 * if that is in use. Numbers are therefore stable as long as new items are appended.
 */
export const numbersOf = (district: NumberSource): DistrictNumbers => {
  const { intersections, plans = [] } = district.numbered ?? district;
  const devices = assignNumbers(intersections.map(requestByPosition), INTERSECTION_NUMBER_MAX);
  return {
    intersections: new Map(
      intersections.map((item, k) => [item.id, numberIntersection(item, devices[k] ?? 0)]),
    ),
    plans: byId(plans, assignNumbers(plans.map(requestByPosition), PLAN_NUMBER_MAX)),
  };
};

const numberIntersection = (
  { id, name = id, groups, lanes = [] }: NumberedIntersection,
  device: number,
): IntersectionNumbers => {
  const groupNumbers = assignNumbers(groups.map(requestByPosition));
  // A crossing often has the number of a vehicle group. The crossing then gets that number for its
  // push button, and the vehicle group for its preemption.
  const deriveFromGroups = (field: 'callNumber' | 'preemptNumber') => {
    const rank = ({ kind }: Group) => Number((kind === 'pedestrian') !== (field === 'callNumber'));
    const requests = groups
      .map((group, k) => ({ ...group, explicit: group[field], preferred: groupNumbers[k] ?? 1 }))
      .sort((one, other) => rank(one) - rank(other));
    return byId(requests, assignNumbers(requests));
  };
  // By default, the stop-line loop and the advance loop of a lane get consecutive detector
  // channels.
  const loops = assignNumbers(
    lanes.flatMap(({ number, advanceNumber }, k) => [
      { explicit: number, preferred: 2 * k + 1 },
      { explicit: advanceNumber, preferred: 2 * k + 2 },
    ]),
  );
  return {
    device,
    name,
    groups: byId(groups, groupNumbers),
    calls: deriveFromGroups('callNumber'),
    preemptions: deriveFromGroups('preemptNumber'),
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

interface NumberRequest {
  readonly explicit: number | undefined;
  /**
   * The item's default number in event logs and field protocols. It is used if the district file
   * specifies none and no other item has this number.
   */
  readonly preferred: number;
}

const requestByPosition = (
  { number }: { readonly number?: number },
  index: number,
): NumberRequest => ({
  explicit: number,
  preferred: index + 1,
});

/**
 * Assigns each item a number for event logs and field protocols. The result is undefined for an
 * item if all numbers are already in use.
 */
const assignNumbers = (
  requests: readonly NumberRequest[],
  maximum = NUMBER_MAX,
): (number | undefined)[] => {
  const taken = new Set(requests.flatMap(({ explicit }) => explicit ?? []));
  const take = (number: number | undefined) => {
    if (number !== undefined) taken.add(number);
    return number;
  };
  const found = requests.map(
    ({ explicit, preferred }) => explicit ?? (taken.has(preferred) ? undefined : take(preferred)),
  );
  return found.map(
    (number, k) => number ?? take(findFreeNumber(requests[k]?.preferred ?? 1, { taken, maximum })),
  );
};

const findFreeNumber = (
  first: number,
  { taken, maximum }: { taken: ReadonlySet<number>; maximum: number },
): number | undefined => {
  for (let number = first; number < first + maximum; number += 1) {
    const wrapped = ((number - 1) % maximum) + 1;
    if (!taken.has(wrapped)) return wrapped;
  }
  return undefined;
};

const byId = (
  items: readonly { readonly id: string }[],
  numbers: readonly (number | undefined)[],
): Map<string, number> =>
  new Map(
    items.flatMap(({ id }, k) => {
      const number = numbers[k];
      return number === undefined ? [] : [[id, number] as const];
    }),
  );

/** Leaders append their term and a sequence number to the id of each plan that they adopt. */
const LEADER_SUFFIX = /\.t\d+\.\d+$/;

/**
 * Creates a function that maps a plan id in the replicated log to the plan's number in event logs
 * and field protocols. A plan that the leader computed is not in the district file, and gets the
 * highest valid number.
 */
export const createPlanNumberLookup =
  ({ plans }: Pick<DistrictNumbers, 'plans'>) =>
  (id: string): number =>
    plans.get(id) ?? plans.get(id.replace(LEADER_SUFFIX, '')) ?? PLAN_NUMBER_MAX;

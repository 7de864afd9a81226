/**
 * Validates the optional timing rules of an intersection: the fields of its signal groups, the
 * intergreen matrix and the yellow trap pairs. A rule that cannot apply is an error, because an
 * engineer who states it expects it to be enforced.
 */
import type { Problem } from '../assert.ts';
import { checkSharedRules } from './check-shared-rules.ts';
import type { Group, Intersection } from './district.ts';
import { hasPair } from './signal-rules.ts';

const PEDESTRIAN_FIELDS = ['leadingIntervalS', 'restInWalk', 'crossingLengthM'] as const;
const VEHICLE_FIELDS = [
  'flashingGreenS',
  'passageS',
  'speedMps',
  'skipWhenEmpty',
  'skipWithoutCall',
  'singleEntry',
  'permissiveAmberS',
] as const;

/** Returns the problems of the timing rules, with paths relative to the intersection. */
export const checkSignalRules = (intersection: Intersection): Problem[] => [
  ...intersection.groups.flatMap((group, g) =>
    checkGroup(group).map(([field, message]) => ({ path: ['groups', g, field], message })),
  ),
  ...checkIntergreens(intersection),
  ...checkTrapPairs(intersection),
  ...checkSharedRules(intersection),
  ...checkDetectors(intersection),
];

const checkDetectors = ({ groups, lanes = [] }: Intersection): Problem[] =>
  lanes.flatMap((lane, k) =>
    (['stopLineDetector', 'advanceDetector'] as const).flatMap((detector) =>
      Object.entries(lane[detector] ?? {}).flatMap(([field, ids]) =>
        ids.flatMap((id, n) =>
          groups.some((group) => group.id === id && group.kind !== 'pedestrian')
            ? []
            : { path: ['lanes', k, detector, field, n], message: `no vehicle group ${id}` },
        ),
      ),
    ),
  );

const checkGroup = (group: Group): [field: keyof Group, message: string][] => {
  const { kind, head, flashingGreenS, minGreenS, skipWhenEmpty, recall } = group;
  const isCrossing = kind === 'pedestrian';
  const problems = (isCrossing ? VEHICLE_FIELDS : PEDESTRIAN_FIELDS)
    .filter((field) => group[field] !== undefined)
    .map((field): [keyof Group, string] => [field, `does not apply to a ${kind} group; remove it`]);
  const headKind =
    head === 'flashingYellowArrow' || head === 'fiveSection' ? 'vehicle' : 'pedestrian';
  if (head !== undefined && kind !== headKind) {
    problems.push(['head', `${head} is a head for a ${headKind} group, not for a ${kind} group`]);
  }
  if (flashingGreenS !== undefined && flashingGreenS >= minGreenS) {
    problems.push([
      'flashingGreenS',
      `${flashingGreenS} s leaves no steady green within minGreenS (${minGreenS} s); raise minGreenS`,
    ]);
  }
  if ((group.permissiveAmberS ?? group.amberS) < group.amberS) {
    problems.push([
      'permissiveAmberS',
      `is less than amberS (${group.amberS} s); raise or remove it`,
    ]);
  }
  if (skipWhenEmpty && recall) {
    problems.push(['skipWhenEmpty', 'conflicts with recall; remove one of them']);
  }
  return problems;
};

const checkIntergreens = (intersection: Intersection): Problem[] => {
  const { groups, conflicts, yields, intergreensS } = intersection;
  if (!intergreensS) return [];
  const groupsById = new Map(groups.map((group) => [group.id, group]));
  const pairs = new Set([...conflicts, ...yields].flatMap(([a, b]) => [`${a} ${b}`, `${b} ${a}`]));
  const checkEntry = (ending: Group, id: string, seconds: number): string | undefined => {
    const starting = groupsById.get(id);
    if (!starting) return `no group ${id}`;
    if (!pairs.has(`${ending.id} ${id}`)) {
      return `${ending.id} and ${id} do not conflict; list the pair in conflicts, or remove the entry`;
    }
    if (seconds < ending.amberS) {
      const interval = ending.kind === 'pedestrian' ? 'pedestrian clearance' : 'amber';
      return `${seconds} s is less than the ${interval} of ${ending.id} (${ending.amberS} s), which the intergreen includes`;
    }
    if (seconds < (starting.redAmberS ?? 0)) {
      return `${seconds} s is less than the red-amber of ${id} (${starting.redAmberS} s), which the intergreen includes`;
    }
    return undefined;
  };
  return Object.entries(intergreensS).flatMap(([from, row]): Problem[] => {
    const ending = groupsById.get(from);
    if (!ending) return [{ path: ['intergreensS', from], message: `no group ${from}` }];
    return Object.entries(row).flatMap(([to, seconds]) => {
      const message = checkEntry(ending, to, seconds);
      return message ? [{ path: ['intergreensS', from, to], message }] : [];
    });
  });
};

const checkTrapPairs = ({ yields, opposing = [], yellowTraps = [] }: Intersection): Problem[] =>
  [
    { field: 'opposing', pairs: opposing, parent: 'yields', allowed: yields },
    { field: 'yellowTraps', pairs: yellowTraps, parent: 'opposing', allowed: opposing },
  ].flatMap(({ field, pairs, parent, allowed }) =>
    pairs.flatMap(([turn, oncoming], p) =>
      hasPair(allowed, turn, oncoming)
        ? []
        : [{ path: [field, p], message: `[${turn}, ${oncoming}] is not listed in ${parent}` }],
    ),
  );

/**
 * `--trust-geometry`: replaces what the import only assumes about the vehicle signal groups of two
 * junctions, where `inner-streets.ts` proves that their traffic cannot meet. It edits a finished
 * import, so that the listed changes are the only ones. The conflicts and intergreens within a
 * junction and of crossings, and stated times, are never changed.
 */
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import { hasPair, intergreenS } from '../../../protocol/district/signal-rules.ts';
import type { SumoNetwork } from '../network/sumo-network.ts';
import {
  type ConvertedLight,
  convertLight,
  indexLanes,
  listAdaptiveStages,
} from './convert-light.ts';
import { listGaps, relaxIntergreens } from './inferred-intergreens.ts';
import { createStreetProof } from './inner-streets.ts';
import { findStatedIntergreenS } from './intergreens.ts';
import { indexPredecessors } from './internal-links.ts';
import { extractLights } from './lights.ts';
import { isMetering } from './metering.ts';
import { createRoadSearch, type RoadSearch } from './road-search.ts';
import { type Pair, withoutConflicts } from './signal-groups.ts';
import type { TimingOverrides } from './signal-times.ts';

interface Relaxation {
  readonly dropped: readonly Pair[];
  readonly shortened: readonly {
    readonly from: string;
    readonly to: string;
    readonly beforeS: number;
    readonly afterS: number;
  }[];
}

/**
 * The shortest two-way street that is changed, which holds six cars in each lane. The new stages
 * send traffic into the street while its exit is red. On a shorter one, the queue stood in the
 * junction, and SUMO counted more collisions. Rejected alternative: dropping the conflicts of a
 * short street without adding stages, which gave more delay than the default import.
 */
const STORAGE_M_MIN = 45;

const NO_RELAXATION: Relaxation = { dropped: [], shortened: [] };

const isEmpty = ({ dropped, shortened }: Relaxation) => dropped.length + shortened.length === 0;

const findRelaxation = (converted: ConvertedLight, search: RoadSearch): Relaxation => {
  const { light, phases, pairs, groups, description, course } = converted;
  const program = phases[0]?.program;
  // The phases of a dual-ring program are only one of the sequences that its controller can show.
  if (!program || program.ringPhases || description.control === 'fixed') return NO_RELAXATION;
  // A stated crossing has no position, so any conflict of the green beside it may protect it.
  if (program.stated?.crossings?.length) return NO_RELAXATION;
  const findStreet = createStreetProof({ search, light, phases });
  const candidates = pairs.assumed.flatMap((pair) => {
    const [first, second] = pair.map((id) => groups.find((group) => group.id === id));
    const [a, b] = pair.map((id) => description.groups.find((group) => group.id === id));
    if (!first || !second || !a || !b || [a.kind, b.kind].includes('pedestrian')) return [];
    const street = findStreet(first, second);
    if (!street || (street.isTwoWay && street.storageM < STORAGE_M_MIN)) return [];
    return [{ pair, street, orders: [[a, b] as const, [b, a] as const] }];
  });
  if (candidates.length === 0) return NO_RELAXATION;
  /** Somebody who states a time, or lets the street empty, may know more than the network shows. */
  const isDeliberate = (ending: Group, starting: Group, travelS: number) =>
    findStatedIntergreenS(program.stated, ending, starting) > 0 ||
    listGaps(converted, ending).some(
      ({ to, hasStage, gapS, amberS }) =>
        to === starting.id && !hasStage && gapS - amberS >= travelS,
    );
  const droppable = candidates
    .filter(
      ({ street, orders }) =>
        street.isTwoWay && !orders.some(([a, b]) => isDeliberate(a, b, street.travelS)),
    )
    .map(({ pair }) => pair);
  // A signal with no other conflict stops traffic for an unknown reason, and would stay green.
  const isGate = isMetering({ light, groups, pairs: withoutConflicts(pairs, droppable) }, course);
  const dropped = isGate ? [] : droppable;
  const kept = candidates.filter(({ pair }) => !dropped.includes(pair));
  const relaxed = kept.length > 0 ? relaxIntergreens(converted, search) : description;
  const shortened = kept
    .flatMap(({ orders }) => orders)
    .map(([a, b]) => ({
      from: a.id,
      to: b.id,
      beforeS: intergreenS(description, a, b),
      afterS: intergreenS(relaxed, a, b),
    }))
    .filter(({ beforeS, afterS }) => afterS < beforeS);
  return { dropped, shortened };
};

/** Returns the new description of a light, and one message for each change. */
export const applyGeometry = (
  converted: ConvertedLight,
  search: RoadSearch,
  options: TimingOverrides,
): { readonly description: ConvertedLight['description']; readonly changes: string[] } => {
  const relaxation = findRelaxation(converted, search);
  if (isEmpty(relaxation)) return { description: converted.description, changes: [] };
  const { dropped, shortened } = relaxation;
  const { adaptiveStages: originalStages = [], programs = [], ...original } = converted.description;
  const adaptiveStages = listAdaptiveStages(converted, search.edges, { ...options, dropped });
  const tied = listTiedCrossings(converted);
  const description = {
    ...original,
    ...(tied.length > 0 && givePedestrianPriority(original.groups, tied)),
    conflicts: original.conflicts.filter(([a, b]) => !hasPair(dropped, a, b)),
    intergreensS: editIntergreens(original, relaxation),
    ...(adaptiveStages.length > 0 && { adaptiveStages }),
    programs,
  };
  const hasNewStages = JSON.stringify(adaptiveStages) !== JSON.stringify(originalStages);
  // A run prints only the first messages.
  const changes = [
    'have an engineer check the following changes, which the district file does not record',
    ...(tied.length > 0
      ? [
          `pedestrianPriority is set, because these crossings keep their long intergreens, and do not rest in walk: ${tied.join(', ')}`,
        ]
      : []),
    ...[...new Set(dropped.map(([a]) => a))].map((id) => {
      const others = dropped.filter(([a]) => a === id).map(([, b]) => b);
      return `${id} no longer conflicts with ${others.join(', ')}, because the street between them is two-way`;
    }),
    ...shortened.map(
      ({ from, to, beforeS, afterS }) =>
        `the intergreen from ${from} to ${to} is ${afterS} s instead of the inferred ${beforeS} s`,
    ),
    ...(hasNewStages ? ['adaptiveStages has changed accordingly'] : []),
  ];
  return { description, changes };
};

/** Lists the crossings that have an assumed conflict, whose long intergreens stay. */
const listTiedCrossings = ({ groups, pairs }: ConvertedLight): string[] =>
  groups
    .filter(
      ({ id, kind }) => kind === 'pedestrian' && pairs.assumed.some((pair) => pair.includes(id)),
    )
    .map(({ id }) => id);

/**
 * The walk of a tied crossing now costs much more than a change between vehicle stages, so adaptive
 * control would postpone it. Pedestrian priority offsets that. Such a crossing must not rest in
 * walk, which would start its long intergreens for nobody.
 */
const givePedestrianPriority = (groups: readonly Group[], tied: readonly string[]) => ({
  pedestrianPriority: true,
  groups: groups.map((group) =>
    tied.includes(group.id) ? { ...group, restInWalk: false } : group,
  ),
});

const editIntergreens = (
  { intergreensS = {} }: Pick<Intersection, 'intergreensS'>,
  { dropped, shortened }: Relaxation,
): NonNullable<Intersection['intergreensS']> =>
  Object.fromEntries(
    Object.entries(intergreensS).flatMap(([from, row]) => {
      const entries = Object.entries(row)
        .filter(([to]) => !hasPair(dropped, from, to) && !hasPair(dropped, to, from))
        .map(([to, valueS]) => {
          const change = shortened.find((one) => one.from === from && one.to === to);
          return [to, change?.afterS ?? valueS] as const;
        });
      return entries.length > 0 ? [[from, Object.fromEntries(entries)] as const] : [];
    }),
  );

/** Returns the ids of the traffic lights that `--trust-geometry` changes. */
export const findRelaxableLights = (network: SumoNetwork): string[] => {
  const joined = extractLights(network).lights.filter(
    ({ signals }) => new Set(signals.flatMap(({ junctions }) => junctions)).size > 1,
  );
  if (joined.length === 0) return [];
  const search = createRoadSearch(network);
  const { edges } = network;
  const roads = { edges, lanes: indexLanes(network), predecessors: indexPredecessors(network) };
  return joined
    .filter(
      (light) =>
        !isEmpty(findRelaxation(convertLight(light, roads, { keepsExistingTimes: true }), search)),
    )
    .map(({ id }) => id);
};

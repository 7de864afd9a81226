/**
 * Places the vehicle detectors of a scenario and generates the additional file that defines them.
 * Every scenario gets the same kinds of detectors, regardless of the SUMO detectors that it defines
 * itself. `existing-detectors.ts` lays those of a Synchro file instead. Detectors in SUMO do not
 * influence traffic.
 * Rejected alternative: a context subscription to all vehicles around a junction. It uses
 * straight-line distance and so includes unrelated edges.
 */

import { roundToHundredths } from '../../protocol/arithmetic.ts';
import { DILEMMA_ZONE } from '../../protocol/district/signal-rules.ts';
import { escapeXml } from '../../runtime/xml-text.ts';
import type { ApproachLane, ApproachSegment } from './network/approach.ts';

/** One induction loop (E1) in SUMO. */
export interface LoopPart {
  readonly id: string;
  /** Id of the lane that contains the loop. `positionM` is measured from the start of this lane. */
  readonly lane: string;
  readonly positionM: number;
  /** Length of the detection zone, starting at `positionM`. Undefined for a point detector. */
  readonly lengthM?: number;
}

export interface LoopSite extends LoopPart {
  readonly intersection: string;
  readonly place: 'stopLine' | 'advance';
  /** Further loops that are wired in parallel with this one, and report as one sensor. */
  readonly parallel?: readonly LoopPart[];
  readonly distanceM: number;
  /** The length that a wiring table would state, of which `lengthM` may be only one part. */
  readonly statedLengthM?: number;
  /** The approach lanes downstream of this loop. `groups` lists their signal groups. */
  readonly lanes: string[];
  readonly groups: string[];
}

/**
 * A lane area detector (E2) on a single lane. SUMO 1.15 fails on a detector that spans several
 * lanes.
 */
export interface AreaSite {
  readonly id: string;
  readonly intersection: string;
  readonly lane: string;
  /**
   * Length of the detector. `nearM` and `farM` are the distances of its ends from the stop line.
   */
  readonly lengthM: number;
  readonly nearM: number;
  readonly farM: number;
  readonly lanes: string[];
  readonly groups: string[];
}

/** Setback of the stop-line loop, which puts the loop under the first queued vehicle. */
const STOP_LINE_SETBACK_M = 2;
/** Length of the stop-line loop. A point detector misses a vehicle that stops a little early. */
const STOP_LINE_LOOP_M = 1;
/**
 * Length of the detection zone on bicycle lanes. It is used instead of a point detector, because
 * bicycles are short and stop at varying positions.
 */
const BICYCLE_ZONE_M = 10;
/**
 * Travel time from the advance loop to the stop line. On a fast road, the loop lies at the start of
 * the dilemma zone instead, so that it detects every vehicle in that zone.
 */
const ADVANCE_TRAVEL_S = 5;
/**
 * Travel time threshold for lane merges. If the travel time from a merge to the stop line exceeds
 * this value, the advance loop is placed downstream of the merge.
 */
const MERGE_TRAVEL_S_MIN = 2;
/**
 * Length of the insertion zone at the start of a lane. Departing vehicles appear there and may
 * change lanes at once, so they could miss a loop in this zone or trigger two.
 */
const INSERTION_ZONE_M = 14;
/**
 * Minimum gap between a lane area detector and the lane end; SUMO 1.15 fails with a smaller gap.
 * Queued vehicles stop further upstream.
 */
const LANE_END_MARGIN_M = 0.5;
/** Minimum distance of a detector from the start of its lane. */
export const LANE_START_MARGIN_M = 0.1;

/** The range before the stop line that the first queued car covers in SUMO. */
const FIRST_VEHICLE_M = { front: 1, rear: 5 };

/** Returns the segment for a loop at a distance from the stop line, or else the last segment. */
const findSegment = (stretches: ApproachLane['stretches'], distanceM: number) =>
  stretches.find(({ lane, endM }) => distanceM <= endM + lane.lengthM - LANE_START_MARGIN_M) ??
  stretches.at(-1);

/**
 * True if a detector on the approach lanes, outside any junction, covers the first queued vehicle,
 * wherever it came from.
 */
export const canDetectFirstVehicle = ({ stretches }: ApproachLane): boolean => {
  const segment = findSegment(stretches, STOP_LINE_SETBACK_M);
  if (!segment) return false;
  const { endM, lane } = segment;
  return (
    endM <= FIRST_VEHICLE_M.rear &&
    endM + lane.lengthM - LANE_START_MARGIN_M >= FIRST_VEHICLE_M.front &&
    !stretches.slice(0, stretches.indexOf(segment)).some(({ isJoined }) => isJoined)
  );
};

/**
 * Places a stop-line loop and an advance loop for each approach lane. The advance loops of one edge
 * are aligned. Lanes that branch from the same upstream lane share its advance loop.
 */
export const computeLoopSites = (lanes: readonly ApproachLane[]): LoopSite[] => {
  const sites = new Map<string, LoopSite>();
  for (const approach of lanes) {
    const edgeLanes = lanes.filter(
      ({ intersection, street }) =>
        intersection === approach.intersection && street === approach.street,
    );
    const setbackM = Math.min(...edgeLanes.map(computeAdvanceSetbackM));
    for (const site of [placeStopLineLoop(approach), placeAdvanceLoop(approach, setbackM)]) {
      const existing = site && sites.get(site.id);
      if (existing) addServedLane(existing, approach.id, approach.groups);
      else if (site) sites.set(site.id, site);
    }
  }
  return [...sites.values()];
};

/** Returns the distance from the end of a lane to its stop line. */
const stopOffsetOf = ({ stretches: [first] }: ApproachLane): number =>
  Math.min(first?.lane.stopOffsetM ?? 0, first?.lane.lengthM ?? 0);

/**
 * Places a loop under the first queued vehicle. If the lane is too short, that vehicle stands on
 * one of the lanes that lead into it, so each of them gets a loop.
 */
const placeStopLineLoop = (approach: ApproachLane): LoopSite | undefined => {
  const { intersection, id: served, groups, stretches, feeders = [] } = approach;
  const [own] = stretches;
  if (!own) return undefined;
  const offsetM = stopOffsetOf(approach);
  const isZone = own.lane.kind === 'bicycle' && own.lane.lengthM > offsetM + STOP_LINE_SETBACK_M;
  // SUMO stops vehicles at a set-back stop line, but one metre before the end of any other lane.
  const frontM = Math.max(offsetM, FIRST_VEHICLE_M.front);
  const nearM = isZone
    ? offsetM + LANE_START_MARGIN_M
    : frontM + STOP_LINE_SETBACK_M - FIRST_VEHICLE_M.front;
  const farM = isZone ? offsetM + BICYCLE_ZONE_M : nearM + STOP_LINE_LOOP_M;
  const id = `greenwave~stopLine~${intersection}~${served}`;
  const covering = [own, ...feeders].filter(
    ({ lane, endM }) => endM <= nearM && nearM < endM + lane.lengthM,
  );
  const [first, ...parallel] = (covering.length > 0 ? covering : [own]).map(
    ({ lane, endM }, k): LoopPart => {
      const positionAt = (distanceM: number) =>
        Math.min(lane.lengthM, Math.max(LANE_START_MARGIN_M, endM + lane.lengthM - distanceM));
      const lengthM = roundToHundredths(positionAt(nearM) - positionAt(farM));
      return {
        id: k === 0 ? id : `${id}~${k}`,
        lane: lane.id,
        positionM: roundToHundredths(positionAt(farM)),
        ...(lengthM > 0 && { lengthM }),
      };
    },
  );
  return (
    first && {
      ...first,
      ...(parallel.length > 0 && { parallel }),
      intersection,
      place: 'stopLine',
      distanceM: STOP_LINE_SETBACK_M,
      lanes: [served],
      groups: [...groups],
    }
  );
};

/** Returns undefined if a set-back stop line leaves no room for an advance loop. */
const placeAdvanceLoop = (approach: ApproachLane, setbackM: number): LoopSite | undefined => {
  const { intersection, id: served, groups, stretches } = approach;
  const segment = findSegment(stretches, setbackM);
  if (!segment) return undefined;
  const { lane, endM } = segment;
  const aheadM = Math.max(0, setbackM - endM);
  const positionM = roundToHundredths(Math.max(LANE_START_MARGIN_M, lane.lengthM - aheadM));
  const offsetM = stopOffsetOf(approach);
  const distanceM = roundToHundredths(endM + lane.lengthM - positionM - offsetM);
  if (offsetM > 0 && distanceM < FIRST_VEHICLE_M.rear) return undefined;
  return {
    id: `greenwave~advance~${intersection}~${lane.id}`,
    intersection,
    place: 'advance',
    lane: lane.id,
    positionM,
    distanceM,
    lanes: [served],
    groups: [...groups],
  };
};

/** Returns the SUMO loops of a site. */
export const partsOf = (site: LoopSite): LoopPart[] => [site, ...(site.parallel ?? [])];

/**
 * Returns the largest distance from the stop line at which an advance loop still detects every
 * vehicle on a lane. The loop must be downstream of the zone where SUMO inserts vehicles. It must
 * also be downstream of any merge, unless the merge is close to the stop line.
 */
const computeAdvanceSetbackM = (approach: ApproachLane): number => {
  const { speedMps, stretches, reachM } = approach;
  const startOf = ({ endM, lane }: ApproachSegment) => endM + lane.lengthM;
  const merge = stretches.find(
    (one) => one.isJoined && startOf(one) > MERGE_TRAVEL_S_MIN * speedMps,
  );
  const last = merge ?? stretches.at(-1);
  if (!last) return 0;
  const travelS = speedMps >= DILEMMA_ZONE.fromMps ? DILEMMA_ZONE.untilS : ADVANCE_TRAVEL_S;
  const isLong = last.lane.lengthM > 2 * INSERTION_ZONE_M;
  return Math.min(
    stopOffsetOf(approach) + travelS * speedMps,
    reachM,
    startOf(last) - (isLong ? INSERTION_ZONE_M : LANE_START_MARGIN_M),
  );
};

/**
 * Places a lane area detector on each approach segment. Approach lanes that share a segment share
 * its detector.
 */
export const computeAreaSites = (lanes: readonly ApproachLane[]): AreaSite[] => {
  const sites = new Map<string, AreaSite>();
  for (const { intersection, id: lane, groups, stretches, reachM } of lanes) {
    for (const { lane: part, endM } of stretches) {
      const id = `greenwave~lane~${intersection}~${part.id}`;
      const existing = sites.get(id);
      const lengthM = roundToHundredths(Math.min(part.lengthM, reachM - endM));
      if (existing) addServedLane(existing, lane, groups);
      else if (lengthM > LANE_END_MARGIN_M) {
        const extent = {
          lengthM,
          nearM: roundToHundredths(endM),
          farM: roundToHundredths(endM + lengthM),
        };
        const serves = { lanes: [lane], groups: [...groups] };
        sites.set(id, { id, intersection, lane: part.id, ...extent, ...serves });
      }
    }
  }
  return [...sites.values()];
};

const addServedLane = (
  site: Pick<AreaSite, 'lanes' | 'groups'>,
  lane: string,
  groups: readonly string[],
) => {
  site.lanes.push(lane);
  site.groups.push(...groups.filter((group) => !site.groups.includes(group)));
};

/**
 * Detector output attributes. The output is discarded, but its period matters: SUMO keeps every
 * vehicle that has passed a loop in the period, and searches that list in each step.
 */
const OUTPUT_ATTRIBUTES = 'period="60" file="NUL"';

/** Formats the additional file that defines these detectors. */
export const formatDetectorsFile = (
  loops: readonly LoopSite[],
  areas: readonly AreaSite[],
): string => {
  const lines = [
    ...loops
      .flatMap(partsOf)
      .map(
        ({ id, lane, positionM, lengthM }) =>
          `<inductionLoop id="${escapeXml(id)}" lane="${escapeXml(lane)}" pos="${positionM}" ${lengthM ? `length="${lengthM}" ` : ''}friendlyPos="true" ${OUTPUT_ATTRIBUTES}/>`,
      ),
    ...areas.map(
      ({ id, lane, lengthM }) =>
        `<laneAreaDetector id="${escapeXml(id)}" lane="${escapeXml(lane)}" endPos="-${LANE_END_MARGIN_M}" length="${roundToHundredths(lengthM - LANE_END_MARGIN_M)}" friendlyPos="true" ${OUTPUT_ATTRIBUTES}/>`,
    ),
  ];
  return `<additional>\n${lines.map((line) => `  ${line}\n`).join('')}</additional>\n`;
};

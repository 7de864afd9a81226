/**
 * Places the vehicle detectors of a scenario and generates the additional file that defines them.
 * Every scenario gets the same kinds of detectors, regardless of its own, because results are only
 * comparable if all control modes have the same input. Detectors in SUMO do not influence traffic.
 *
 * Rejected alternative: a context subscription to all vehicles around a junction. It uses
 * straight-line distance and so includes unrelated edges.
 */
import type { ApproachLane, Stretch } from './approach.ts';

export interface LoopSite {
  readonly id: string;
  readonly intersection: string;
  readonly place: 'stopLine' | 'advance';
  /** Id of the lane that contains the loop. `positionM` is measured from the start of this lane. */
  readonly lane: string;
  readonly positionM: number;
  /** Length of the detection zone, starting at `positionM`. Undefined for a point detector. */
  readonly lengthM?: number;
  readonly distanceM: number;
  /** The approach lanes that vehicles reach from this loop. `groups` lists their signal groups. */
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
const STOP_LINE_M = 2;
/**
 * Length of the zone that replaces the loop on bicycle lanes. Bicycles are short and stop at
 * varying positions.
 */
const BICYCLE_ZONE_M = 10;
/**
 * Travel time from the advance loop to the stop line. A vehicle that passes the loop at the start
 * of amber can still stop: the indecision zone begins 5.5 s upstream (Signal Timing Manual, 2nd
 * ed., ch. 4).
 */
const ADVANCE_S = 5;
/**
 * An advance loop is placed downstream of a merge if the merge is more than this travel time from
 * the stop line.
 */
const JOINED_S = 2;
/**
 * Length of the insertion zone at the start of a lane. Departing vehicles appear there and may
 * change lanes at once, so they could miss a loop in this zone or trigger two.
 */
const TRIP_START_M = 14;
/**
 * Minimum gap between a lane area detector and the lane end; SUMO 1.15 fails with a smaller gap.
 * Queued vehicles stop further upstream.
 */
const AREA_END_M = 0.5;
/** Minimum distance of a detector from the start of its lane. */
const START_M = 0.1;

/**
 * Places a stop-line loop and an advance loop for each approach lane. The advance loops of one edge
 * are aligned. Lanes that branch from the same upstream lane share its advance loop.
 */
export const loopSites = (lanes: readonly ApproachLane[]): LoopSite[] => {
  const sites = new Map<string, LoopSite>();
  const add = (approach: ApproachLane, place: LoopSite['place'], distanceM: number) => {
    const { intersection, id: lane, groups, stretches } = approach;
    const within = stretches.find(({ lane, endM }) => distanceM <= endM + lane.lengthM - START_M);
    const stretch = within ?? stretches.at(-1);
    if (!stretch) return;
    const { kind, lengthM: laneM } = stretch.lane;
    const isZone = place === 'stopLine' && kind === 'bicycle';
    const aheadM = isZone ? BICYCLE_ZONE_M : Math.max(0, distanceM - stretch.endM);
    const positionM = rounded(Math.max(START_M, laneM - aheadM));
    const id = `greenwave~${place}~${intersection}~${stretch.lane.id}`;
    const known = sites.get(id);
    if (known) {
      join(known, lane, groups);
      return;
    }
    sites.set(id, {
      id,
      intersection,
      place,
      lane: stretch.lane.id,
      positionM,
      ...(isZone && { lengthM: rounded(laneM - positionM - START_M) }),
      distanceM: isZone ? distanceM : rounded(stretch.endM + laneM - positionM),
      lanes: [lane],
      groups: [...groups],
    });
  };
  for (const approach of lanes) {
    const beside = lanes.filter(
      ({ intersection, street }) =>
        intersection === approach.intersection && street === approach.street,
    );
    add(approach, 'stopLine', STOP_LINE_M);
    add(approach, 'advance', Math.min(...beside.map(advanceM)));
  }
  return [...sites.values()];
};

/**
 * Returns the largest setback at which all vehicles of a lane still pass its advance loop:
 * downstream of the insertion zone, and of any merge that is far enough from the stop line.
 */
const advanceM = ({ speedMps, stretches }: ApproachLane): number => {
  const startOf = ({ endM, lane }: Stretch) => endM + lane.lengthM;
  const joined = stretches.find((one) => one.isJoined && startOf(one) > JOINED_S * speedMps);
  const last = joined ?? stretches.at(-1);
  if (!last) return 0;
  const isLong = last.lane.lengthM > 2 * TRIP_START_M;
  return Math.min(ADVANCE_S * speedMps, startOf(last) - (isLong ? TRIP_START_M : START_M));
};

/**
 * Places a lane area detector on each approach segment. Approach lanes that share a segment share
 * its detector.
 */
export const areaSites = (lanes: readonly ApproachLane[]): AreaSite[] => {
  const sites = new Map<string, AreaSite>();
  for (const { intersection, id: lane, groups, stretches, reachM } of lanes) {
    for (const { lane: part, endM } of stretches) {
      const id = `greenwave~lane~${intersection}~${part.id}`;
      const known = sites.get(id);
      const lengthM = rounded(Math.min(part.lengthM, reachM - endM));
      if (known) join(known, lane, groups);
      else if (lengthM > AREA_END_M) {
        const reach = { lengthM, nearM: rounded(endM), farM: rounded(endM + lengthM) };
        const serves = { lanes: [lane], groups: [...groups] };
        sites.set(id, { id, intersection, lane: part.id, ...reach, ...serves });
      }
    }
  }
  return [...sites.values()];
};

const join = (
  site: Pick<AreaSite, 'lanes' | 'groups'>,
  lane: string,
  groups: readonly string[],
) => {
  site.lanes.push(lane);
  site.groups.push(...groups.filter((group) => !site.groups.includes(group)));
};

/**
 * Detector output attributes. The period is longer than any run, so the detectors write no output.
 */
const OUTPUT = 'period="1000000" file="NUL"';

/** Formats the additional file that defines these detectors. */
export const detectorsFile = (loops: readonly LoopSite[], areas: readonly AreaSite[]): string => {
  const lines = [
    ...loops.map(
      ({ id, lane, positionM, lengthM }) =>
        `<inductionLoop id="${xml(id)}" lane="${xml(lane)}" pos="${positionM}" ${lengthM ? `length="${lengthM}" ` : ''}friendlyPos="true" ${OUTPUT}/>`,
    ),
    ...areas.map(
      ({ id, lane, lengthM }) =>
        `<laneAreaDetector id="${xml(id)}" lane="${xml(lane)}" endPos="-${AREA_END_M}" length="${rounded(lengthM - AREA_END_M)}" friendlyPos="true" ${OUTPUT}/>`,
    ),
  ];
  return `<additional>\n${lines.map((line) => `  ${line}\n`).join('')}</additional>\n`;
};

const xml = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');

const rounded = (metres: number): number => Math.round(metres * 100) / 100;

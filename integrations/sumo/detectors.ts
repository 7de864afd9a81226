/**
 * Places the detectors of a scenario and writes the additional file that creates them. Every
 * scenario gets the same kinds of detectors, whatever it has itself, because results can only be
 * compared when all controls see the same. Detectors in SUMO do not influence traffic.
 *
 * Rejected: subscribing to all vehicles around a junction, which measures as the crow flies and
 * includes other streets.
 */
import type { ApproachLane, Stretch } from './approach.ts';

export interface LoopSite {
  readonly id: string;
  readonly intersection: string;
  readonly place: 'stopLine' | 'advance';
  /** The lane in which it lies, and its position from that lane’s start. */
  readonly lane: string;
  readonly positionM: number;
  /** How far it reaches from there; nothing if it only notices who is at its position. */
  readonly lengthM?: number;
  readonly distanceM: number;
  /** The lanes at the stop line that its vehicles come to, and their groups. */
  readonly lanes: string[];
  readonly groups: string[];
}

/**
 * A stretch of one lane that is watched as a whole. SUMO 1.15 fails with a detector across several
 * lanes.
 */
export interface AreaSite {
  readonly id: string;
  readonly intersection: string;
  readonly lane: string;
  /** Where it ends before the stop line, and how long it is. */
  readonly lengthM: number;
  readonly nearM: number;
  readonly farM: number;
  readonly lanes: string[];
  readonly groups: string[];
}

/** The loop lies under the first waiting vehicle. */
const STOP_LINE_M = 2;
/** Bicycles are short, and stand where they like: their lanes have a zone, and not a loop. */
const BICYCLE_ZONE_M = 10;
/**
 * Travel time from the advance loop to the stop line: a vehicle that passes the loop when amber
 * begins can still stop (the indecision zone begins 5.5 s ahead; Signal Timing Manual, 2nd ed., ch.
 * 4).
 */
const ADVANCE_S = 5;
/** A loop lies downstream of a place where vehicles join if that leaves this travel time. */
const JOINED_S = 2;
/**
 * Vehicles that begin their trip on a lane appear within its first metres, and may change lanes at
 * once: they would pass no loop there, or two.
 */
const TRIP_START_M = 14;
/**
 * SUMO 1.15 fails with a detector nearer to the end of a lane; waiting vehicles stand farther back.
 */
const AREA_END_M = 0.5;
/** No detector lies nearer to a lane’s start. */
const START_M = 0.1;

/**
 * One loop at each stop line and one upstream of it, side by side for the lanes of a street. Lanes
 * that begin in one lane share its upstream loop.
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
 * How far upstream the advance loop of a lane may lie, so that all its vehicles pass it: not before
 * a place where others join, if that is far enough away, nor where trips begin.
 */
const advanceM = ({ speedMps, stretches }: ApproachLane): number => {
  const startOf = ({ endM, lane }: Stretch) => endM + lane.lengthM;
  const joined = stretches.find((one) => one.isJoined && startOf(one) > JOINED_S * speedMps);
  const last = joined ?? stretches.at(-1);
  if (!last) return 0;
  const isLong = last.lane.lengthM > 2 * TRIP_START_M;
  return Math.min(ADVANCE_S * speedMps, startOf(last) - (isLong ? TRIP_START_M : START_M));
};

/** The stretches of each way upstream. A stretch that leads to several lanes is listed once. */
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

/** Longer than any run, so that these detectors write nothing. */
const OUTPUT = 'period="1000000" file="NUL"';

/** The text of the additional file with these detectors. */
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

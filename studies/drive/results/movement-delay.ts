/**
 * Computes the delay, the queue and the unserved traffic of each movement of a Synchro file. Movements
 * share lanes, so SUMO's measurements by edge cannot tell them apart. Instead, a loop behind each
 * junction records when a vehicle has passed it, and the vehicle's route says when it was due there.
 *
 * The queue is that of the input-output method: the vehicles that are due but have not passed,
 * wherever they stand. SUMO's route output would give the same times, but a scenario may need that
 * output itself, and it omits the vehicles that could not enter.
 */

import type { StreetRecord } from '../../../formats/sumo/io/street-record.ts';
import { parseSumoTime } from '../../../formats/sumo/io/time.ts';
import { createXmlReader } from '../../../formats/sumo/io/xml.ts';
import { createInternalLengthLookup } from '../../../formats/sumo/network/internal-lanes.ts';
import type { SumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { sumOf } from '../../../protocol/arithmetic.ts';
import { escapeXml } from '../../../runtime/xml-text.ts';
import type { MovementDelay } from '../summary/output-figures.ts';

type Movement = StreetRecord['movements'][number];

/** The times at which each vehicle entered the edges behind junctions, by vehicle and edge. */
export type Passages = ReadonlyMap<string, ReadonlyMap<string, number>>;

export interface DueVehicle {
  readonly id: string;
  /** The time at which it was due to enter the network. */
  readonly departS: number;
  readonly hasArrived: boolean;
  readonly edges: readonly string[];
}

const LOOP_PREFIX = 'greenwave~passage~';
const QUEUE_PERIOD_S = 5;
/** Synchro's length of a queued car, 25 feet. */
const QUEUED_VEHICLE_M = 7.62;

/** Formats the additional file that makes SUMO write the passages to `output`, beside it. */
export const formatPassageRequest = (
  { movements }: StreetRecord,
  { edges }: SumoNetwork,
  output: string,
): string => {
  const loops = [...new Set(movements.map(({ to }) => to))]
    .flatMap((edge) => edges.get(edge)?.lanes ?? [])
    .map(({ id }) => escapeXml(id))
    .map(
      (lane) =>
        `  <instantInductionLoop id="${LOOP_PREFIX}${lane}" lane="${lane}" pos="0.1" friendlyPos="true" file="${escapeXml(output)}"/>\n`,
    );
  return `<additional>\n${loops.join('')}</additional>\n`;
};

/** Parses the output that `formatPassageRequest` requested. */
export const readPassages = async (chunks: AsyncIterable<string>): Promise<Passages> => {
  const passages = new Map<string, Map<string, number>>();
  const reader = createXmlReader({
    open: (_, { id = '', state, vehID = '', time = '' }) => {
      if (state !== 'enter') return;
      const edge = id.slice(LOOP_PREFIX.length).replace(/_\d+$/, '');
      const own = passages.get(vehID) ?? new Map<string, number>();
      if (!own.has(edge)) passages.set(vehID, own.set(edge, parseSumoTime(time)));
    },
  });
  for await (const chunk of chunks) reader.write(chunk);
  reader.end();
  return passages;
};

/** Returns the time from the start of one edge to the start of the next, keyed by both. */
const indexTravelTimes = (network: SumoNetwork): Map<string, number> => {
  const internalLengthM = createInternalLengthLookup(network);
  const speedOf = (lane: string | undefined) =>
    network.edges.get(lane?.replace(/_\d+$/, '') ?? '')?.lanes[0]?.speedMps;
  return new Map(
    network.connections.flatMap((connection) => {
      const { from, fromLane, to, via } = connection;
      const lane = network.edges.get(from)?.lanes[fromLane];
      if (!lane) return [];
      const junctionS = internalLengthM(connection) / (speedOf(via) ?? lane.speedMps);
      return [[`${from} ${to}`, lane.lengthM / lane.speedMps + junctionS] as const];
    }),
  );
};

/** From when until when a vehicle was overdue. */
interface Wait {
  readonly fromS: number;
  readonly toS: number;
}

interface Tally {
  readonly waits: (Wait & { readonly isMeasured: boolean })[];
  unserved: number;
}

interface MeasuredRun {
  readonly vehicles: readonly DueVehicle[];
  readonly passages: Passages;
  readonly measuredFromS: number;
  readonly endS: number;
}

/** Omits the movements without traffic. */
export const computeMovementDelays = (
  { movements }: StreetRecord,
  network: SumoNetwork,
  run: MeasuredRun,
): MovementDelay[] => {
  const { vehicles, passages, measuredFromS, endS } = run;
  const travelTimesS = indexTravelTimes(network);
  const keyOf = ({ from, to }: Movement) => `${from} ${to}`;
  const tallies = new Map(
    movements.map((one): [string, Tally] => [keyOf(one), { waits: [], unserved: 0 }]),
  );
  for (const { id, departS, hasArrived, edges } of vehicles) {
    // `dueS` counts from the last junction that the vehicle has passed, and `freeS` from its start.
    let [dueS, freeS] = [departS, departS];
    for (const [k, to] of edges.slice(1).entries()) {
      const key = `${edges[k]} ${to}`;
      const travelS = travelTimesS.get(key) ?? 0;
      [dueS, freeS] = [dueS + travelS, freeS + travelS];
      const tally = tallies.get(key);
      if (!tally) continue;
      const passedS = passages.get(id)?.get(to);
      // A vehicle that has arrived without passing the loop was teleported.
      if (passedS === undefined && hasArrived) continue;
      if (passedS === undefined && freeS <= endS) tally.unserved += 1;
      if (dueS <= endS)
        tally.waits.push({
          fromS: dueS,
          toS: passedS ?? endS,
          isMeasured: departS >= measuredFromS,
        });
      dueS = passedS ?? Number.POSITIVE_INFINITY;
    }
  }
  return movements.flatMap((movement) => {
    const tally = tallies.get(keyOf(movement));
    return tally && tally.waits.length + tally.unserved > 0 ? summarise(movement, tally, run) : [];
  });
};

/**
 * Returns the number of overdue vehicles at every `QUEUE_PERIOD_S` of the measured period. It sweeps
 * once over the sorted starts and ends of the waits.
 */
export const sampleQueues = (
  waits: readonly Wait[],
  { measuredFromS, endS }: Pick<MeasuredRun, 'measuredFromS' | 'endS'>,
): number[] => {
  // A vehicle that is faster than the speed limit passes before it is due, and is never overdue.
  const changes = waits
    .filter(({ fromS, toS }) => fromS < toS)
    .flatMap(({ fromS, toS }) => [
      { atS: fromS, step: 1 },
      { atS: toS, step: -1 },
    ])
    .sort((a, b) => b.atS - a.atS);
  let queue = 0;
  return Array.from({ length: (endS - measuredFromS) / QUEUE_PERIOD_S }, (_, k) => {
    const atS = measuredFromS + k * QUEUE_PERIOD_S;
    for (let next = changes.at(-1); next && next.atS <= atS; next = changes.at(-1)) {
      queue += next.step;
      changes.pop();
    }
    return queue;
  });
};

const summarise = (
  { node, movement, from, lanes, countedVph }: Movement,
  { waits, unserved }: Tally,
  run: MeasuredRun,
): MovementDelay => {
  const delaysS = waits.flatMap(({ fromS, toS, isMeasured }) => (isMeasured ? toS - fromS : []));
  const queues = sampleQueues(waits, run).sort((a, b) => b - a);
  return {
    node,
    movement,
    edge: from,
    countedVph,
    vehicles: delaysS.length,
    unserved,
    meanDelayS: Math.max(0, sumOf(delaysS) / (delaysS.length || 1)),
    p95QueueM: ((queues[Math.floor(queues.length * 0.05)] ?? 0) * QUEUED_VEHICLE_M) / lanes,
  };
};

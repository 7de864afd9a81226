/**
 * Computes delay and queues by intersection and approach from SUMO's edge-based measurements
 * (`edgeData`). SUMO accumulates them itself, so they cost little and do not depend on who controls
 * the signals. It excludes planned stops from both time loss and waiting time.
 */

import { sumOf } from '../../../protocol/arithmetic.ts';
import { SumoError } from '../io/error.ts';
import { createXmlReader } from '../io/xml.ts';
import type { ApproachZone } from '../network/approach-zones.ts';
import { escapeXml } from '../programs/program-file.ts';
import type { ApproachDelay, IntersectionDelay } from '../summary/output-figures.ts';
import type { EntryWait } from './entry-waits.ts';

const QUEUE_PERIOD_S = 5;

/** Formats the additional file that makes SUMO write the measurements to `output`. */
export const formatEdgeDataRequest = (
  zones: readonly ApproachZone[],
  { output, beginS }: { output: string; beginS: number },
): string => {
  const common = `file="${escapeXml(output)}" begin="${beginS}" excludeEmpty="true" withInternal="true"`;
  const streets = zones.flatMap(({ upstream }) => upstream).filter((id) => !id.startsWith(':'));
  return `<additional>
  <edgeData id="greenwave-delay" ${common} writeAttributes="timeLoss departed arrived entered left"/>
  <edgeData id="greenwave-queue" ${common} writeAttributes="waitingTime" period="${QUEUE_PERIOD_S}" edges="${escapeXml(streets.join(' '))}"/>
</additional>
`;
};

interface Tally {
  readonly zone: ApproachZone;
  lossS: number;
  vehicles: number;
  /** Vehicle-seconds of waiting in each period. */
  readonly waitingS: Map<number, number>;
}

/** Parses the output that `formatEdgeDataRequest` requested. */
export const readIntersectionDelays = async (
  zones: readonly ApproachZone[],
  chunks: AsyncIterable<string> | Iterable<string>,
  entryWaits: ReadonlyMap<string, EntryWait>,
): Promise<IntersectionDelay[]> => {
  const tallies = zones.map((zone): Tally => {
    const waits = [...zone.upstream, ...zone.feeders].flatMap((edge) => entryWaits.get(edge) ?? []);
    const lossS = sumOf(waits.map(({ delayS }) => delayS));
    return {
      zone,
      lossS,
      vehicles: sumOf(waits.map(({ vehicles }) => vehicles)),
      waitingS: new Map(),
    };
  });
  const places = new Map(
    tallies.flatMap(
      (tally) =>
        [
          ...tally.zone.upstream.map((edge) => [edge, { tally, isUpstream: true }] as const),
          ...tally.zone.inside.map((edge) => [edge, { tally, isUpstream: false }] as const),
        ] as (readonly [string, { tally: Tally; isUpstream: boolean }])[],
    ),
  );
  let [periods, isQueue] = [0, false];
  const reader = createXmlReader({
    open: (name, attributes) => {
      const { id = '' } = attributes;
      if (name === 'interval') {
        isQueue = id === 'greenwave-queue';
        if (isQueue) periods += 1;
      }
      const place = name === 'edge' ? places.get(id) : undefined;
      if (!place) return;
      const { tally, isUpstream } = place;
      const read = (key: string) => Number(attributes[key] ?? 0);
      if (isQueue) {
        tally.waitingS.set(periods, (tally.waitingS.get(periods) ?? 0) + read('waitingTime'));
        return;
      }
      tally.lossS += read('timeLoss');
      const remaining = read('entered') + read('departed') - read('left') - read('arrived');
      if (isUpstream) tally.vehicles += Math.max(0, remaining);
      if (id === tally.zone.edge) tally.vehicles += read('left');
    },
    fail: (message) => {
      throw new SumoError(message);
    },
  });
  for await (const chunk of chunks) reader.write(chunk);
  reader.end();
  return [...new Set(zones.map(({ light }) => light))].map((id) => {
    const own = tallies.filter(({ zone }) => zone.light === id);
    const vehicles = sumOf(own.map((tally) => (tally.zone.isInner ? 0 : tally.vehicles)));
    return {
      id,
      vehicles,
      meanDelayS: divide(sumOf(own.map(({ lossS }) => lossS)), vehicles),
      approaches: own.map((tally) => summariseApproach(tally, periods)),
    };
  });
};

const summariseApproach = (
  { zone, lossS, vehicles, waitingS }: Tally,
  periods: number,
): ApproachDelay => {
  const queues = [...waitingS.values()].map((s) => s / QUEUE_PERIOD_S).sort((a, b) => b - a);
  return {
    name: zone.name,
    ...(zone.street !== undefined && { street: zone.street }),
    edge: zone.edge,
    vehicles,
    meanDelayS: divide(lossS, vehicles),
    meanQueueVehicles: divide(sumOf(queues), periods),
    p95QueueVehicles: queues[Math.floor(periods * 0.05)] ?? 0,
    maxQueueVehicles: queues[0] ?? 0,
  };
};

const divide = (total: number, count: number): number => (count > 0 ? total / count : 0);

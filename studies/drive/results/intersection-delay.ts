/**
 * Computes delay and queues by intersection and approach from SUMO's edge-based measurements
 * (`edgeData`). SUMO accumulates them itself, so they cost little and do not depend on who controls
 * the signals. It excludes planned stops from both time loss and waiting time.
 *
 * An edge's time loss is that of all its vehicles. A mean delay therefore counts them all, including
 * those that end their trip or turn off before the stop line.
 */

import { createXmlReader } from '../../../formats/sumo/io/xml.ts';
import type { ApproachZone } from '../../../formats/sumo/network/approach-zones.ts';
import { sumOf } from '../../../protocol/arithmetic.ts';
import { escapeXml } from '../../../runtime/xml-text.ts';
import type { ApproachDelay, IntersectionDelay } from '../summary/output-figures.ts';
import type { EntryWait } from './entry-waits.ts';

const QUEUE_PERIOD_S = 5;

/** Formats the additional file that makes SUMO write the measurements to `output`, beside it. */
export const formatEdgeDataRequest = (
  zones: readonly ApproachZone[],
  { output, warmUpFromS, beginS }: { output: string; warmUpFromS: number; beginS: number },
): string => {
  const common = `file="${escapeXml(output)}" excludeEmpty="true" withInternal="true"`;
  const streets = zones.flatMap(({ upstream }) => upstream).filter((id) => !id.startsWith(':'));
  const warmUp = `<edgeData id="greenwave-warm-up" ${common} begin="${warmUpFromS}" end="${beginS}" writeAttributes="departed arrived entered left"/>`;
  return `<additional>
  ${warmUpFromS < beginS ? warmUp : ''}
  <edgeData id="greenwave-delay" ${common} begin="${beginS}" writeAttributes="timeLoss departed arrived entered left"/>
  <edgeData id="greenwave-queue" ${common} begin="${beginS}" writeAttributes="waitingTime" period="${QUEUE_PERIOD_S}" edges="${escapeXml(streets.join(' '))}"/>
</additional>
`;
};

/** The totals of one edge. `initial` counts the vehicles that the warm-up left on it. */
const NO_TRAFFIC = { lossS: 0, initial: 0, departed: 0, entered: 0, arrived: 0, left: 0 };
type EdgeTotals = typeof NO_TRAFFIC;

interface Measurements {
  readonly edges: Map<string, EdgeTotals>;
  /** Vehicle-seconds of waiting on each approach, by period. */
  readonly waitingS: Map<ApproachZone, Map<number, number>>;
  readonly periods: number;
}

interface Tally {
  readonly zone: ApproachZone;
  readonly lossS: number;
  readonly vehicles: number;
  /** The vehicles that no other approach of the traffic light has counted. */
  readonly newVehicles: number;
}

/** Parses the output that `formatEdgeDataRequest` requested. */
export const readIntersectionDelays = async (
  zones: readonly ApproachZone[],
  chunks: AsyncIterable<string> | Iterable<string>,
  entryWaits: ReadonlyMap<string, EntryWait>,
): Promise<IntersectionDelay[]> => {
  const measurements = await readMeasurements(zones, chunks);
  const tallies = zones.map((zone) => tallyApproach(zone, measurements, entryWaits));
  return [...new Set(zones.map(({ light }) => light))].map((id) => {
    const own = tallies.filter(({ zone }) => zone.light === id);
    const vehicles = sumOf(own.map(({ newVehicles }) => newVehicles));
    return {
      id,
      vehicles,
      meanDelayS: divide(sumOf(own.map(({ lossS }) => lossS)), vehicles),
      approaches: own.map((tally) => summariseApproach(tally, measurements)),
    };
  });
};

const readMeasurements = async (
  zones: readonly ApproachZone[],
  chunks: AsyncIterable<string> | Iterable<string>,
): Promise<Measurements> => {
  const edges = new Map<string, EdgeTotals>();
  const waitingS = new Map(zones.map((zone) => [zone, new Map<number, number>()]));
  const queues = new Map(
    zones.flatMap((zone) => zone.upstream.map((edge) => [edge, waitingS.get(zone)] as const)),
  );
  let [periods, interval] = [0, ''];
  const reader = createXmlReader({
    open: (name, attributes) => {
      const { id = '' } = attributes;
      if (name === 'interval') {
        interval = id;
        if (interval === 'greenwave-queue') periods += 1;
      }
      if (name !== 'edge') return;
      const read = (key: string) => Number(attributes[key] ?? 0);
      if (interval === 'greenwave-queue') {
        const queue = queues.get(id);
        queue?.set(periods, (queue.get(periods) ?? 0) + read('waitingTime'));
        return;
      }
      const totals = edges.getOrInsert(id, { ...NO_TRAFFIC });
      if (interval === 'greenwave-warm-up') {
        totals.initial = Math.max(
          0,
          read('departed') + read('entered') - read('arrived') - read('left'),
        );
        return;
      }
      totals.lossS += read('timeLoss');
      for (const key of ['departed', 'entered', 'arrived', 'left'] as const)
        totals[key] += read(key);
    },
  });
  for await (const chunk of chunks) reader.write(chunk);
  reader.end();
  return { edges, waitingS, periods };
};

/** Counts each vehicle once, on the last edge of the approach that it used. */
const tallyApproach = (
  zone: ApproachZone,
  { edges }: Measurements,
  entryWaits: ReadonlyMap<string, EntryWait>,
): Tally => {
  const { upstream, feeders, inside, onward } = zone;
  const total = (ids: readonly string[], key: keyof EdgeTotals) =>
    sumOf(ids.map((id) => edges.get(id)?.[key] ?? 0));
  const countLastUses = (id: string) => {
    const { initial, departed, entered, arrived, left } = edges.get(id) ?? NO_TRAFFIC;
    const remaining = Math.max(0, initial + departed + entered - arrived - left);
    const next = onward.get(id);
    return arrived + remaining + (next ? Math.max(0, left - total(next, 'entered')) : 0);
  };
  const waits = [...upstream, ...feeders].flatMap((edge) => entryWaits.get(edge) ?? []);
  // On a feeder, only the wait to enter is summed, so only vehicles that departed there count.
  const onFeeders = Math.min(sumOf(feeders.map(countLastUses)), total(feeders, 'departed'));
  const outside = sumOf(waits.map((wait) => wait.vehicles)) + onFeeders + total(inside, 'initial');
  const vehicles = outside + sumOf(upstream.map(countLastUses));
  return {
    zone,
    lossS: sumOf(waits.map(({ delayS }) => delayS)) + total([...upstream, ...inside], 'lossS'),
    vehicles,
    newVehicles: zone.isInner
      ? outside + total(upstream, 'initial') + total(upstream, 'departed')
      : vehicles,
  };
};

const summariseApproach = (
  { zone, lossS, vehicles }: Tally,
  { waitingS, periods }: Measurements,
): ApproachDelay => {
  const queues = [...(waitingS.get(zone)?.values() ?? [])]
    .map((s) => s / QUEUE_PERIOD_S)
    .sort((a, b) => b - a);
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

/**
 * Defines every metric of `greenwave metrics`: its name, its help text and how it is collected.
 * Names follow the Prometheus conventions of base units and `_total` for counters. Names and labels
 * must not change, because alert rules, the dashboard and users' queries depend on them.
 */

import type { LampsStatus } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { countExpectedNodes } from '../../protocol/district/queries.ts';
import type { NodeStatus, ProcessMetrics } from '../../protocol/host-status.ts';
import { countToleratedFailures, withBrokenLinks } from '../../protocol/quorum-status.ts';
import type { HostReading } from './host-reader.ts';

type Labels = Readonly<Record<string, string>>;
export type Sample = readonly [labels: Labels, value: number];

export interface Metric {
  /** A counter is monotonic, and resets to 0 when its process restarts. */
  readonly kind: 'gauge' | 'counter';
  readonly help: string;
  readonly labels: readonly string[];
  readonly collect: (host: HostReading) => readonly Sample[];
}

const NODE_LABELS = ['district', 'node', 'intersection'];
const CABINET_LABELS = ['district', 'intersection'];

type NodeMetricReader = (status: NodeStatus) => readonly Sample[] | number | undefined;

const toSamples = (found: ReturnType<NodeMetricReader>): readonly Sample[] =>
  typeof found === 'number' ? [[{}, found]] : (found ?? []);

/** Defines a metric that is exported for each responding node. */
const nodeMetric = (
  kind: Metric['kind'],
  help: string,
  read: NodeMetricReader,
  extraLabels: readonly string[] = [],
): Metric => ({
  kind,
  help,
  labels: [...NODE_LABELS, ...extraLabels],
  collect: ({ district, nodes }) =>
    nodes.flatMap(({ id, intersection, status }) =>
      toSamples(status && read(status)).map(([labels, value]): Sample => {
        const common = { district: district.name, node: id, intersection };
        return [{ ...common, ...labels }, value];
      }),
    ),
});

/** Defines a gauge that is exported for each intersection whose lamp driver reports its status. */
const lampMetric = (
  help: string,
  read: (status: LampsStatus['intersections'][number]) => number,
): Metric => ({
  kind: 'gauge',
  help,
  labels: CABINET_LABELS,
  collect: ({ district, drivers }) =>
    drivers.flatMap(({ id, status }) =>
      (status?.intersections ?? [])
        .filter(({ intersection }) => intersection === id)
        .map((one): Sample => [{ district: district.name, intersection: id }, read(one)]),
    ),
});

/**
 * Defines a metric that is exported for each process. A lamp driver that serves several
 * intersections is one process, and is labelled with its first intersection.
 */
const processMetric = (
  kind: Metric['kind'],
  help: string,
  read: (process: ProcessMetrics) => number,
): Metric => ({
  kind,
  help,
  labels: [...NODE_LABELS, 'process'],
  collect: ({ district: { name: district }, nodes, drivers }) => {
    const seen = new Set<number>();
    const driverSamples = drivers.flatMap(({ id: intersection, status }): Sample[] => {
      if (!status || seen.has(status.process.pid)) return [];
      seen.add(status.process.pid);
      const labels = { district, node: '', intersection, process: 'lamps' };
      return [[labels, read(status.process)]];
    });
    const nodeSamples = nodes.flatMap(({ id: node, intersection, status }): Sample[] =>
      status ? [[{ district, node, intersection, process: 'node' }, read(status.process)]] : [],
    );
    return [...nodeSamples, ...driverSamples];
  },
});

const samplesByLabel = (label: string, values: Readonly<Record<string, number>>): Sample[] =>
  Object.entries(values).map(([name, value]) => [{ [label]: name }, value]);

const orderLabels = ({ order, of = '' }: { order: string; of?: string }): Labels => ({ order, of });

export const metricTable: Readonly<Record<string, Metric>> = {
  greenwave_node_up: {
    kind: 'gauge',
    help: '1 if the node responds. Exported for nodes that are listed on the command line or have responded before.',
    labels: NODE_LABELS,
    collect: ({ district, nodes }) =>
      nodes.map(({ id: node, intersection, isUp }) => [
        { district: district.name, node, intersection },
        Number(isUp),
      ]),
  },
  greenwave_lamp_driver_up: {
    kind: 'gauge',
    help: '1 if the lamp driver of the intersection responds.',
    labels: CABINET_LABELS,
    collect: ({ district, drivers }) =>
      drivers.map(({ id, isUp }) => [{ district: district.name, intersection: id }, Number(isUp)]),
  },
  greenwave_lamps_flashing: lampMetric(
    '1 if the lamps are flashing after a fault or because no node controls them. Excludes flashing caused by an operator override.',
    ({ mode, ordered }) =>
      Number(mode === 'latched' || (mode === 'flashing' && ordered === undefined)),
  ),
  greenwave_lamps_latched: lampMetric(
    '1 if the lamps are latched after a fault, until an operator clears the latch.',
    ({ mode }) => Number(mode === 'latched'),
  ),
  greenwave_alarm: nodeMetric(
    'gauge',
    '1 for each active alarm of the node. `about` is the affected intersection, sensor or peer.',
    ({ alarms }) =>
      alarms.map(({ alarm, about = '', by }) => [
        { alarm, about, acknowledged: String(by !== undefined) },
        1,
      ]),
    ['alarm', 'about', 'acknowledged'],
  ),
  greenwave_alarm_ended: nodeMetric(
    'gauge',
    '1 for each alarm that has ended in the last two minutes, so that no alarm falls between two scrapes.',
    ({ endedAlarms = [] }) =>
      // An alarm may have ended several times.
      [...new Map(endedAlarms.map((one) => [`${one.alarm} ${one.about}`, one])).values()].map(
        ({ alarm, about = '' }) => [{ alarm, about }, 1],
      ),
    ['alarm', 'about'],
  ),
  greenwave_order: nodeMetric(
    'gauge',
    '1 for each active operator override at the intersection, such as `flash` or `sensor`.',
    ({ orders = [] }) => orders.map((order) => [orderLabels(order), 1]),
    ['order', 'of'],
  ),
  greenwave_order_end_timestamp_seconds: nodeMetric(
    'gauge',
    'Expiry time of the operator override, in Unix time. Absent if the override does not expire.',
    ({ orders = [] }) =>
      orders.flatMap((order): Sample[] =>
        order.untilMs === undefined ? [] : [[orderLabels(order), order.untilMs / 1000]],
      ),
    ['order', 'of'],
  ),
  greenwave_mode_info: nodeMetric(
    'gauge',
    '1 for the control mode that selected the most recent green stage.',
    ({ mode }) => (mode === undefined ? undefined : [[{ mode }, 1]]),
    ['mode'],
  ),
  greenwave_leader_info: nodeMetric(
    'gauge',
    "1 for the node's current leader. Absent while the node has no leader.",
    ({ leader }) => (leader === undefined ? undefined : [[{ leader }, 1]]),
    ['leader'],
  ),
  greenwave_nodes_in_view: nodeMetric(
    'gauge',
    'Number of cluster members that the node currently knows, including itself.',
    ({ inView }) => inView,
  ),
  greenwave_voters: nodeMetric(
    'gauge',
    'Number of voters, running or not.',
    ({ quorum }) => quorum?.voters.length,
  ),
  greenwave_voter_up: nodeMetric(
    'gauge',
    '1 for each voter that the node can reach, 0 for each other voter.',
    // A node that has lost its disk is listed twice until its earlier vote is removed.
    ({ quorum: { voters = [] } = {} }) =>
      [...new Set(voters.map(({ node }) => node))].map((voter) => [
        { voter },
        Number(voters.some(({ node, isLive }) => isLive && node === voter)),
      ]),
    ['voter'],
  ),
  greenwave_failures_tolerated: nodeMetric(
    'gauge',
    'Number of further voters that may fail at once. Negative without a majority. A node counts only its own broken links, so take the lowest value of a district.',
    ({ node, quorum, alarms }) =>
      quorum &&
      countToleratedFailures(
        withBrokenLinks(
          quorum.voters,
          alarms.map((alarm) => ({ ...alarm, node })),
        ),
      ),
  ),
  greenwave_nodes_expected: {
    kind: 'gauge',
    help: 'Number of nodes expected by the district file.',
    labels: ['district'],
    collect: ({ district }) => [[{ district: district.name }, countExpectedNodes(district)]],
  },
  greenwave_term: nodeMetric('gauge', "The node's current Raft term.", ({ term }) => term),
  greenwave_commit_index: nodeMetric(
    'gauge',
    'Index of the last log entry that the node knows to be committed.',
    ({ commit }) => commit,
  ),
  greenwave_elections_total: nodeMetric(
    'counter',
    'Number of leader elections that the node has observed.',
    ({ elections }) => elections,
  ),
  greenwave_peer_phi: nodeMetric(
    'gauge',
    'Suspicion level of the phi accrual failure detector for a peer. The peer is suspected at 8 or above.',
    ({ phi }) => samplesByLabel('peer', phi),
    ['peer'],
  ),
  greenwave_clock_bound_seconds: nodeMetric(
    'gauge',
    "Error bound of the node's estimate of cluster time. Absent while the node is not synchronised.",
    ({ clockBoundMs }) => clockBoundMs && clockBoundMs / 1000,
  ),
  greenwave_greens_total: nodeMetric(
    'counter',
    'Number of stages that turned green, by control mode.',
    ({ greens }) => samplesByLabel('mode', greens),
    ['mode'],
  ),
  greenwave_green_ends_total: nodeMetric(
    'counter',
    'Number of greens that ended, by reason: no more traffic (`gapOut`), maximum green reached (`maxOut`), ' +
      'or ended by the plan, a call or competing demand (`forceOff`).',
    ({ greenEnds }) => samplesByLabel('reason', greenEnds),
    ['reason'],
  ),
  greenwave_sensors: nodeMetric(
    'gauge',
    'Number of sensors at the intersection.',
    ({ sensors }) => sensors,
  ),
  greenwave_sensors_failed: nodeMetric(
    'gauge',
    'Number of sensors that are unresponsive, are stuck occupied, or report implausible values.',
    ({ failedSensors }) => failedSensors,
  ),
  greenwave_messages_rejected_total: nodeMetric(
    'counter',
    'Number of rejected messages, by reason. docs/reference/alarms.md lists the reasons.',
    ({ rejected }) => samplesByLabel('reason', rejected),
    ['reason'],
  ),
  greenwave_sent_bytes_total: nodeMetric(
    'counter',
    'Total size of the messages that the node has sent.',
    ({ sentBytes }) => sentBytes,
  ),
  greenwave_received_bytes_total: nodeMetric(
    'counter',
    'Total size of the messages that the node has received and accepted.',
    ({ receivedBytes }) => receivedBytes,
  ),
  greenwave_event_loop_lateness_seconds: processMetric(
    'gauge',
    'Maximum event loop lag in the last one to two minutes, measured with a periodic timer.',
    ({ lateMs }) => lateMs / 1000,
  ),
  greenwave_process_cpu_seconds_total: processMetric(
    'counter',
    'CPU time used by the process.',
    ({ cpuS }) => cpuS,
  ),
  greenwave_process_resident_memory_bytes: processMetric(
    'gauge',
    'Resident memory of the process.',
    ({ memoryBytes }) => memoryBytes,
  ),
};

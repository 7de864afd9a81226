/**
 * Every metric of `greenwave metrics`: its name, its meaning and how it is read from a host. The
 * names follow Prometheus: base units, `_total` for what only grows. Alert rules, the dashboard and
 * people's own queries rely on names and labels, so they stay.
 */
import type { LampsStatus } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { NodeStatus, ProcessFigures } from '../../protocol/host-status.ts';
import type { HostReading } from './host-reader.ts';

type Labels = Readonly<Record<string, string>>;
export type Sample = readonly [labels: Labels, value: number];

export interface Metric {
  /** A counter only grows, and begins at 0 with its process. */
  readonly kind: 'gauge' | 'counter';
  readonly help: string;
  readonly labels: readonly string[];
  readonly of: (host: HostReading) => readonly Sample[];
}

const NODE = ['district', 'node', 'intersection'];
const CABINET = ['district', 'intersection'];

type OfNode = (status: NodeStatus) => readonly Sample[] | number | undefined;

const samplesOf = (found: ReturnType<OfNode>): readonly Sample[] =>
  typeof found === 'number' ? [[{}, found]] : (found ?? []);

/** A metric of each node that answers. */
const ofNode = (
  kind: Metric['kind'],
  help: string,
  read: OfNode,
  more: readonly string[] = [],
): Metric => ({
  kind,
  help,
  labels: [...NODE, ...more],
  of: ({ district, nodes }) =>
    nodes.flatMap(({ id, intersection, status }) =>
      samplesOf(status && read(status)).map(([labels, value]): Sample => {
        const common = { district: district.name, node: id, intersection };
        return [{ ...common, ...labels }, value];
      }),
    ),
});

/** A metric of each intersection whose lamp driver tells its status. */
const ofLamps = (
  help: string,
  read: (status: LampsStatus['intersections'][number]) => number,
): Metric => ({
  kind: 'gauge',
  help,
  labels: CABINET,
  of: ({ district, drivers }) =>
    drivers.flatMap(({ id, status }) =>
      (status?.intersections ?? [])
        .filter(({ intersection }) => intersection === id)
        .map((one): Sample => [{ district: district.name, intersection: id }, read(one)]),
    ),
});

/**
 * A metric of each process. A driver of several intersections is one process: it has the label of the
 * first.
 */
const ofProcess = (
  kind: Metric['kind'],
  help: string,
  read: (process: ProcessFigures) => number,
): Metric => ({
  kind,
  help,
  labels: [...NODE, 'process'],
  of: ({ district: { name: district }, nodes, drivers }) => {
    const seen = new Set<number>();
    const ofDrivers = drivers.flatMap(({ id: intersection, status }): Sample[] => {
      if (!status || seen.has(status.process.pid)) return [];
      seen.add(status.process.pid);
      const labels = { district, node: '', intersection, process: 'lamps' };
      return [[labels, read(status.process)]];
    });
    const ofNodes = nodes.flatMap(({ id: node, intersection, status }): Sample[] =>
      status ? [[{ district, node, intersection, process: 'node' }, read(status.process)]] : [],
    );
    return [...ofNodes, ...ofDrivers];
  },
});

const eachOf = (label: string, values: Readonly<Record<string, number>>): Sample[] =>
  Object.entries(values).map(([name, value]) => [{ [label]: name }, value]);

const orderLabels = ({ order, of = '' }: { order: string; of?: string }): Labels => ({ order, of });

export const metricTable: Readonly<Record<string, Metric>> = {
  greenwave_node_up: {
    kind: 'gauge',
    help: '1 if the node answers. It is expected if it was named, or has answered before.',
    labels: NODE,
    of: ({ district, nodes }) =>
      nodes.map(({ id: node, intersection, isUp }) => [
        { district: district.name, node, intersection },
        Number(isUp),
      ]),
  },
  greenwave_lamp_driver_up: {
    kind: 'gauge',
    help: '1 if the lamp driver of the intersection answers.',
    labels: CABINET,
    of: ({ district, drivers }) =>
      drivers.map(({ id, isUp }) => [{ district: district.name, intersection: id }, Number(isUp)]),
  },
  greenwave_lamps_flashing: ofLamps(
    '1 if the lamps flash, because no node commands them or after a fault, and not by order.',
    ({ mode, ordered }) =>
      Number(mode === 'latched' || (mode === 'flashing' && ordered === undefined)),
  ),
  greenwave_lamps_latched: ofLamps(
    '1 if the lamps flash red after a fault, until an operator has looked.',
    ({ mode }) => Number(mode === 'latched'),
  ),
  greenwave_alarm: ofNode(
    'gauge',
    '1 for each standing alarm of the node. `about` is an intersection, a sensor or another node.',
    ({ alarms }) =>
      alarms.map(({ alarm, about = '', by }) => [
        { alarm, about, acknowledged: String(by !== undefined) },
        1,
      ]),
    ['alarm', 'about', 'acknowledged'],
  ),
  greenwave_order: ofNode(
    'gauge',
    '1 for each order that stands at the intersection, such as `flash` or `sensor`.',
    ({ orders = [] }) => orders.map((order) => [orderLabels(order), 1]),
    ['order', 'of'],
  ),
  greenwave_order_end_timestamp_seconds: ofNode(
    'gauge',
    'When the order ends, in Unix time. Absent if another order has to end it.',
    ({ orders = [] }) =>
      orders.flatMap((order): Sample[] =>
        order.untilMs === undefined ? [] : [[orderLabels(order), order.untilMs / 1000]],
      ),
    ['order', 'of'],
  ),
  greenwave_mode_info: ofNode(
    'gauge',
    '1 for the control mode of the last stage that turned green.',
    ({ mode }) => (mode === undefined ? undefined : [[{ mode }, 1]]),
    ['mode'],
  ),
  greenwave_leader_info: ofNode(
    'gauge',
    '1 for the leader that the node follows. Absent while it follows none.',
    ({ leader }) => (leader === undefined ? undefined : [[{ leader }, 1]]),
    ['leader'],
  ),
  greenwave_nodes_in_view: ofNode(
    'gauge',
    'Nodes in the view of the node, with itself.',
    ({ inView }) => inView,
  ),
  greenwave_nodes_expected: {
    kind: 'gauge',
    help: 'Nodes that the district file expects.',
    labels: ['district'],
    of: ({ district }) => {
      const named = new Set(district.intersections.flatMap(nodesOf)).size;
      return [[{ district: district.name }, district.expect ?? named]];
    },
  },
  greenwave_term: ofNode('gauge', 'Term of the cluster, as the node knows it.', ({ term }) => term),
  greenwave_commit_index: ofNode(
    'gauge',
    'Index of the last entry that the node knows to be committed.',
    ({ commit }) => commit,
  ),
  greenwave_elections_total: ofNode(
    'counter',
    'Leaders whose election the node has seen.',
    ({ elections }) => elections,
  ),
  greenwave_peer_phi: ofNode(
    'gauge',
    'How much the silence of a peer speaks for its failure. From 8 on it is suspected.',
    ({ phi }) => eachOf('peer', phi),
    ['peer'],
  ),
  greenwave_clock_bound_seconds: ofNode(
    'gauge',
    'How exactly the node knows the time of the cluster. Absent while it knows nothing of it.',
    ({ clockBoundMs }) => clockBoundMs && clockBoundMs / 1000,
  ),
  greenwave_greens_total: ofNode(
    'counter',
    'Stages that turned green, by control mode.',
    ({ greens }) => eachOf('mode', greens),
    ['mode'],
  ),
  greenwave_green_ends_total: ofNode(
    'counter',
    'Greens that ended: nobody came any more (`gapOut`), the maximum was reached (`maxOut`), or the plan, a call or others went first (`forceOff`).',
    ({ greenEnds }) => eachOf('reason', greenEnds),
    ['reason'],
  ),
  greenwave_sensors: ofNode('gauge', 'Sensors of the intersection.', ({ sensors }) => sensors),
  greenwave_sensors_failed: ofNode(
    'gauge',
    'Sensors that are silent, always occupied, or report the impossible.',
    ({ failedSensors }) => failedSensors,
  ),
  greenwave_messages_rejected_total: ofNode(
    'counter',
    'Rejected messages, by the kinds of docs/alarms.md.',
    ({ rejected }) => eachOf('reason', rejected),
    ['reason'],
  ),
  greenwave_sent_bytes_total: ofNode(
    'counter',
    'Bytes of all messages that the node sent.',
    ({ sentBytes }) => sentBytes,
  ),
  greenwave_received_bytes_total: ofNode(
    'counter',
    'Bytes of all messages that the node received and accepted.',
    ({ receivedBytes }) => receivedBytes,
  ),
  greenwave_event_loop_lateness_seconds: ofProcess(
    'gauge',
    'The greatest lateness of a regular timer in the last minute or two.',
    ({ lateMs }) => lateMs / 1000,
  ),
  greenwave_process_cpu_seconds_total: ofProcess(
    'counter',
    'Processor time of the process.',
    ({ cpuS }) => cpuS,
  ),
  greenwave_process_resident_memory_bytes: ofProcess(
    'gauge',
    'Memory of the process.',
    ({ memoryBytes }) => memoryBytes,
  ),
};

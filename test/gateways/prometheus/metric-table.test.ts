/** Tests the metric names, labels and values that a host exposes in the Prometheus text format. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { exposition } from '../../../gateways/prometheus/exposition.ts';
import type { HostReading } from '../../../gateways/prometheus/host-reader.ts';
import { metricTable } from '../../../gateways/prometheus/metric-table.ts';
import { alarmTable } from '../../../protocol/district/alarm-table.ts';
import type { NodeStatus, ProcessMetrics } from '../../../protocol/host-status.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { ROOT } from '../../source-text.ts';
import { promtool, runPromtool } from './prometheus-tools.ts';

const process: ProcessMetrics = { pid: 7, cpuS: 1.5, memoryBytes: 5e7, lateMs: 12 };

const status: NodeStatus = {
  type: 'node.status',
  node: 'n1',
  process,
  mode: 'adaptive',
  leader: 'n2',
  term: 3,
  commit: 20,
  inView: 2,
  quorum: {
    voters: ['n1', 'n2', 'n3'].map((node) => ({ node, isLive: node !== 'n3' })),
    stopped: [],
    outdated: [],
  },
  phi: { n2: 0.4 },
  clockBoundMs: 8,
  sensors: 4,
  failedSensors: 1,
  elections: 2,
  greens: { adaptive: 9, fixed: 1 },
  greenEnds: { gapOut: 7, forceOff: 2 },
  rejected: { forged: 5 },
  sentBytes: 1000,
  receivedBytes: 2000,
  alarms: [
    { alarm: 'sensorFailed', about: 'loop "1"', sinceMs: 5, by: 'ann' },
    { alarm: 'leaderless', sinceMs: 6 },
  ],
  endedAlarms: [1, 3].map((sinceMs) => ({ alarm: 'storeFailed', sinceMs, untilMs: sinceMs + 1 })),
  orders: [{ order: 'flash' }, { order: 'sensor', of: 'e1', untilMs: 1_800_000_000_000 }],
};

const lamps = (intersection: string, mode: 'latched' | 'steady') => ({
  id: intersection,
  intersection,
  isUp: true,
  status: {
    type: 'lamps.status' as const,
    process: { ...process, pid: 8 },
    intersections: [{ intersection, mode }],
  },
});

const host: HostReading = {
  district: readDistrict(shippedDistrict),
  nodes: [
    { id: 'n1', intersection: 'a1', isUp: true, status },
    { id: 'n2', intersection: 'a2', isUp: false },
  ],
  drivers: [lamps('a1', 'latched'), lamps('a2', 'steady')],
};

const output = await exposition(host);
const at = 'district="arterial",node="n1",intersection="a1"';

test.each([
  `greenwave_node_up{${at}} 1`,
  'greenwave_node_up{district="arterial",node="n2",intersection="a2"} 0',
  'greenwave_lamps_latched{district="arterial",intersection="a1"} 1',
  'greenwave_lamps_flashing{district="arterial",intersection="a2"} 0',
  `greenwave_alarm{${at},alarm="sensorFailed",about="loop \\"1\\"",acknowledged="true"} 1`,
  `greenwave_alarm{${at},alarm="leaderless",about="",acknowledged="false"} 1`,
  `greenwave_alarm_ended{${at},alarm="storeFailed",about=""} 1`,
  `greenwave_order{${at},order="flash",of=""} 1`,
  `greenwave_order{${at},order="sensor",of="e1"} 1`,
  `greenwave_order_end_timestamp_seconds{${at},order="sensor",of="e1"} 1800000000`,
  `greenwave_leader_info{${at},leader="n2"} 1`,
  'greenwave_voters{district="arterial",node="n1",intersection="a1"} 3',
  'greenwave_voter_up{district="arterial",node="n1",intersection="a1",voter="n3"} 0',
  'greenwave_failures_tolerated{district="arterial",node="n1",intersection="a1"} 0',
  'greenwave_nodes_expected{district="arterial"} 6',
  `greenwave_peer_phi{${at},peer="n2"} 0.4`,
  `greenwave_clock_bound_seconds{${at}} 0.008`,
  `greenwave_greens_total{${at},mode="adaptive"} 9`,
  `greenwave_green_ends_total{${at},reason="gapOut"} 7`,
  `greenwave_messages_rejected_total{${at},reason="forged"} 5`,
  `greenwave_event_loop_lateness_seconds{${at},process="node"} 0.012`,
  'greenwave_process_cpu_seconds_total{district="arterial",node="",intersection="a1",process="lamps"} 1.5',
])('the output contains %s', (line) => {
  expect(output.split('\n')).toContain(line);
});

test('a lamp driver that serves several intersections is reported as one process', () => {
  expect(output.match(/_cpu_seconds_total\{.*process="lamps"/g)).toHaveLength(1);
});

test.skipIf(!promtool)('promtool reports no problems with the metrics', () => {
  expect(runPromtool(['check', 'metrics'], output)).toBe('');
});

test('docs/operate/monitoring.md has a row for each metric', () => {
  const page = readFileSync(join(ROOT, 'docs/operate/monitoring.md'), 'utf8');
  const common = ['district', 'node', 'intersection'];
  const rows = Object.entries(metricTable).map(([name, { labels, help }]) => {
    const further = labels.filter((label) => !common.includes(label)).map((one) => `\`${one}\``);
    return `| \`${name}\` | ${further.join(', ')} | ${help} |`.replace('|  |', '| |');
  });
  expect(rows.filter((row) => !page.includes(row))).toEqual([]);
});

test('docs/reference/alarms.md has a row for each alarm type', () => {
  const page = readFileSync(join(ROOT, 'docs/reference/alarms.md'), 'utf8');
  expect(Object.keys(alarmTable).filter((name) => !page.includes(`| \`${name}\` |`))).toEqual([]);
});

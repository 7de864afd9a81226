/**
 * Tests how `npm run bench` parses statistics from Linux and from the third-party systems that it
 * benchmarks against, and how it reports systems that are not installed. None of those systems is
 * started.
 */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { FigureTable } from '../../tools/bench/figure-table.ts';
import { parseEtcdBytesSent } from '../../tools/bench/peers/etcd.ts';
import { formatInstallHint, isInstalled } from '../../tools/bench/peers/installed-peers.ts';
import { parseSerfBytesSent } from '../../tools/bench/peers/serf.ts';
import { parseCpuMs, parseResidentMB } from '../../tools/bench/processes/measured-process.ts';
import { removeFolder } from '../remove-folder.ts';

describe('process statistics', () => {
  test('CPU time includes kernel time and is parsed correctly for any process name', () => {
    const stat =
      '71 (a) b (c) S 1 71 71 0 -1 4194560 3187 0 12 0 250 31 7 9 20 0 11 0 3050 1265 1992 184';
    expect(parseCpuMs(stat)).toBe(2810);
  });

  test('memory is the current resident set size, not the peak', () => {
    expect(parseResidentMB('VmHWM:\t   90000 kB\nVmRSS:\t   50000 kB\nRssAnon:\t 400 kB\n')).toBe(
      51.2,
    );
  });
});

test('the bytes that etcd sent are summed over all its peers', () => {
  const metrics = `# TYPE etcd_network_peer_sent_bytes_total counter
etcd_network_peer_received_bytes_total{From="a"} 7
etcd_network_peer_sent_bytes_total{To="a"} 1200
etcd_network_peer_sent_bytes_total{To="b"} 1.5e+06
`;
  expect(parseEtcdBytesSent(metrics)).toBe(1_501_200);
});

test('the bytes that Serf received, or sent before the measurement, are not counted', () => {
  const line = (time: string, name: string, sum: string) =>
    `[2026-12-24 ${time} +0000 UTC][C] 'serf-agent.memberlist.${name}': Count: 12 Min: 59.000 Sum: ${sum} LastUpdated: 2026-12-24 08:56:59.3 +0000 UTC m=+6.0`;
  const lines = [
    '    2026/12/24 08:56:53 [INFO] agent: joined: 1 nodes',
    line('08:56:50', 'udp.sent', '9000.000'),
    line('08:57:00', 'udp.sent', '1045.000'),
    line('08:57:00', 'udp.received', '1045.000'),
    line('08:57:10', 'udp.sent', '900.000'),
    line('08:57:10', 'tcp.sent', '212.000'),
  ];
  expect(parseSerfBytesSent(Date.parse('2026-12-24T08:57:00Z'), lines)).toBe(2157);
});

describe('the result table', () => {
  test('has a row with n, minimum, median, 95th percentile and maximum for each system', () => {
    const table = new FigureTable();
    const hundred = Array.from({ length: 100 }, (_, index) => 100 - index);
    const samples = new Map([
      ['current', hundred],
      ['etcd', [3, 2, 4]],
    ]);
    table.addEach({ label: 'commit', unit: 'ms' }, samples);
    const rows = table.text().split('\n').slice(3, 5);
    expect(
      rows.map((row) =>
        row
          .split('│')
          .slice(1, -1)
          .map((cell) => cell.trim()),
      ),
    ).toEqual([
      ['commit (current)', 'ms', '100', '1.0', '50.0', '95.0', '100', ''],
      ['commit (etcd)', 'ms', '3', '2.0', '3.0', '4.0', '4.0', ''],
    ]);
  });

  test('ends with installation instructions for missing systems', () => {
    const table = new FigureTable();
    table.note(formatInstallHint('Serf'));
    expect(table.text()).toContain(
      'Serf is not installed: apt-get install --no-install-recommends serf',
    );
  });
});

test('a system counts as installed if its executable is on PATH', () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-path-'));
  onTestFinished(() => removeFolder(folder));
  const [empty, full] = [join(folder, 'empty'), join(folder, 'full')];
  for (const one of [empty, full]) mkdirSync(one);
  writeFileSync(join(full, 'serf'), '', { mode: 0o755 });
  writeFileSync(join(empty, 'serf'), '', { mode: 0o644 });
  expect(isInstalled('Serf', empty)).toBe(false);
  expect(isInstalled('Serf', [empty, full].join(delimiter))).toBe(true);
  expect(isInstalled('etcd', full)).toBe(false);
});

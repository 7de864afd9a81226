/**
 * Measures the network traffic of a resting district with seed peers, and for comparison with
 * multicast, and that of etcd. Real nodes with keys run on different loopback addresses, and nftables
 * counts their IP packets. It must run in a network namespace of its own:
 *
 *     unshare -n node tools/bench/suite/seed-peer-traffic.ts [NODES] [SECONDS] [BEAT_MS]
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { findExecutable } from '../../../runtime/files/executables.ts';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { FigureTable } from '../figure-table.ts';
import { EtcdCluster } from '../peers/etcd.ts';
import { formatInstallHint } from '../peers/installed-peers.ts';
import { createBenchDistrict } from '../processes/bench-district.ts';
import { MeasuredProcess } from '../processes/measured-process.ts';
import { createTempFolder } from '../processes/scratch.ts';

const START_TIMEOUT_MS = 180_000;
/** Time for the voter set and the peer lists to settle after the last node has enrolled. */
const SETTLE_MS = 20_000;

const [count = 5, seconds = 30, beatMs] = process.argv.slice(2).map(Number);
const nodes = Array.from({ length: count }, (_, k) => ({
  id: `n${k + 1}`,
  ip: `127.0.1.${k + 1}`,
}));
const nft = (script: string) => execFileSync('nft', ['-f', '-'], { input: script });

const resetCounters = () => {
  const rules = nodes.flatMap(({ id, ip }) => [
    `ip saddr ${ip} counter comment "sent ${id}"`,
    `ip daddr ${ip} counter comment "received ${id}"`,
  ]);
  const chain = ['type filter hook output priority 0;', 'counter comment "total"', ...rules].join(
    '\n',
  );
  nft(`table ip bench\ndelete table ip bench\ntable ip bench {\nchain out {\n${chain}\n}\n}`);
};

const readCounters = (): Map<string, number> => {
  const text = execFileSync('nft', ['list', 'table', 'ip', 'bench'], { encoding: 'utf8' });
  const matches = [...text.matchAll(/bytes (\d+) comment "(.*)"/g)];
  return new Map(matches.map(([, bytes, name = '']) => [name, Number(bytes)]));
};

/** As on a data plan, each packet counts for its sender and for its receiver. */
const addMean = (table: FigureTable, system: string, counters: Map<string, number>) => {
  const rate = (2 * (counters.get('total') ?? 0)) / count / seconds / 1000;
  table.add({ label: `${count} nodes, ${system}, mean of both directions`, unit: 'kB/s' }, [rate]);
};

/** etcd has the same heartbeat interval, and no TLS. */
const measureEtcd = async (table: FigureTable) => {
  if (!findExecutable('etcd', process.env['PATH'] ?? ''))
    return table.note(formatInstallHint('etcd'));
  const intervalMs = beatMs ?? lan().beatMs;
  const flags = [`--heartbeat-interval=${intervalMs}`, `--election-timeout=${10 * intervalMs}`];
  const cluster = await EtcdCluster.start(count, false, flags);
  await sleep(SETTLE_MS);
  resetCounters();
  await sleep(seconds * 1000);
  addMean(table, 'etcd', readCounters());
  await cluster.close();
};

const measure = async (table: FigureTable, mode: 'multicast' | 'seed peers') => {
  const folder = createTempFolder(false);
  const file = join(folder, 'district.json');
  const timing = beatMs && { beatMs, leaderSilenceMs: 3 * beatMs };
  writeFileSync(
    file,
    JSON.stringify({ ...createBenchDistrict(count, 5007), ...(timing && { timing }) }),
  );
  const program = resolvePackagePath('dist/bin/greenwave.js');
  // The same keys as in the manual: one for each board.
  const runKeyCommand = (...args: string[]) =>
    execFileSync(process.execPath, [program, 'key', ...args], { cwd: folder });
  runKeyCommand('init', file);
  runKeyCommand('add', file, '--all-boards', '--offline', '--key-file', 'admin.key');
  const enrolled = new Set<string>();
  let leader = '';
  let electionCount = 0;
  const onLine = (text: string) => {
    const line = text.startsWith('{') ? (JSON.parse(text) as JournalLine) : undefined;
    if (line?.kind !== 'fact') return;
    if (line.event.type === 'enrolment.enrolled') enrolled.add(line.node);
    if (line.event.type !== 'election.elected') return;
    ({ leader } = line.event);
    electionCount += 1;
  };
  const start = (...args: string[]) => {
    const output = ['--json', '--quiet', '--event-log', folder, '--crashes', folder];
    return new MeasuredProcess(process.execPath, [program, ...args, ...output], onLine);
  };
  const peers = mode === 'multicast' ? [] : ['--peers', '127.0.1.1'];
  const processes = [
    start('lamps', file, '--driver', 'memory', '--latch', folder),
    ...nodes.map(({ id, ip }) =>
      start(
        'node',
        file,
        id,
        '--interface',
        ip,
        '--key-file',
        join(folder, `${id}.key`),
        '--lamps',
        'own',
        '--no-data',
        ...peers,
      ),
    ),
  ];
  const deadlineMs = performance.now() + START_TIMEOUT_MS;
  while (enrolled.size < count) {
    if (performance.now() > deadlineMs) throw new Error(`only ${enrolled.size} nodes enrolled`);
    await sleep(500);
  }
  await sleep(SETTLE_MS);
  electionCount = 0;
  resetCounters();
  const readLeaderCpuMs = () =>
    processes[1 + nodes.findIndex(({ id }) => id === leader)]?.cpuMs ?? 0;
  const cpuBeforeMs = readLeaderCpuMs();
  await sleep(seconds * 1000);
  const counters = readCounters();
  const cpuMsPerS = (readLeaderCpuMs() - cpuBeforeMs) / seconds;
  table.add({ label: `${count} nodes, ${mode}, CPU of leader`, unit: 'ms/s' }, [cpuMsPerS]);
  if (mode === 'seed peers') addMean(table, mode, counters);
  if (electionCount > 0) table.note(`${mode}: an election disturbed the measurement`);
  const followers = nodes.map(({ id }) => id).filter((id) => id !== leader);
  for (const [role, ids] of Object.entries({ leader: [leader], follower: followers })) {
    // A multicast datagram is not addressed to a node, so it cannot be counted as received.
    for (const direction of mode === 'multicast' ? ['sent'] : ['sent', 'received']) {
      const rates = ids.map((id) => (counters.get(`${direction} ${id}`) ?? 0) / seconds / 1000);
      table.add({ label: `${count} nodes, ${mode}, ${direction} by ${role}`, unit: 'kB/s' }, rates);
    }
  }
  await Promise.all(processes.map((child) => child.kill()));
};

if (Object.keys(networkInterfaces()).length > 0) {
  throw new Error('this benchmark changes the firewall, so run it with unshare -n');
}
execFileSync('ip', ['link', 'set', 'lo', 'up']);
const table = new FigureTable();
await measure(table, 'seed peers');
await measureEtcd(table);
await measure(table, 'multicast');
console.log(table.text());

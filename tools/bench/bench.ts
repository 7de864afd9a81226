/**
 * `npm run bench`: measures what consensus costs on this machine, and in the same run what the
 * machine itself can do, and what etcd, Serf and hashicorp/raft need where they are installed.
 * Figures are n, median, p99 and max. Only ratios within a run can be compared between machines, so
 * all systems take turns.
 */
import { basename, join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { Command, InvalidArgumentError } from 'commander';
import { InspectorServer } from '../../integrations/inspector/server.ts';
import { admissionCosts } from './admission-cost.ts';
import { centreCost } from './city/centre-cost.ts';
import { borderDelays } from './city/joined-districts.ts';
import { Cluster } from './cluster.ts';
import { besidePeer, FigureTable, noSamples } from './figure-table.ts';
import { hardwareBaselines } from './hardware-baseline.ts';
import { measureLampLatency } from './lamp-latency.ts';
import { KINDS, samplesOf } from './lamp-samples.ts';
import { buildRevision, ROOT } from './other-revision.ts';
import { EtcdCluster, startEtcd } from './peers/etcd.ts';
import { HashicorpRaftCluster, startRaftNode } from './peers/hashicorp-raft.ts';
import { isInstalled, missingText, type PeerName } from './peers/installed-peers.ts';
import { SerfCluster } from './peers/serf.ts';
import { citySpeeds } from './processes/city-speed.ts';
import { startDistrict } from './processes/district-start.ts';
import type { MeasuredCluster, Rest, RestingCluster, Start } from './processes/measured-cluster.ts';
import { durationOf, startNode } from './processes/node-start.ts';
import { aloneSeconds, drivenSeconds } from './processes/scenario-run.ts';
import { spreadOf, twoDigits } from './statistics.ts';
import { stepCosts } from './step-cost.ts';

const PARTS = [
  'floors',
  'door',
  'steps',
  'memory',
  'disk',
  'kills',
  'rest',
  'start',
  'cities',
  'drive',
  'inspect',
  'lamps',
  'centre',
  'borders',
] as const;
type Part = (typeof PARTS)[number];

const count = (text: string): number => {
  const value = Number(text);
  if (Number.isInteger(value) && value > 0) return value;
  throw new InvalidArgumentError('It must be a whole number above zero.');
};

const partsOf = (text: string): Part[] =>
  text.split(',').map((name) => {
    const part = PARTS.find((known) => known === name);
    if (part) return part;
    throw new InvalidArgumentError(`Parts are ${PARTS.join(', ')}.`);
  });

const { kills, loads, calls, only, compare, peers, scenario } = new Command('bench')
  .description('Measures what agreement costs on this machine, beside what the machine can do.')
  .option('--kills <n>', 'how often the leader is killed', count, 30)
  .option('--loads <n>', 'how often throughput and starts are measured', count, 5)
  .option('--calls <n>', 'how often lamps are commanded in each way, at least', count, 20)
  .option('--only <parts>', `some of ${PARTS.join(', ')}`, partsOf, [...PARTS])
  .option('--compare <revision>', 'measure this revision, too, in turns (not lamps and failures)')
  .option('--scenario <file>', 'a SUMO scenario for the part drive, such as RESCO’s ingolstadt7')
  .option('--no-peers', 'leave out etcd, Serf and hashicorp/raft')
  .parse()
  .opts<{
    kills: number;
    loads: number;
    calls: number;
    only: Part[];
    compare?: string;
    peers: boolean;
    scenario?: string;
  }>();

const port = 40_000 + (process.pid % 9000);
const note = (text: string) => process.stderr.write(`${text}\n`);

if (compare !== undefined) note(`building ${compare} …`);
const other = compare === undefined ? undefined : buildRevision(compare);
process.on('exit', () => other?.remove());
// Whoever stops a benchmark must find no servers and folders of it.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => process.exit(1));
}

/** The revisions that are measured, and where each was built. This one needs no name. */
const revisions = [
  { name: '', dist: join(ROOT, 'dist') },
  ...(other && compare !== undefined ? [{ name: compare, dist: other.dist }] : []),
];

const missing = new Set<PeerName>();
/** Those of the peers that are installed. The table names the others. */
const installed = <Name extends PeerName>(...names: readonly Name[]): Name[] => {
  if (!peers) return [];
  for (const name of names) if (!isInstalled(name)) missing.add(name);
  return names.filter((name) => !missing.has(name));
};

const table = new FigureTable();
const remarks: string[] = [];
const figure = (what: string, unit: string, values: readonly number[], goal?: string) =>
  table.add([what, unit], values, goal);

/** The lower bound for a commit: the answer of one of two other nodes, and its write. */
const floorMs = { memory: Number.NaN, disk: Number.NaN };

const measureFloors = async () => {
  note('floors …');
  for (const { what, unit, values } of await hardwareBaselines(port + 60)) {
    figure(what, unit, values);
    const { median } = spreadOf(values);
    if (what.includes('multicast')) floorMs.memory = median;
    if (what.includes('write')) floorMs.disk = floorMs.memory + median;
  }
};

/** The cost of an accepted datagram, and of rejected ones. */
const door = async () => {
  note('the door …');
  const costs = admissionCosts();
  for (const { what, isRejected, hasKeys, values } of costs) {
    const heard = costs.find((one) => !one.isRejected && one.hasKeys === hasKeys);
    const goal = `${twoDigits(2 * spreadOf(heard?.values ?? []).median)} (2 × heard)`;
    const name = `a datagram ${hasKeys ? 'with' : 'without'} keys, ${what}`;
    figure(name, 'µs', values, isRejected ? goal : undefined);
  }
};

const steps = async () => {
  note('steps of the machines …');
  for (const { machine, ratios } of await stepCosts()) {
    figure(`a step of ${machine}: XState’s time, by that of the compiled machine`, '×', ratios);
  }
};

interface Contestant<Cluster> {
  readonly name: string;
  readonly cluster: Cluster;
}

/** Clusters of three: of these revisions, and of the peers that agree. */
const clustersOfThree = async (
  firstPort: number,
  isDurable: boolean,
  ours: typeof revisions,
): Promise<Contestant<MeasuredCluster>[]> => {
  const clusters: Contestant<MeasuredCluster>[] = [];
  for (const [k, { name, dist }] of ours.entries()) {
    const cluster = new Cluster(3, { port: firstPort + 10 * k, isDurable, dist });
    await cluster.agreed();
    clusters.push({ name, cluster });
  }
  for (const name of installed('etcd', 'hashicorp/raft')) {
    const peer = name === 'etcd' ? EtcdCluster : HashicorpRaftCluster;
    clusters.push({ name, cluster: await peer.start(3, isDurable) });
  }
  return clusters;
};

const closeAll = (all: readonly Contestant<{ close(): Promise<void> }>[]) =>
  Promise.all(all.map(({ cluster }) => cluster.close()));

const LOAD_COMMANDS = 4000;

const commits = async (isDurable: boolean) => {
  const where = isDurable ? 'on disk' : 'in memory';
  note(`commits ${where} …`);
  const all = await clustersOfThree(port + (isDurable ? 1 : 0), isDurable, revisions);
  const latencies = noSamples<number>(all);
  for (const { name, cluster } of all) {
    await cluster.load(500, 8);
    latencies.get(name)?.push(...(await cluster.load(1000, 1)).latenciesMs);
  }
  const loaded = noSamples<{ rate: number; cpuMicros: number }>(all);
  for (let run = 0; run < loads; run++) {
    for (const { name, cluster } of all) {
      const before = await cluster.cpuMicros();
      const { seconds } = await cluster.load(LOAD_COMMANDS, 64);
      const cpuMicros = ((await cluster.cpuMicros()) - before) / LOAD_COMMANDS;
      loaded.get(name)?.push({ rate: LOAD_COMMANDS / seconds, cpuMicros });
    }
  }
  await closeAll(all);
  const same = (ms: number) => ms;
  const rate = (sample: { rate: number }) => sample.rate;
  const cost = (sample: { cpuMicros: number }) => sample.cpuMicros;
  const floor = isDurable ? floorMs.disk : floorMs.memory;
  const least = Number.isNaN(floor) ? '1.5 × floor' : `${twoDigits(1.5 * floor)} (1.5 × floor)`;
  table.addEach(
    [`commit, 3 voters ${where}, one client`, 'ms'],
    latencies,
    same,
    besidePeer(latencies, same, 'etcd') ?? least,
  );
  table.addEach(
    [`commits a second, 64 in flight, ${where}`, '/s'],
    loaded,
    rate,
    besidePeer(loaded, rate, 'etcd') ?? (isDurable ? '8,000' : '30,000'),
  );
  table.addEach(
    [`processor time of a commit, three nodes, ${where}`, 'µs'],
    loaded,
    cost,
    besidePeer(loaded, cost, 'hashicorp/raft', 2),
  );
};

/** Peers need seconds to replace a leader, so they do it less often. */
const PEER_KILLS_MAX = 10;

const failovers = async () => {
  note(`${kills} kills of the leader …`);
  const all = await clustersOfThree(port + 2, true, revisions.slice(0, 1));
  const gaps = noSamples<number>(all);
  for (let kill = 0; kill < kills; kill++) {
    for (const { name, cluster } of all) {
      if (name !== '' && kill >= PEER_KILLS_MAX) continue;
      gaps.get(name)?.push(await cluster.replaceLeader());
    }
  }
  await closeAll(all);
  const what = ['leader’s process killed until the next commit', 'ms'] as const;
  table.addEach(what, gaps, (ms) => ms, 'p50 60, max 400');
};

/** Members of Serf compare all that they know every 30 s. */
const REST_S = 30;

/**
 * What a node sends, and the processor time that it takes, while nothing happens. All clusters rest
 * at the same time.
 */
const atRest = async (count: number, peerNames: readonly ('etcd' | 'Serf')[]) => {
  note(`at rest, ${count} nodes …`);
  const all: Contestant<RestingCluster>[] = [];
  for (const [k, { name, dist }] of revisions.entries()) {
    const options = { port: port + 3 + count + 100 * k, isDurable: false, dist };
    const cluster = new Cluster(count, options);
    await cluster.agreed();
    all.push({ name, cluster });
  }
  for (const name of installed(...peerNames)) {
    const cluster = name === 'etcd' ? EtcdCluster.start(count, false) : SerfCluster.start(count);
    all.push({ name, cluster: await cluster });
  }
  await wait(5000);
  const rests = noSamples<Rest>(all);
  await Promise.all(
    all.map(async ({ name, cluster }) => rests.get(name)?.push(...(await cluster.rest(REST_S)))),
  );
  await closeAll(all);
  const what = `by a backup at rest, ${count} nodes`;
  const cost = ({ cpuMsPerS }: Rest) => cpuMsPerS;
  table.addEach([`bytes sent ${what}`, 'B/s'], rests, ({ bytesPerS }) => bytesPerS, '500');
  const goal = besidePeer(rests, cost, 'Serf', 2);
  table.addEach([`processor time taken ${what}`, 'ms/s'], rests, cost, goal);
};

/** How often the program only says its version. */
const VERSIONS = 20;

/** One node alone until its first commit, and the program that only says its version. */
const starts = async () => {
  note('starts …');
  const peerStarts = { etcd: startEtcd, 'hashicorp/raft': startRaftNode };
  const all = [
    ...revisions.map(({ name, dist }) => ({ name, start: () => startNode(dist) })),
    ...installed('etcd', 'hashicorp/raft').map((name) => ({ name, start: peerStarts[name] })),
  ];
  const nodes = noSamples<Start>(all);
  for (let run = 0; run < loads; run++) {
    for (const { name, start } of all) nodes.get(name)?.push(await start());
  }
  const total = ({ ms }: Start) => ms;
  const beyond = ({ ms, waitedMs }: Start) => (waitedMs === undefined ? undefined : ms - waitedMs);
  const what = 'one node, start to first commit';
  table.addEach([what, 'ms'], nodes, total);
  table.addEach(
    [`${what}, without its wait for others`, 'ms'],
    nodes,
    beyond,
    besidePeer(nodes, total, 'etcd'),
  );
  table.addEach([`${what}, processor time`, 'ms'], nodes, ({ cpuMs }) => cpuMs);
  table.addEach(
    ['one node, memory at its first commit', 'MB'],
    nodes,
    (node) => node.residentMB,
    '70',
  );

  const versions = noSamples<number>([...revisions, { name: 'bare Node' }]);
  for (let run = 0; run < VERSIONS; run++) {
    for (const { name, dist } of revisions) {
      versions.get(name)?.push(durationOf(join(dist, 'bin/greenwave.js'), '--version'));
    }
    versions.get('bare Node')?.push(durationOf('--eval', '0'));
  }
  table.addEach(['greenwave --version', 'ms'], versions, (ms) => ms, '150');
};

const districtStarts = async () => {
  const durations = noSamples<number>(revisions);
  for (let run = 0; run < loads; run++) {
    for (const { name, dist } of revisions) durations.get(name)?.push(await startDistrict(dist));
  }
  table.addEach(['greenwave up, until lamps and a leader', 'ms'], durations, (ms) => ms, '3,000');
};

const DRIVES = 3;

const drive = async () => {
  if (scenario === undefined) {
    remarks.push('no SUMO scenario was driven: name one with --scenario');
    return;
  }
  note(`${scenario} …`);
  const durations = noSamples<number>([...revisions, { name: 'SUMO alone' }]);
  for (let run = 0; run < DRIVES; run++) {
    for (const { name, dist } of revisions)
      durations.get(name)?.push(drivenSeconds(dist, scenario));
    durations.get('SUMO alone')?.push(aloneSeconds(scenario));
  }
  table.addEach([`greenwave drive ${basename(scenario)}`, 's'], durations, (seconds) => seconds);
};

/** Simulated cities, on one core. */
const cities = async () => {
  note('cities …');
  for (const [kind, what, goal] of [
    ['rest', 'a city of 100 nodes at rest', '40'],
    ['faults', 'a city of 9 nodes under heavy faults', '250'],
  ] as const) {
    const speeds = noSamples<number>(revisions);
    for (const { name, dist } of revisions) {
      speeds.get(name)?.push(...(await citySpeeds(dist, kind)));
    }
    table.addEach([what, '× real time'], speeds, (speed) => speed, goal);
  }
};

/** What inspection adds to an event. Two clusters run side by side, and only one streams. */
const inspection = async () => {
  note('inspection …');
  const server = new InspectorServer({
    bytesMax: 64 * 2 ** 20,
    frame: new URL('http://127.0.0.1'),
    tell: () => {},
  });
  const inspect = `ws://127.0.0.1:${await server.listen(0)}`;
  const clusters = {
    off: new Cluster(5, { port: port + 40, isDurable: false }),
    on: new Cluster(5, { port: port + 41, isDurable: false, inspect }),
  };
  const pairs = Object.entries(clusters);
  await Promise.all(pairs.map(([, cluster]) => cluster.agreed()));
  for (const during of ['at rest', 'under load']) {
    const costs = new Map<string, number[]>(pairs.map(([name]) => [name, []]));
    for (let run = 0; run < loads; run += 1) {
      const before = pairs.map(([, cluster]) => cluster.costs());
      const starts = await Promise.all(before);
      if (during === 'at rest') await wait(REST_MS);
      else await Promise.all(pairs.map(([, cluster]) => cluster.load(300, 2)));
      for (const [k, [name, cluster]] of pairs.entries()) {
        for (const [id, { cpuMicros, events }] of await cluster.costs()) {
          const start = starts[k]?.get(id) ?? { cpuMicros: 0, events: 0 };
          costs.get(name)?.push((cpuMicros - start.cpuMicros) / (events - start.events));
        }
      }
    }
    const { median } = spreadOf(costs.get('off') ?? []);
    figure(`processor time an event ${during}`, 'µs', costs.get('off') ?? []);
    const goal = `${twoDigits(2 * median)} (2 × off)`;
    figure(`processor time an event ${during}, inspected`, 'µs', costs.get('on') ?? [], goal);
  }
  await Promise.all(pairs.map(([, cluster]) => cluster.close()));
  server.close();
};

const REST_MS = 5000;

/** From an operator's command to the lamps. */
const lamps = async () => {
  const samples = await measureLampLatency({ port: port + 80, count: calls, note });
  for (const kind of KINDS) {
    const { values, missed } = samplesOf(samples, kind);
    figure(
      kind,
      's',
      values.map((ms) => ms / 1000),
    );
    if (missed > 0) note(`${kind}: ${missed} of ${values.length + missed} did not come at all`);
  }
};

/** The centre of 3,000 intersections, by the number of districts that they are in. */
const centre = async () => {
  for (const districts of [10, 30, 100]) {
    note(`the centre of ${districts} districts …`);
    const size = { districts, intersections: 3000, samples: CENTRE_SAMPLES };
    const cost = await centreCost(join(ROOT, 'dist'), size);
    const what = `the centre, ${districts} districts`;
    figure(`${what}: processor time`, '% of a core', cost.cpuPercent, '100');
    figure(`${what}: processor time of its NATS server`, '% of a core', cost.serverCpuPercent);
    figure(`${what}: memory`, 'MB', cost.memoryMB);
    figure(`${what}: an event until it is shown`, 'ms', cost.delaysMs);
  }
};

/** Of ten seconds each. */
const CENTRE_SAMPLES = 6;

/** What it brings that a district hears of vehicles that come from another one. */
const borders = async () => {
  for (const perHour of [300, 800]) {
    const pairs: Awaited<ReturnType<typeof borderDelays>>[] = [];
    for (let seed = 1; seed <= BORDER_SEEDS; seed += 1) {
      const pair = await borderDelays({ seed, perHour });
      const [without, told] = [pair.untold, pair.told].map((one) => one.toFixed(2));
      note(
        `a border, ${perHour} vehicles an hour, seed ${seed}: ${without} s, with forecasts ${told}`,
      );
      pairs.push(pair);
    }
    const what = `mean delay at a border, ${perHour} vehicles an hour`;
    figure(
      `${what}, without forecasts`,
      's',
      pairs.map(({ untold }) => untold),
    );
    figure(
      `${what}, with forecasts`,
      's',
      pairs.map(({ told }) => told),
    );
  }
};

const BORDER_SEEDS = 6;

const parts: Record<Part, () => Promise<void>> = {
  floors: measureFloors,
  door,
  steps,
  memory: () => commits(false),
  disk: () => commits(true),
  kills: failovers,
  rest: async () => {
    await atRest(5, ['etcd', 'Serf']);
    await atRest(16, []);
  },
  start: async () => {
    await starts();
    await districtStarts();
  },
  cities,
  drive,
  inspect: inspection,
  lamps,
  centre,
  borders,
};
for (const part of PARTS) if (only.includes(part)) await parts[part]();

process.stdout.write(`${table.text([...remarks, ...[...missing].map(missingText)])}\n`);
process.exit(0);

/**
 * `greenwave status`: listens for a while and prints what the nodes on the network report. It does
 * not take part: it makes no promises, does not vote and is in no node's view.
 */
import Table from 'cli-table3';
import pc from 'picocolors';
import { realClock } from '../../actors/bus/clock.ts';
import { arrivalsOf, phiAfter } from '../../machines/membership/phi-accrual.ts';
import { alarmRows, isUrgent, type SharedAlarm } from '../../protocol/alarm-rows.ts';
import { PROTOCOL_VERSION } from '../../protocol/cluster/codec.ts';
import type { HeardAs, Message, Only } from '../../protocol/cluster/event.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import { contractDigest, lan } from '../../protocol/district/timing.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import type { GroupForecast } from '../../protocol/signal-forecast.ts';
import { readDistrict, shippedDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { onStopSignal } from '../../runtime/io/process-io.ts';
import { INSECURE, isInsecure, type KeyOptions, keyringOf } from '../../runtime/keys/keyring.ts';
import { multicastAdvice } from '../../runtime/multicast-advice.ts';
import { HeardNodes, type ReceivedStatus } from '../../runtime/operator/heard-nodes.ts';
import { StatusListener } from '../../runtime/operator/status-listener.ts';
import type { Address } from '../../transport/transport.ts';
import { udpTcp } from '../../transport/udp-tcp.ts';
import { placeOf, streetsOf } from '../../visualizer/model/district-view.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { type NatsOptions, natsOptions } from '../options/nats-options.ts';
import {
  districtArgument,
  insecureOption,
  interfaceOption,
  keyFileOption,
  seconds,
} from '../options/options.ts';
import { timeOfDay } from '../output/journal-text.ts';
import { ordersTable } from '../output/orders-table.ts';
import { afterMs, timesToGreen } from '../output/times-to-green.ts';

/**
 * Heartbeats come three times a second and announcements every five seconds, so this is long enough
 * to receive both.
 */
const LISTEN_S = 5.5;
/** How long before the end nodes are asked when their signals change. In milliseconds. */
const FORECAST_MS = 500;

interface NodeStatus {
  readonly node: string;
  readonly district: string | null;
  readonly group: string;
  readonly intersection: string | null;
  readonly address: string | null;
  readonly incarnation: number;
  readonly role: 'leader' | 'backup' | 'leaderless' | 'no group';
  readonly leader: string | null;
  readonly term: number;
  readonly commit: number;
  readonly phi: number;
  /** Digests of the contract in force at the node, and of the next one during a change. */
  readonly contract: string | null;
  readonly nextContract: string | null;
}

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly interface: string;
  readonly for: number;
  readonly json?: true;
}

export const statusCommand: DocumentedCommand = new DocumentedCommand('status')
  .addArgument(districtArgument())
  .addOption(interfaceOption())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .addOptions(natsOptions(false))
  .option('--for <seconds>', 'how long to listen, without --nats', seconds, LISTEN_S)
  .option('--json', 'print one JSON object')
  .document({
    notes: [
      'φ is how much the silence of a node speaks for its failure; from 8 on the others suspect it. The contract is the timing that all nodes of a district share. Below stand the times to green, what is wrong now, and what intersections do by order, if anything.',
    ],
    examples: [
      {
        does: 'Show the nodes on this machine',
        run: 'greenwave status',
        prints: `Group … of arterial: 6 nodes, leader n2, term 1, commit 12
contract …
┌──────┬──────────────┬────────┬──────┬────────┬─────┬────────────────┐
│ node │ intersection │ role   │ term │ commit │ φ   │ address        │
├──────┼──────────────┼────────┼──────┼────────┼─────┼────────────────┤
│ n1   │ a1           │ backup │ 1    │ 12     │ 0   │ 127.0.0.1:6001 │
…`,
      },
    ],
    exits: { 0: 'at least one node answered', 1: 'nobody answered' },
  })
  .action(async (file: string, options: Options) => {
    const district = readDistrict(file);
    // Without a file, districts of other names at the same address are shown too.
    const named = file === shippedDistrict ? undefined : district;
    const { known, warnings, rejections } = await heardFrom(district, options);
    const { beatMs } = named?.timing ?? lan();
    const nodes = statusOf(known.nodes, beatMs).filter(
      (node) => !named || node.district === null || node.district === named.name,
    );
    const told = [...known.alarms.values()].filter((one) => !named || one.district === named.name);
    const alarms = alarmRows(
      told.flatMap(({ from: node, alarms }) => alarms.map((alarm) => ({ ...alarm, node }))),
    );
    const orders = ordersOf(told);
    const forecasts = forecastsOf(known.forecasts.values(), named);
    // One node without a cluster waits for the others, and hears as little of them as this command.
    const isSilent =
      options.nats === undefined &&
      nodes.length <= 1 &&
      nodes.every(({ group }) => group === '') &&
      rejections.length === 0;
    const advice = isSilent ? [multicastAdvice(options.interface, district.discovery)] : [];
    const output = options.json
      ? JSON.stringify({
          ...summary(nodes),
          alarms,
          orders,
          forecasts,
          warnings: [...warnings, ...rejections, ...advice],
        })
      : [
          ...[...warnings, ...rejections].map((warning) => pc.yellow(warning)),
          ...text(nodes, { isRejected: rejections.length > 0, district }),
          ...forecastText(forecasts, district),
          ...alarmText(alarms),
          ...orderTable(orders, district),
          ...advice,
        ].join('\n');
    process.stdout.write(`${output}\n`);
    if (nodes.length === 0) process.exitCode = 1;
    // A stop signal must not wait for the rest of the listening time.
    process.exit();
  });

interface Received {
  readonly known: HeardNodes;
  readonly warnings: readonly string[];
  /** What was not taken, and why. */
  readonly rejections: readonly string[];
}

/** Asks the gateway with `--nats`, and otherwise listens on the network. */
const heardFrom = async (district: District, options: Options): Promise<Received> => {
  const { nats } = options;
  if (nats === undefined) return listen(district, options);
  const { nodesOver } = await import('../../integrations/nats/client/remote-access.ts');
  const known = new HeardNodes();
  for (const message of await nodesOver(district, { ...options, nats })) known.record(message);
  return { known, warnings: [], rejections: [] };
};

const listen = async (district: District, options: Options): Promise<Received> => {
  const { discovery } = district;
  const keyring = keyringOf(district.name, options.interface, options);
  const listener = new StatusListener(district.name, keyring);
  const transport = udpTcp({ discovery, interface: options.interface, keys: keyring });
  const port = await transport.open(listener).catch((error: Error) => {
    throw new OperatorError(error.message);
  });
  const question = announcementRequest(district, port.address);
  listener.ask(port, question);
  await new Promise<void>((resolve) => {
    const forMs = options.for * 1000;
    const askAgain = () => listener.ask(port, { ...question, asks: false, forecast: true });
    setTimeout(askAgain, Math.max(0, forMs - FORECAST_MS));
    setTimeout(resolve, forMs);
    onStopSignal(resolve);
  });
  await port.close();
  const warnings = isInsecure(options.interface, options) ? [INSECURE] : [];
  return { known: listener.known, warnings, rejections: listener.rejections() };
};

/** Asks all nodes to announce themselves now. An observer is in no node's view. */
const announcementRequest = (
  { name, timing, discovery }: District,
  address: Address,
): Only<Message, 'membership.announce'> => ({
  type: 'membership.announce',
  district: name,
  ...address,
  store: `status-${process.pid}`,
  phase: 'observer',
  asks: true,
  versions: [PROTOCOL_VERSION, PROTOCOL_VERSION],
  contract: contractDigest({ timing, discovery }),
  term: 0,
  alarms: true,
});

const statusOf = (witnessed: ReadonlyMap<string, ReceivedStatus>, beatMs: number): NodeStatus[] => {
  const now = performance.now();
  return [...witnessed]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([node, { announce, beat, lastAt, intervalsMs }]) => {
      const arrivals = arrivalsOf(intervalsMs, { expectedMs: beatMs, floorMs: beatMs / 8 });
      // In a large district only leaders send heartbeats to all nodes. The others are known by
      // their announcements.
      const word = beat ?? announce;
      const leader = word?.leader ?? null;
      const role = leader === node ? 'leader' : leader !== null ? 'backup' : 'leaderless';
      return {
        node,
        district: announce?.district ?? null,
        group: word?.group ?? '',
        intersection: announce?.intersection?.id ?? null,
        address: announce ? `${announce.host}:${announce.port}` : null,
        incarnation: word?.incarnation ?? 0,
        role: word && word.group !== '' ? role : 'no group',
        leader,
        term: word?.term ?? 0,
        commit: beat?.commit ?? 0,
        phi: beat ? Math.max(0, Math.round(phiAfter(now - lastAt, arrivals) * 10) / 10) : 0,
        contract: announce?.contract ?? null,
        nextContract: announce?.next ?? null,
      };
    });
};

/** The same for programs: the nodes, and a summary of each cluster. */
const summary = (nodes: readonly NodeStatus[]) => {
  const groups = [...new Set(nodes.map(({ group }) => group))].sort().map((group) => {
    const members = nodes.filter((node) => node.group === group);
    const term = Math.max(...members.map((node) => node.term));
    const leader = members.find((node) => node.role === 'leader' && node.term === term);
    return {
      group,
      district: members.find((node) => node.district !== null)?.district ?? null,
      view: members.map(({ node }) => node),
      leader: leader?.node ?? null,
      term,
      commit: Math.max(...members.map(({ commit }) => commit)),
      contract: nodesByContract(members, 'contract'),
      nextContract: nodesByContract(members, 'nextContract'),
    };
  });
  return { groups, nodes };
};

/**
 * The nodes by the contract that they report. There is more than one contract during a change, and
 * when a change has not reached every node.
 */
const nodesByContract = (members: readonly NodeStatus[], key: 'contract' | 'nextContract') => {
  const digests = [...new Set(members.flatMap((node) => node[key] ?? []))].sort();
  return Object.fromEntries(
    digests.map((digest) => [
      digest,
      members.flatMap((one) => (one[key] === digest ? one.node : [])),
    ]),
  );
};

const contractText = ({ contract, nextContract }: ReturnType<typeof summary>['groups'][number]) => {
  const inForce = Object.entries(contract);
  const result =
    inForce.length > 1
      ? inForce.map(([digest, nodes]) => `${digest} (${nodes.join(', ')})`)
      : inForce.map(([digest]) => digest);
  const coming = Object.entries(nextContract).map(
    ([digest, nodes]) => `; half-way to ${digest}, which ${nodes.length} nodes accept`,
  );
  return result.length > 0 ? `contract ${result.join(', ')}${coming.join('')}\n` : '';
};

interface NodeForecast {
  readonly node: string;
  readonly intersection: string;
  /** Times count from now. */
  readonly groups: readonly GroupForecast[];
}

const forecastsOf = (
  told: Iterable<HeardAs<'node.forecast'>>,
  named: District | undefined,
): NodeForecast[] => {
  const now = realClock.now();
  return [...told]
    .filter(({ district }) => !named || district === named.name)
    .map(({ from: node, intersection, groups, at }) => ({
      node,
      intersection,
      groups: afterMs(groups, now - at),
    }))
    .sort((a, b) => (a.node < b.node ? -1 : 1));
};

/** How long signals that wait have to wait, one row for each node. */
const forecastText = (forecasts: readonly NodeForecast[], district: District): string[] => {
  const streets = streetsOf(district);
  const rows = forecasts.flatMap(({ intersection, groups }) => {
    const text = timesToGreen(groups);
    return text === '' ? [] : [`${placeOf(streets, intersection)}: ${text}`];
  });
  return rows.length > 0 ? [`\nTime to green\n${rows.join('\n')}`] : [];
};

/** What is wrong now, one row for each thing; nothing while all is well. */
const alarmText = (alarms: readonly SharedAlarm[]): string[] => {
  if (alarms.length === 0) return [];
  const table = new Table({
    head: ['alarm', 'about', 'since', 'reported by', 'seen to by', 'reason'],
    style: { head: [], border: [] },
  });
  for (const { alarm, about = '', sinceMs, nodes, by = '', reason = '' } of alarms) {
    const name = isUrgent(alarm) ? pc.red(alarm) : alarm;
    table.push([name, about, timeOfDay(sinceMs), nodes.join(', '), by, reason]);
  }
  return [`\nStanding alarms\n${table}`];
};

/** What stands by order. Where several nodes serve an intersection, each of them says the same. */
const ordersOf = (told: readonly { readonly orders?: readonly Order[] }[]): Order[] => [
  ...new Map(
    told.flatMap(({ orders = [] }) => orders).map((order) => [canonicalJson(order), order]),
  ).values(),
];

const orderTable = (orders: readonly Order[], { timeZone }: District): string[] =>
  orders.length === 0 ? [] : [`\nBy order\n${ordersTable(orders, timeZone)}`];

/** Rejected messages come from somebody, so their warnings say more than that nobody was heard. */
const text = (
  nodes: readonly NodeStatus[],
  { isRejected, district: read }: { isRejected: boolean; district: District },
): string[] => {
  if (nodes.length === 0) {
    return isRejected ? [] : ['Nobody was heard. Is a district up, on this interface?'];
  }
  const { groups } = summary(nodes);
  const streets = streetsOf(read);
  const placeText = ({ intersection, district }: NodeStatus) =>
    intersection && district === read.name ? placeOf(streets, intersection) : (intersection ?? '?');
  const tables = groups
    .map((one) => {
      const { group, district, view, leader, term, commit } = one;
      const table = new Table({
        head: ['node', 'intersection', 'role', 'term', 'commit', 'φ', 'address'],
        style: { head: [], border: [] },
      });
      for (const node of nodes.filter((one) => one.group === group)) {
        table.push([
          node.node,
          placeText(node),
          node.role,
          node.term,
          node.commit,
          node.phi,
          node.address ?? '?',
        ]);
      }
      const title = group === '' ? 'Nodes without a group' : `Group ${group} of ${district ?? '?'}`;
      return `${title}: ${view.length} nodes, leader ${leader ?? 'none'}, term ${term}, commit ${commit}\n${contractText(one)}${table}`;
    })
    .join('\n\n');
  return [tables];
};

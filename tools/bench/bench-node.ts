/**
 * Entry point of a benchmark node: a real node without a lamp driver, in its own process. It
 * receives requests and reports measurements over IPC.
 *
 * `--compare` runs the baseline revision's own copy of this program, so the options and IPC
 * messages must stay compatible with earlier revisions.
 */

import { InspectorFeed } from '../../actors/district/observability/inspector-feed.ts';
import { volatileStore } from '../../actors/io/storage.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { createNode } from '../../runtime/district/create-node.ts';
import { InspectorStream } from '../../runtime/district/inspector-client.ts';
import { openLevelStore } from '../../runtime/district/store/district-store.ts';
import { newIncarnation, newStoreId } from '../../runtime/store/level-store.ts';
import { udpTcp } from '../../transport/sockets/udp-tcp.ts';
import { SampleKeys } from '../sample-keys.ts';

export interface BenchNodeOptions {
  readonly id: string;
  readonly district: unknown;
  /** Directory of the store. If omitted, the node uses an in-memory store. */
  readonly data?: string;
  /** URL of the inspector that the node streams to. */
  readonly inspect?: string;
  /** How the nodes authenticate. If omitted, they do not. */
  readonly keys?: 'shared' | 'holders';
}

/** IPC request from the benchmark to a node. */
export type BenchRequest =
  | {
      readonly kind: 'load';
      readonly plan: Plan;
      readonly count: number;
      readonly inFlight: number;
    }
  | { readonly kind: 'bytes' | 'cost' };

/** IPC message from a node to the benchmark. */
export type BenchReport =
  | {
      readonly kind: 'elected';
      readonly id: string;
      readonly leader: string;
      readonly term: number;
    }
  | {
      readonly kind: 'committed';
      readonly id: string;
      readonly term: number;
      readonly planned: number;
    }
  | { readonly kind: 'loaded'; readonly seconds: number; readonly latenciesMs: number[] }
  /** The number of bytes sent. The field keeps the name that baseline revisions use. */
  | { readonly kind: 'bytes'; readonly id: string; readonly said: number }
  /**
   * The CPU time used and the number of events dispatched on the event bus since the process
   * started.
   */
  | {
      readonly kind: 'cost';
      readonly id: string;
      readonly cpuMicros: number;
      readonly events: number;
    };

interface InspectorOptions {
  readonly url: string;
  readonly district: string;
  readonly node: string;
}

/** Creates an event stream to the Stately inspector, like `greenwave node --inspect`. */
const createInspectorFeed = ({ url, district, node }: InspectorOptions): InspectorFeed => {
  const onError = (message: string) => void process.stderr.write(`${message}\n`);
  const stream = new InspectorStream({ url, name: `${district}/${node}`, report: onError });
  const inspector = new InspectorFeed({ district, node, output: stream });
  stream.attach(inspector);
  return inspector;
};

const options = JSON.parse(process.argv[2] ?? '{}') as BenchNodeOptions;
const checked = checkDistrict(options.district);
if (!('district' in checked)) throw new Error(JSON.stringify(checked.problems));
const { district } = checked;
const sendReport = (report: BenchReport) => process.send?.(report);
let bytesSent = 0;
let events = 0;

const store =
  options.data === undefined
    ? volatileStore({ id: newStoreId(), incarnation: newIncarnation() })
    : await openLevelStore(options.data, (message) => process.stderr.write(`${message}\n`));

const { id, inspect } = options;
const inspector =
  inspect === undefined
    ? undefined
    : createInspectorFeed({ url: inspect, district: district.name, node: id });

const createKeyring = () => {
  const sample = new SampleKeys(district.name);
  return options.keys === 'shared' ? sample.sharedKeyring() : sample.keyring(id);
};
const keys = options.keys && createKeyring();

const node = createNode({
  id: options.id,
  district,
  store,
  transport: udpTcp({ discovery: district.discovery, keys }),
  seal: keys,
  lamps: () => ({ show: () => {}, leave: () => {}, close: () => {} }),
  failed: (reason) => {
    process.stderr.write(`${reason}\n`);
    process.exit(1);
  },
  ...(inspector && { inspect: inspector.inspect }),
});
if (inspector) node.watch(inspector.observe);

/** The time at which this node proposed each of its uncommitted commands, keyed by plan id. */
const pendingSinceMs = new Map<string, number>();
let onLoadCommit: (() => void) | undefined;
let loadCount = 0;
const latenciesMs: number[] = [];
/**
 * Identifies the last reported commit by its term and by the number of intersections in its plan.
 */
let lastReportKey = '';

/**
 * Reports a commit only if the term or the number of intersections in the committed plan has
 * changed. Reporting every commit would add overhead that the other benchmarked systems do not
 * have.
 */
const reportCommit = (term: number, planned: number) => {
  const reportKey = `${term} ${planned}`;
  if (reportKey !== lastReportKey) sendReport({ kind: 'committed', id, term, planned });
  lastReportKey = reportKey;
};

node.watch((event) => {
  events += 1;
  if (event.type === 'wire.said') bytesSent += event.bytes;
  if (event.type === 'election.elected') {
    sendReport({ kind: 'elected', id: options.id, leader: event.leader, term: event.term });
  }
  if (event.type !== 'replica.committed') return;
  const { command, term } = event;
  const plan = command.kind === 'plan.adopt' ? command.plan : undefined;
  const proposedMs = plan && pendingSinceMs.get(plan.id);
  if (plan && proposedMs !== undefined) {
    pendingSinceMs.delete(plan.id);
    latenciesMs.push(performance.now() - proposedMs);
    onLoadCommit?.();
  } else reportCommit(term, plan?.intersections.length ?? 0);
});

/**
 * Delay before an uncommitted command is proposed again, for example after a leader change. The
 * delay counts towards the command's latency.
 */
const RETRY_DELAY_MS = 2000;

/** Keeps `inFlight` commands outstanding until `count` commands are committed. */
const runLoad = (plan: Plan, count: number, inFlight: number) => {
  const startMs = performance.now();
  latenciesMs.length = 0;
  loadCount += 1;
  let sent = 0;
  const propose = (id: string) => void node.propose({ kind: 'plan.adopt', plan: { ...plan, id } });
  const retryTimer = setInterval(() => {
    for (const [id, proposedMs] of pendingSinceMs)
      if (performance.now() - proposedMs > RETRY_DELAY_MS) propose(id);
  }, RETRY_DELAY_MS);
  const proposeMore = () => {
    while (sent < count && pendingSinceMs.size < inFlight) {
      sent += 1;
      const id = `load.${loadCount}.${sent}`;
      pendingSinceMs.set(id, performance.now());
      propose(id);
    }
    if (latenciesMs.length < count || onLoadCommit === undefined) return;
    onLoadCommit = undefined;
    clearInterval(retryTimer);
    sendReport({ kind: 'loaded', seconds: (performance.now() - startMs) / 1000, latenciesMs });
  };
  // Defers the next proposal until the event bus has finished dispatching the commit event.
  onLoadCommit = () => setImmediate(proposeMore);
  proposeMore();
};

process.on('message', (request: BenchRequest) => {
  if (request.kind === 'load') runLoad(request.plan, request.count, request.inFlight);
  else if (request.kind === 'bytes') sendReport({ kind: 'bytes', id, said: bytesSent });
  else {
    const { user, system } = process.cpuUsage();
    sendReport({ kind: 'cost', id, cpuMicros: user + system, events });
  }
});
process.on('disconnect', () => process.exit(0));
node.start();

/**
 * Entry point of a benchmark node: a real node without a lamp driver, in its own process. It
 * receives requests and reports measurements over IPC.
 *
 * `--compare` runs the baseline revision's own copy of this program, so the options and IPC
 * messages must stay compatible with earlier revisions.
 */

import { InspectorFeed } from '../../actors/observability/inspector-feed.ts';
import { volatileStore } from '../../actors/storage.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { createNode } from '../../runtime/create-node.ts';
import { InspectorStream } from '../../runtime/inspector-client.ts';
import { newIncarnation, newStoreId, openLevelStore } from '../../runtime/store/level-store.ts';
import { udpTcp } from '../../transport/udp-tcp.ts';

export interface BenchNodeOptions {
  readonly id: string;
  readonly district: unknown;
  /** Directory of the store. If omitted, the node uses an in-memory store. */
  readonly data?: string;
  /** URL of the inspector that the node streams to. */
  readonly inspect?: string;
}

/** IPC request from the benchmark to a node. */
export type Order =
  | {
      readonly kind: 'load';
      readonly plan: Plan;
      readonly count: number;
      readonly inFlight: number;
    }
  | { readonly kind: 'bytes' | 'cost' };

/** IPC message from a node to the benchmark. */
export type Report =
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
  | { readonly kind: 'bytes'; readonly id: string; readonly said: number }
  /** CPU time and number of bus events since the process started. */
  | {
      readonly kind: 'cost';
      readonly id: string;
      readonly cpuMicros: number;
      readonly events: number;
    };

interface Inspected {
  readonly url: string;
  readonly district: string;
  readonly node: string;
}

/** Creates a feed that streams to an inspector, like `greenwave node --inspect`. */
const inspectorOn = ({ url, district, node }: Inspected): InspectorFeed => {
  const trouble = (message: string) => void process.stderr.write(`${message}\n`);
  const outlet = new InspectorStream({ url, name: `${district}/${node}`, trouble });
  const inspector = new InspectorFeed({ district, node, outlet });
  outlet.show(inspector);
  return inspector;
};

const options = JSON.parse(process.argv[2] ?? '{}') as BenchNodeOptions;
const checked = checkDistrict(options.district);
if (!('district' in checked)) throw new Error(JSON.stringify(checked.problems));
const { district } = checked;
const tell = (report: Report) => process.send?.(report);
let said = 0;
let events = 0;

const store =
  options.data === undefined
    ? volatileStore({ id: newStoreId(), incarnation: newIncarnation() })
    : await openLevelStore(options.data, (message) => process.stderr.write(`${message}\n`));

const { id, inspect } = options;
const inspector =
  inspect === undefined
    ? undefined
    : inspectorOn({ url: inspect, district: district.name, node: id });

const node = createNode({
  id: options.id,
  district,
  store,
  transport: udpTcp({ discovery: district.discovery }),
  lamps: () => ({ show: () => {}, leave: () => {}, close: () => {} }),
  failed: (reason) => {
    process.stderr.write(`${reason}\n`);
    process.exit(1);
  },
  ...(inspector && { inspect: inspector.step }),
});
if (inspector) node.watch(inspector.observe);

/** Proposal time of each uncommitted command of this node, by plan id. */
const asked = new Map<string, number>();
let loaded: (() => void) | undefined;
let loads = 0;
const latenciesMs: number[] = [];
/** Term and plan size of the last reported commit. */
let told = '';

/**
 * Reports a commit only if the term or the number of intersections in the plan has changed.
 * Reporting every commit would add overhead that the other benchmarked systems do not have.
 */
const tellCommitted = (term: number, planned: number) => {
  const news = `${term} ${planned}`;
  if (news !== told) tell({ kind: 'committed', id, term, planned });
  told = news;
};

node.watch((event) => {
  events += 1;
  if (event.type === 'wire.said') said += event.bytes;
  if (event.type === 'election.elected') {
    tell({ kind: 'elected', id: options.id, leader: event.leader, term: event.term });
  }
  if (event.type !== 'replica.committed') return;
  const { command, term } = event;
  const plan = command.kind === 'plan.adopt' ? command.plan : undefined;
  const askedMs = plan && asked.get(plan.id);
  if (plan && askedMs !== undefined) {
    asked.delete(plan.id);
    latenciesMs.push(performance.now() - askedMs);
    loaded?.();
  } else tellCommitted(term, plan?.intersections.length ?? 0);
});

/**
 * Delay before an uncommitted command is proposed again, for example after a leader change. The
 * delay counts towards the command's latency.
 */
const AGAIN_MS = 2000;

/** Keeps `inFlight` commands outstanding until `count` commands are committed. */
const load = (plan: Plan, count: number, inFlight: number) => {
  const startMs = performance.now();
  latenciesMs.length = 0;
  loads += 1;
  let sent = 0;
  const ask = (id: string) => void node.propose({ kind: 'plan.adopt', plan: { ...plan, id } });
  const again = setInterval(() => {
    for (const [id, askedMs] of asked) if (performance.now() - askedMs > AGAIN_MS) ask(id);
  }, AGAIN_MS);
  const more = () => {
    while (sent < count && asked.size < inFlight) {
      sent += 1;
      const id = `load.${loads}.${sent}`;
      asked.set(id, performance.now());
      ask(id);
    }
    if (latenciesMs.length < count || loaded === undefined) return;
    loaded = undefined;
    clearInterval(again);
    tell({ kind: 'loaded', seconds: (performance.now() - startMs) / 1000, latenciesMs });
  };
  // Defers the next proposal until the event bus has finished dispatching the commit event.
  loaded = () => setImmediate(more);
  more();
};

process.on('message', (order: Order) => {
  if (order.kind === 'load') load(order.plan, order.count, order.inFlight);
  else if (order.kind === 'bytes') tell({ kind: 'bytes', id, said });
  else {
    const { user, system } = process.cpuUsage();
    tell({ kind: 'cost', id, cpuMicros: user + system, events });
  }
});
process.on('disconnect', () => process.exit(0));
node.start();

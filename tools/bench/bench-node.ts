/**
 * One node of a benchmark, in a process of its own: a real node without lamps. It receives its
 * orders over IPC, and reports what it measures.
 *
 * `--compare` runs the baseline revision's own copy of this program, so the options and IPC messages
 * must stay compatible with earlier revisions.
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
  /** The folder of the store. Without it the node stores nothing. */
  readonly data?: string;
  /** The inspector to which it streams. */
  readonly inspect?: string;
}

/** Orders that a benchmark gives to a node. */
export type Order =
  | {
      readonly kind: 'load';
      readonly plan: Plan;
      readonly count: number;
      readonly inFlight: number;
    }
  | { readonly kind: 'bytes' | 'cost' };

/** Reports of a node. */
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
  /** Processor time and bus events of this process since its start. */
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

/** Streams as `greenwave node --inspect` does. */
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

/**
 * The commands of this node that are not committed yet, with the time at which each was proposed.
 */
const asked = new Map<string, number>();
let loaded: (() => void) | undefined;
let loads = 0;
const latenciesMs: number[] = [];
/** What was last reported as committed. */
let told = '';

/**
 * Reports the first commit of a term, and the first of a plan for more or fewer intersections. The
 * node would pay for more reports, and those of other systems make none.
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
 * A command that was lost with a leader is proposed again after this time, which counts in its
 * latency.
 */
const AGAIN_MS = 2000;

/** Keeps `inFlight` commands under way until `count` are committed. */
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
  // The next command waits until the bus has finished the event that made room for it.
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

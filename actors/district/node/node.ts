/**
 * Assembles a district's node from the cluster's parts and its own. The same code runs on a real
 * host, in simulation and in the browser, because the caller provides all I/O: transport, clock,
 * store, lamps and sensors.
 */
import { assertDeliveryOrder } from '../../../machines/delivery-order.ts';
import { type NodeMachines, nodeMachines } from '../../../machines/node.ts';
import type { Problem } from '../../../protocol/assert.ts';
import { formatRetiredRejection } from '../../../protocol/cluster/roster.ts';
import { intersectionOf } from '../../../protocol/district/queries.ts';
import { Trace } from '../../bus/causality.ts';
import { readUnderLease, resolveOptions } from '../../node/assembly.ts';
import { createLifecycle, reportFailures, watchForRestart } from '../../node/node-lifecycle.ts';
import { RequestClient } from '../../requests/request-client.ts';
import { attachActivityJournal } from '../observability/activity-journal.ts';
import { createJournal } from '../observability/journal.ts';
import { attachLeaseReasons } from '../observability/lease-reasons.ts';
import { findSigningProblem } from '../wire/command-signature.ts';
import { CommandSubmitter } from './command-submitter.ts';
import { connectDescription, withRunningDescription } from './described-node.ts';
import { serveEventLog } from './event-log-responder.ts';
import type { GreenwaveNode, NodeOptions } from './node-types.ts';
import {
  createNodeWiring,
  knowsOfRetirement,
  type NodeWiring,
  type ResolvedNodeOptions,
} from './node-wiring.ts';
import { createStatusClient } from './status-client.ts';
import { createStatusResponder, serveState } from './status-responder.ts';
import { connectVerifier } from './verifier-wiring.ts';

export type { GreenwaveNode, NodeOptions };

assertDeliveryOrder(Object.keys(nodeMachines));

/**
 * Creates a node, which does not run until `start` is called. Bus listeners run in registration
 * order, so the order of the calls here determines the order of journal lines.
 *
 * @param machines The machines to run. Simulations pass compiled copies.
 * @throws A `ConfigError` that lists every problem with the options.
 */
export const createNode = (
  given: NodeOptions,
  machines: NodeMachines = nodeMachines,
): GreenwaveNode => {
  const options = withRunningDescription(resolveOptions(given, checkAssignment(given)));
  const { id, clock, store } = options;
  const trace = options.journal && new Trace();
  const wiring = createNodeWiring(options, machines, trace);
  const { cluster } = wiring;
  const lifecycle = createLifecycle(cluster, options);
  if (trace) attachJournal(wiring, options, trace);
  reportFailures(cluster, options);
  watchForRestart(cluster, options);
  wiring.watch(({ type }) => {
    // The callback stops the node, so it waits until the bus has delivered the event.
    if (type === 'description.outdated')
      clock.setTimeout(() => options.onConfigurationChanged?.(), 0);
  });
  const statusClient = createStatusClient(wiring, options.district.name);
  const description = connectDescription(wiring, options);
  const { alarms, forecast, watchers } = createStatusResponder(wiring, options, description);
  if (!options.isObserver) serveState(wiring, id);
  if (options.readEventLog) serveEventLog(wiring, { clock, read: options.readEventLog });
  const requests = new RequestClient(cluster.sendTimeSensitive);
  cluster.watch(requests.onEvent);
  const submitter = new CommandSubmitter({
    idPrefix: `${store.id.slice(0, 32)}.${store.incarnation.toString(36)}`,
    clock,
    send: cluster.sendTimeSensitive,
  });
  wiring.watch(submitter.onEvent);
  wiring.onStop(() => submitter.close());
  connectVerifier(wiring, options, watchers);
  options.onSupervisorCreated?.(wiring.supervisor);
  return {
    id,
    ...lifecycle,
    ...statusClient,
    ...(description && { description }),
    alarms,
    forecast,
    propose: (command) => requests.request({ type: 'replica.request', command }),
    submit: (command, done) => {
      const problem = knowsOfRetirement(wiring.stateOf)
        ? formatRetiredRejection(id)
        : findSigningProblem(command, options.seal);
      if (problem === undefined) submitter.submit(command, done);
      else clock.setTimeout(() => done({ outcome: 'refused', problems: [problem] }), 0);
    },
    read: () => readUnderLease(requests, () => wiring.stateOf('replica')?.context),
    getSnapshot: wiring.stateOf,
    send: (message, to) => wiring.sendMessage(message, to),
    tell: (platoons) => wiring.sendMessage(platoons),
    watch: wiring.watch as GreenwaveNode['watch'],
  };
};

const checkAssignment = ({ id, district, isObserver }: NodeOptions): Problem[] =>
  isObserver || district.intersections.length === 0 || intersectionOf(district, id)
    ? []
    : [{ path: ['id'], message: `no intersection of ${district.name} is assigned to node ${id}` }];

/** Writes bus events and the state changes of all machines to the journal. */
const attachJournal = (wiring: NodeWiring, options: ResolvedNodeOptions, trace: Trace): void => {
  const journal = createJournal({
    node: options.id,
    incarnation: options.store.incarnation,
    trace,
    hasContents: options.hasContents ?? false,
    wall: options.wall,
    write: wiring.writeJournal,
  });
  wiring.watch(journal.event);
  const listLeaseHolds = attachLeaseReasons(wiring, options);
  if (options.hasContents) attachActivityJournal(wiring, options, listLeaseHolds);
  journal.follow('node', wiring.supervisor);
  for (const name of Object.keys(nodeMachines)) {
    const actor = wiring.supervisor.system.get(name);
    if (actor) journal.follow(name, actor);
  }
};

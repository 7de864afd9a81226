/**
 * Assembles a node or a member from its parts. The same code runs on a real host, in simulation and
 * in the browser, because the caller provides all I/O: transport, clock, store, lamps and sensors.
 */

import type { ChildMachines } from '../../machines/supervisor.ts';
import { ConfigError, type Problem } from '../../protocol/assert.ts';
import { ALL } from '../../protocol/cluster/requests.ts';
import { formatRetiredRejection } from '../../protocol/cluster/roster.ts';
import { intersectionOf } from '../../protocol/district/queries.ts';
import { Trace } from '../bus/causality.ts';
import { realClock } from '../bus/clock.ts';
import { connectDescription, withRunningDescription } from '../district/node/described-node.ts';
import type { GreenwaveNode, NodeOptions, Reading } from '../district/node/node-types.ts';
import { createStatusClient } from '../district/node/status-client.ts';
import { createStatusResponder } from '../district/node/status-responder.ts';
import { connectVerifier } from '../district/node/verifier-wiring.ts';
import { createJournal } from '../district/observability/journal.ts';
import { CommandSubmitter } from '../requests/command-submitter.ts';
import { RequestClient } from '../requests/request-client.ts';
import { findSigningProblem } from '../wire/command-signature.ts';
import type { NodeKind } from './node-kind.ts';
import { createLifecycle, reportFailures, watchForRestart } from './node-lifecycle.ts';
import { NodeWiring, type ResolvedNodeOptions } from './node-wiring.ts';
import { serveState } from './state-responder.ts';

interface Parts {
  /** The machines to run in place of those of the kind, such as compiled copies. */
  readonly machines: ChildMachines;
  /** Adds the listeners that write further lines, if there is a journal. */
  extendJournal?(wiring: NodeWiring, options: ResolvedNodeOptions): void;
}

/** @throws A `ConfigError` that lists every problem with the options. */
export const assemble = (options: NodeOptions, kind: NodeKind, parts: Parts): GreenwaveNode => {
  const problems = validate(options);
  if (problems.length > 0) throw new ConfigError(problems);
  const { clock = realClock, wall = Date.now } = options;
  return compose(withRunningDescription({ ...options, clock, wall }), kind, parts);
};

const validate = ({ id, district, isObserver }: NodeOptions): Problem[] => {
  const problems: Problem[] = [];
  if (typeof id !== 'string' || id === ALL || id.length === 0 || id.length > 64) {
    problems.push({ path: ['id'], message: `${JSON.stringify(id)} is not a valid node id` });
  }
  // An application's own cluster has no intersections.
  if (!isObserver && district.intersections.length > 0 && !intersectionOf(district, id)) {
    const message = `no intersection of ${district.name} is assigned to node ${id}`;
    problems.push({ path: ['id'], message });
  }
  return problems;
};

/**
 * Wires up the parts of a node. Bus listeners run in registration order, so the order of these
 * calls determines the order of journal lines.
 */
const compose = (options: ResolvedNodeOptions, kind: NodeKind, parts: Parts): GreenwaveNode => {
  const trace = options.journal && new Trace();
  const wiring = new NodeWiring(options, kind, parts.machines, trace);
  const lifecycle = createLifecycle(wiring, options);
  if (trace) attachJournal(wiring, options, trace, parts);
  reportFailures(wiring, options);
  watchForRestart(wiring, options);
  const statusClient = createStatusClient(wiring, options.district.name);
  const description = connectDescription(wiring, options);
  const { alarms, forecast, watchers } = createStatusResponder(wiring, options, description);
  if (!options.isObserver) serveState(wiring, options.id);
  const requests = new RequestClient(wiring.sendTimeSensitive);
  wiring.watch(requests.onEvent);
  const submitter = new CommandSubmitter({
    idPrefix: `${options.store.id.slice(0, 32)}.${options.store.incarnation.toString(36)}`,
    clock: options.clock,
    send: wiring.sendTimeSensitive,
  });
  wiring.watch(submitter.onEvent);
  wiring.onStop(() => submitter.close());
  connectVerifier(wiring, options, watchers);
  options.onSupervisorCreated?.(wiring.supervisor);
  return {
    id: options.id,
    ...lifecycle,
    ...statusClient,
    ...(description && { description }),
    alarms,
    forecast,
    propose: (command) => requests.request({ type: 'replica.request', command }),
    submit: (command, done) => {
      const problem = wiring.isRetired()
        ? formatRetiredRejection(options.id)
        : findSigningProblem(command, options.seal);
      if (problem === undefined) submitter.submit(command, done);
      else options.clock.setTimeout(() => done({ outcome: 'refused', problems: [problem] }), 0);
    },
    read: () => readUnderLease(wiring, requests),
    stepDown: () => wiring.send({ type: 'node.resigning' }),
    getSnapshot: wiring.stateOf,
    send: (message, to) => wiring.sendMessage(message, to),
    tell: (platoons) => wiring.sendMessage(platoons),
    rejections: () => wiring.rejections(),
    watch: wiring.watch,
  };
};

/** Writes bus events and the state changes of all machines to the journal. */
const attachJournal = (
  wiring: NodeWiring,
  options: ResolvedNodeOptions,
  trace: Trace,
  parts: Parts,
): void => {
  const journal = createJournal({
    node: options.id,
    incarnation: options.store.incarnation,
    trace,
    hasContents: options.hasContents ?? false,
    wall: options.wall,
    write: wiring.writeJournal,
  });
  wiring.watch(journal.event);
  parts.extendJournal?.(wiring, options);
  journal.follow('node', wiring.supervisor);
  for (const name of Object.keys(wiring.kind.machines)) {
    const actor = wiring.supervisor.system.get(name);
    if (actor) journal.follow(name, actor);
  }
};

const readUnderLease = async (wiring: NodeWiring, requests: RequestClient): Promise<Reading> => {
  const { problems, transient } = await requests.request({ type: 'lease.ask' });
  const replica = wiring.stateOf('replica')?.context;
  if (problems.length > 0 || !replica) return { problems, transient };
  // The local state machine has already applied every log entry up to the read index that the
  // leader's lease check returned.
  return { state: replica.state, index: replica.commit };
};

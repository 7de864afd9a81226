/**
 * Fuzzes the machines `election` and `replica` of one node with well-formed messages of faulty peers,
 * and restarts them from a restored store. No such input may trigger an assertion
 * (`machines/cluster/consensus/invariants.ts`). Terms and indexes are small, so that they often collide.
 */
import { type AnyActorRef, createActor, type EventObject, SimulatedClock } from 'xstate';
import { createQueue } from '../../actors/bus/bus.ts';
import { electionMachine } from '../../machines/cluster/consensus/election.ts';
import { applyLogWrite } from '../../machines/cluster/consensus/stored-log.ts';
import { replicaMachine } from '../../machines/district/consensus/replica.ts';
import { initialState } from '../../machines/district/replicated-state/apply-command.ts';
import type { Write } from '../../protocol/cluster/requests.ts';
import { lan } from '../../protocol/cluster/timing.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import type { Entry } from '../../protocol/district/log/log-commands.ts';
import type { StoredLog } from '../../protocol/district/log/stored-log.ts';
import { createRandom } from './byte-mutator.ts';
import type { FuzzTarget } from './fuzz-target.ts';

const [TERMS, INDEXES] = [4, 6];
const STEPS_MAX = 60;
const SEED_INPUTS = 40;
const SEED_INPUT_BYTES = 300;

const voters = ['a', 'b', 'c'].map((node) => ({ node, store: node }));
const snapshotText = JSON.stringify(initialState(voters));

interface Disk {
  readonly vote: { readonly term: number; readonly votedFor: string | null };
  readonly log: StoredLog;
}

/** Returns the input's next choice among `count` values. */
type Choose = (count: number) => number;

const buildMessage = (choose: Choose, from: string, term: number): Message => {
  const index = choose(INDEXES);
  const indexTerm = index === 0 ? 0 : choose(TERMS);
  const end = { term, lastIndex: index, lastTerm: indexTerm };
  const response = () => ({ ...end, store: from, granted: choose(4) > 0 });
  const buildEntry = (): Entry => ({
    term: choose(TERMS),
    command: { kind: 'term.open', leader: from },
  });
  const prepare = (): Message => ({
    type: 'replica.prepare',
    term,
    prevIndex: index,
    prevTerm: indexTerm,
    entries: Array.from({ length: choose(INDEXES) }, buildEntry),
    commit: choose(INDEXES),
  });
  const chunk = (): Message => {
    const total = snapshotText.length;
    const data = snapshotText.slice(0, choose(2) === 0 ? total : 1);
    return { type: 'replica.chunk', term, index, indexTerm, offset: 0, total, data };
  };
  const builders: (() => Message)[] = [
    ...[prepare, prepare, prepare, prepare, chunk, chunk],
    () => ({
      type: 'detector.beat',
      term,
      leader: from,
      store: from,
      index,
      commit: choose(INDEXES),
    }),
    () => ({ type: 'replica.ack', term, store: from, index }),
    () => ({ type: 'replica.nack', term, index }),
    () => ({ type: 'election.claim', ...end, transfer: choose(2) === 0 }),
    () => ({ type: 'election.lean', ...response(), term: term + 1 }),
    () => ({ type: 'election.vote', ...response() }),
    () => ({ type: 'election.handover', term }),
  ];
  return (builders[choose(builders.length)] ?? prepare)();
};

/** Starts both machines of the node `b`. Its writes complete only when `completeWrite` is called. */
const startNode = (stored: Disk) => {
  const clock = new SimulatedClock();
  const input = { id: 'b', store: 'b', timing: lan() };
  const election = createActor(electionMachine, {
    clock,
    input: { ...input, stored: stored.vote },
  });
  const replica = createActor(replicaMachine, { clock, input: { ...input, stored: stored.log } });
  const actors: AnyActorRef[] = [election, replica];
  const writes: Write[] = [];
  const send = createQueue<EventObject>((event) => {
    const stamped = { ...event, at: clock.now() };
    for (const actor of actors) actor.send(stamped);
  });
  const publish = (event: Emitted) =>
    event.type === 'storage.write' ? writes.push(event) : send(event);
  for (const actor of actors) {
    actor.on('*', publish);
    actor.subscribe({ error: () => {} });
  }
  // The replica is first, because the election reports its stored term when it starts.
  for (const actor of actors.toReversed()) actor.start();
  publish({ type: 'genesis.formed', group: 'g', voters });
  const completeWrite = (disk: Disk): Disk => {
    const write = writes.shift();
    if (!write) return disk;
    publish({ type: 'storage.written', owner: write.owner, ticket: write.ticket });
    // The election writes nothing but its vote.
    return write.owner === 'replica'
      ? { ...disk, log: applyLogWrite(disk.log, write) }
      : { ...disk, vote: write.puts[0]?.value as Disk['vote'] };
  };
  const findError = (): unknown => actors.map((one) => one.getSnapshot().error).find(Boolean);
  return { clock, send, completeWrite, findError, term: () => election.getSnapshot().context.term };
};

const run = (bytes: Uint8Array): void => {
  let position = 0;
  const choose: Choose = (count) => (bytes[position++] ?? 0) % count;
  let disk: Disk = {
    vote: { term: 0, votedFor: null },
    log: { base: null, first: 1, entries: [] },
  };
  const backups = [disk];
  let node = startNode(disk);
  for (let step = 0; step < STEPS_MAX && position < bytes.length; step += 1) {
    const kind = choose(32);
    if (kind === 0) {
      disk = backups[choose(backups.length)] ?? disk;
      node = startNode(disk);
    } else if (kind < 3) {
      node.clock.increment(choose(8) * 400);
    } else if (kind < 9) {
      disk = node.completeWrite(disk);
      backups.push(disk);
    } else {
      // Most messages are of the current term and from one peer, or they would all be ignored.
      const from = choose(8) === 0 ? 'c' : 'a';
      const term = choose(8) === 0 ? choose(TERMS) : node.term();
      const received = { ...buildMessage(choose, from, term), from, group: 'g', incarnation: 1 };
      node.send(received);
    }
    const error = node.findError();
    if (error) throw error;
  }
};

const random = createRandom(1);
export const raftTarget: FuzzTarget = {
  name: 'raft',
  corpus: Array.from({ length: SEED_INPUTS }, () =>
    Uint8Array.from({ length: SEED_INPUT_BYTES }, () => Math.floor(256 * random())),
  ),
  run,
};

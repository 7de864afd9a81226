/**
 * Connects one member's parts of a replicated actor: its node, the statecharts `sender` and `primary`,
 * the queue of its own events and, while it leads, the application's machine.
 */

import { randomBytes } from 'node:crypto';
import {
  type Actor,
  type AnyActorScope,
  type AnyEventObject,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  createActor,
} from 'xstate';
import type { Clock } from '../../actors/bus/clock.ts';
import type { MemberHost } from '../../actors/node/member-host.ts';
import { primaryMachine } from '../../machines/cluster/replicated-actor/primary.ts';
import { senderMachine } from '../../machines/cluster/replicated-actor/sender.ts';
import type { ActorState, Batch, Fault } from '../../protocol/cluster/replicated-actor.ts';
import { messageOf } from '../../protocol/error-message.ts';
import type { ReplicationDetails } from '../../protocol/replication-details.ts';
import { inspectInternal } from '../cluster-member/internal-inspection.ts';
import type { ActorKeys } from './actor-keys.ts';
import { type CommittedActor, CommittedActors, isEcho } from './committed-actors.ts';
import type { FencingToken } from './fencing-token.ts';
import { MachineRunner } from './machine-runner.ts';
import { listVersions, nameSystemVersion } from './machine-version.ts';
import { type Connection, connect, type MemberOptions } from './member-connection.ts';
import type { Migrate } from './migration.ts';
import { CommitError, describeRequest, type OnOutcome, Outbox } from './outbox.ts';
import { Rollout } from './rollout.ts';
import { ROOT_KEY } from './stored-machine.ts';
import { createExtension } from './stored-value.ts';
import { type Steps, type Task, TaskQueue } from './task-queue.ts';

/** What the snapshot of a replicated actor says about its replication. */
export interface ReplicationStatus {
  /** The id of the leader, or null while this member knows none. */
  readonly leader: string | null;
  /** Grows with each commit. While it is 0, the snapshot is only the machine's initial one. */
  readonly revision: number;
  /**
   * True while this member votes, has caught up with a leader, and no voter is being replaced. After
   * a restart or a replacement, the next member may stop once this is true.
   */
  readonly isVoter: boolean;
  /**
   * Says why this member's machine cannot run the committed state. The member then only stores and
   * votes, and its snapshot stays as it was.
   */
  readonly incompatibility?: string;
  /** The first few events of timers and invoked actors that were rejected, and are being retried. */
  readonly faults?: readonly Fault[];
}

export interface Update {
  readonly replication: ReplicationStatus;
  /** Absent if the state has not changed. */
  readonly snapshot?: AnyMachineSnapshot | undefined;
  /** The event that the actor is to receive for this update. */
  readonly event?: AnyEventObject;
  /** Runs the effects of the commit, once the actor has the snapshot. */
  readonly runEffects?: (() => void) | undefined;
}

export interface ReplicationOptions {
  readonly machine: AnyStateMachine;
  readonly migrate: Migrate | undefined;
  readonly input: unknown;
  readonly keys: ActorKeys;
  readonly scope: AnyActorScope;
  readonly member: MemberOptions;
  readonly system: Partial<MemberHost>;
  readonly clock: Clock;
  readonly wall: () => number;
  readonly onUpdate: (update: Update) => void;
  readonly onError: (message: string) => void;
  readonly onFailed: (error: unknown) => void;
}

/** A first state that takes several entries has no actors until the last. */
const hasActors = ({ text, actors, staged }: ActorState): boolean =>
  text !== null || actors !== undefined || staged === undefined;

export class Replication {
  readonly #options: ReplicationOptions;
  readonly #outbox: Outbox;
  readonly #tasks: TaskQueue;
  readonly #actors: CommittedActors;
  readonly #sender: Actor<typeof senderMachine>;
  readonly #primary: Actor<typeof primaryMachine>;
  readonly #version: string;
  #connection: Connection | undefined;
  #rollout: Rollout | undefined;
  #runner: MachineRunner | undefined;
  #token: FencingToken = { cluster: '', term: 0 };
  #committed: ActorState | undefined;
  /** The last committed state that this member could restore. */
  #shown: ActorState | undefined;
  #leader: string | null = null;
  #isVoter = false;
  /** Set by `primary` if the entry that is being reported is this member's. */
  #committedRunner: MachineRunner | undefined;
  #isFlushDue = false;
  #isStopped = false;

  constructor(options: ReplicationOptions) {
    this.#options = options;
    const { clock, member, keys } = options;
    this.#tasks = new TaskQueue(clock, options.onFailed);
    this.#outbox = new Outbox(createExtension(keys));
    this.#actors = new CommittedActors({
      ...options,
      submit: (key, event) => this.send(key, event),
    });
    this.#version = nameSystemVersion(options.machine);
    const shared = { clock, ...inspectInternal(member.inspect) };
    const session = randomBytes(12).toString('base64url');
    this.#sender = createActor(senderMachine, { ...shared, input: { session } });
    this.#primary = createActor(primaryMachine, shared);
    this.#wireSender();
    this.#wirePrimary();
  }

  start(): void {
    const { member, system, clock, onError, onFailed } = this.#options;
    this.#sender.start();
    this.#primary.start();
    this.#connection = connect(
      member,
      {
        onLeading: (token) => this.#defer(() => this.#changeLeader(member.id, token)),
        onFollowing: (leader) => this.#defer(() => this.#changeLeader(leader)),
        onEntry: (changes, causes) => this.#actors.recordEntry(changes, causes),
        onCommitted: (actor, term) => this.#defer(() => this.#recordCommit(actor, term)),
        onRosterChanged: () => this.#defer(() => this.#runner?.checkFormat()),
        onVoteChanged: (isVoter) => this.#defer(() => this.#changeVote(isVoter)),
        onBatch: (batch) =>
          this.#defer(() => this.#primary.send({ type: 'batch.received', batch })),
        onReport: (node, report) => this.#defer(() => this.#rollout?.recordReport(node, report)),
        onFailed: (reason) => this.#defer(() => onFailed(new Error(reason))),
      },
      system,
    );
    const [connection, version] = [this.#connection, this.#version];
    this.#rollout = new Rollout({ id: member.id, version, clock, connection, onError });
  }

  /** Says why this member's events cannot commit for now, if it knows. */
  get reasonToWait(): string | undefined {
    return this.#rollout?.incompatibility ?? this.#rollout?.reasonToWait;
  }

  describe(): ReplicationDetails {
    return { member: this.#options.member.id, ...this.#actors.describe(ROOT_KEY) };
  }

  /** Queues an event whose outcome nobody awaits. */
  send(key: number, event: AnyEventObject): void {
    if (!isEcho(event))
      this.submit(key, event, (error) => error && this.#options.onError(error.message));
  }

  /** Queues an event, or a read for null. What is queued in one turn goes into one batch. */
  submit(key: number, event: AnyEventObject | null, done: OnOutcome): void {
    this.#outbox.add(key, event, (error) => {
      const reason = event === null && !error ? this.#rollout?.incompatibility : undefined;
      done(
        reason === undefined ? error : new CommitError('refused', describeRequest(event), reason),
      );
    });
    this.#scheduleFlush();
  }

  stop(reason: string): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#tasks.stop();
    this.#runner?.stop();
    this.#rollout?.stop();
    this.#sender.stop();
    this.#primary.stop();
    this.#connection?.close();
    this.#outbox.close(reason);
    this.#actors.close();
  }

  /** Keeps the application's code off the stack of the node's bus, and the order of the calls. */
  #defer(task: Task): void {
    this.#tasks.add(task);
  }

  #scheduleFlush(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.#defer(() => {
      this.#isFlushDue = false;
      if (this.#sender.getSnapshot().value !== 'idle') return;
      const holdsEvents = this.#rollout?.reasonToWait !== undefined;
      const events = this.#outbox.nextBatch({ holdsEvents });
      if (events.length > 0) this.#sender.send({ type: 'events.queued', events });
    });
  }

  #changeLeader(leader: string | null, token?: FencingToken): void {
    this.#leader = leader;
    this.#primary.send({ type: 'leadership.ended' });
    this.#publish({});
    if (this.#isStopped) return;
    this.#sender.send({ type: 'leader.changed', leader });
    this.#token = token ?? this.#token;
    this.#rollout?.changeLeader(
      leader,
      token && (() => this.#primary.send({ type: 'leadership.began', term: token.term })),
    );
  }

  #changeVote(isVoter: boolean): void {
    if (isVoter === this.#isVoter) return;
    this.#isVoter = isVoter;
    this.#publish({});
  }

  *#recordCommit(actor: ActorState, term: number): Steps {
    const before = this.#committed;
    if (actor.revision <= (before?.revision ?? 0)) return;
    const { machine } = this.#options;
    const { revision, receipts, horizon } = actor;
    const ledger = { revision, receipts, horizon };
    this.#committed = actor;
    this.#primary.send({ type: 'actor.committed', ledger, term });
    const runner = this.#committedRunner;
    this.#committedRunner = undefined;
    let snapshot: AnyMachineSnapshot | undefined;
    let incompatibility: string | undefined;
    try {
      if (hasActors(actor))
        [snapshot, this.#shown] = [yield* this.#actors.update(actor, runner?.causes), actor];
    } catch (error) {
      incompatibility = messageOf(error);
    }
    this.#rollout?.recordState(listVersions(actor, machine), incompatibility);
    const runEffects = () => (runner ? runner.runEffects() : this.#actors.finish());
    this.#publish({ snapshot, runEffects, event: this.#actors.takeUpdate(ROOT_KEY) });
    if (this.#isStopped) return;
    this.#sender.send({ type: 'actor.committed', ledger });
    if (snapshot?.status === 'done') this.stop('the machine has reached its final state');
    else this.#scheduleFlush();
  }

  #publish(update: Omit<Update, 'replication'>): void {
    const { revision = 0, faults } = this.#shown ?? {};
    const incompatibility = this.#rollout?.incompatibility;
    // The vote can be reported just before the first state.
    const replication = {
      leader: this.#leader,
      revision,
      isVoter: this.#isVoter && revision > 0,
      ...(incompatibility !== undefined && { incompatibility }),
      ...(faults && { faults }),
    };
    this.#options.onUpdate({ ...update, replication });
  }

  #wireSender(): void {
    this.#sender.on('batch.send', ({ to, message }) => {
      const { batch } = message;
      if (to === this.#options.member.id) this.#primary.send({ type: 'batch.received', batch });
      else this.#connection?.send(message, to);
    });
    this.#sender.on('batch.processed', ({ first, receipt }) => this.#outbox.settle(first, receipt));
    this.#sender.on('batch.lost', () =>
      this.#outbox.abandon('this member was cut off for so long that its receipt may be gone'),
    );
  }

  #wirePrimary(): void {
    const primary = this.#primary;
    primary.on('machine.start', () => {
      const [runner, actors] = [this.#createRunner(), this.#actors.list()];
      this.#runner = runner;
      this.#defer(() => this.#startRunner(runner, actors));
    });
    primary.on('machine.stop', () => {
      const runner = this.#runner;
      this.#runner = undefined;
      runner?.stop();
    });
    // The effects of the previous entry run first, and what they cause can share this one.
    primary.on('machine.run', ({ batches }) => {
      const runner = this.#runner;
      this.#defer(() => runner?.whenIdle(() => this.#defer(() => this.#run(runner, batches))));
    });
    primary.on('machine.commit', () => {
      this.#committedRunner = this.#runner;
    });
    primary.on('entry.propose', ({ command }) => {
      const runner = this.#runner;
      this.#connection?.propose({ ...command, version: this.#version }, () =>
        this.#defer(() => runner === this.#runner && primary.send({ type: 'entry.refused' })),
      );
    });
  }

  *#run(runner: MachineRunner, batches: readonly Batch[]): Steps {
    if (runner !== this.#runner) return;
    const result = yield* runner.run(batches);
    if (runner === this.#runner) this.#primary.send({ type: 'machine.ran', result });
  }

  *#startRunner(runner: MachineRunner, actors: readonly CommittedActor[]): Steps {
    if (runner !== this.#runner) return;
    try {
      yield* runner.start(actors);
    } catch (error) {
      if (!this.#committed) throw error;
      this.#primary.send({ type: 'leadership.ended' });
      this.#rollout?.recordFailure(
        `the machine cannot resume the stored state: ${messageOf(error)}. The state is kept. Correct the machine or \`migrate\`, and restart this member`,
      );
      this.#publish({});
    }
  }

  #createRunner(): MachineRunner {
    return new MachineRunner({
      ...this.#options,
      token: this.#token,
      state: this.#shown,
      committed: this.#actors,
      isUpgraded: () => this.#connection?.isUpgraded() === true,
      submit: (key, event) => this.send(key, event),
      onEventQueued: () => this.#primary.send({ type: 'machine.eventQueued' }),
    });
  }
}

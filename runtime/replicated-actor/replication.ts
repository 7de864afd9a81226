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
import type { ActorState } from '../../protocol/cluster/replicated-actor.ts';
import { messageOf } from '../../protocol/error-message.ts';
import { ChildEvents } from './child-events.ts';
import type { FencingToken } from './fencing-token.ts';
import { MachineRunner } from './machine-runner.ts';
import type { MachineSteps } from './machine-steps.ts';
import { listVersions, nameSystemVersion } from './machine-version.ts';
import { type Connection, connect, type MemberOptions } from './member-connection.ts';
import { CommitError, describeRequest, type OnOutcome, Outbox } from './outbox.ts';
import { Rollout } from './rollout.ts';
import { type Migrate, restore } from './stored-machine.ts';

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
}

export interface Update {
  readonly replication: ReplicationStatus;
  /** Absent if the state has not changed. */
  readonly snapshot?: AnyMachineSnapshot | undefined;
  /** Runs the effects of the commit, once the actor has the snapshot. */
  readonly runEffects?: (() => void) | undefined;
}

export interface ReplicationOptions {
  readonly machine: AnyStateMachine;
  readonly migrate: Migrate | undefined;
  readonly input: unknown;
  readonly steps: MachineSteps;
  readonly scope: AnyActorScope;
  readonly member: MemberOptions;
  readonly system: Partial<MemberHost>;
  readonly clock: Clock;
  readonly wall: () => number;
  readonly onUpdate: (update: Update) => void;
  readonly onError: (message: string) => void;
  readonly onFailed: (error: unknown) => void;
}

export class Replication {
  readonly #options: ReplicationOptions;
  readonly #outbox = new Outbox();
  readonly #sender: Actor<typeof senderMachine>;
  readonly #primary: Actor<typeof primaryMachine>;
  readonly #version: string;
  #connection: Connection | undefined;
  #rollout: Rollout | undefined;
  #childEvents: ChildEvents | undefined;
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
    const { clock, member } = options;
    this.#version = nameSystemVersion(options.machine);
    const shared = { clock, ...(member.inspect && { inspect: member.inspect }) };
    const session = randomBytes(12).toString('base64url');
    this.#sender = createActor(senderMachine, { ...shared, input: { session } });
    this.#primary = createActor(primaryMachine, shared);
    this.#wireSender();
    this.#wirePrimary();
  }

  start(): void {
    const { steps, scope, member, system, clock, onError, onFailed } = this.#options;
    this.#childEvents = steps.hasChildren ? new ChildEvents(scope) : undefined;
    this.#sender.start();
    this.#primary.start();
    this.#connection = connect(
      member,
      {
        onLeading: (token) => this.#defer(() => this.#changeLeader(member.id, token)),
        onFollowing: (leader) => this.#defer(() => this.#changeLeader(leader)),
        onCommitted: (actor, term) => this.#defer(() => this.#recordCommit(actor, term)),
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

  /** Handles an event that was sent to the actor, by anybody or by an actor that it has invoked. */
  receive(event: AnyEventObject): void {
    const child = this.#childEvents?.takeSender(event);
    if (child) this.#runner?.receive(child, event);
    else this.submit(event, (error) => error && this.#options.onError(error.message));
  }

  /** Queues an event, or a read for null. What is queued in one turn goes into one batch. */
  submit(event: AnyEventObject | null, done: OnOutcome): void {
    this.#outbox.add(event, (error) => {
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
    this.#runner?.stop();
    this.#rollout?.stop();
    this.#sender.stop();
    this.#primary.stop();
    this.#childEvents?.close();
    this.#connection?.close();
    this.#outbox.close(reason);
  }

  /** Keeps the application's code off the stack of the node's bus, and the order of the calls. */
  #defer(run: () => void): void {
    queueMicrotask(() => {
      if (!this.#isStopped) this.#guard(run);
    });
  }

  #guard(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#options.onFailed(error);
    }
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

  #recordCommit(actor: ActorState, term: number): void {
    const before = this.#committed;
    if (actor.revision <= (before?.revision ?? 0)) return;
    const { machine, migrate } = this.#options;
    const { text, ...ledger } = actor;
    this.#committed = actor;
    this.#primary.send({ type: 'actor.committed', ledger, term });
    const runner = this.#committedRunner;
    this.#committedRunner = undefined;
    let snapshot: AnyMachineSnapshot | undefined;
    let incompatibility: string | undefined;
    try {
      if (text !== this.#shown?.text)
        snapshot = runner?.snapshot ?? restore(machine, text, migrate).snapshot;
      this.#shown = actor;
    } catch (error) {
      incompatibility = messageOf(error);
    }
    this.#rollout?.recordState(listVersions(actor, machine), incompatibility);
    this.#publish({ snapshot, runEffects: runner && (() => runner.runEffects()) });
    if (this.#isStopped) return;
    this.#sender.send({ type: 'actor.committed', ledger });
    if (snapshot?.status === 'done') this.stop('the machine has reached its final state');
    else this.#scheduleFlush();
  }

  #publish(update: Omit<Update, 'replication'>): void {
    const revision = this.#shown?.revision ?? 0;
    const incompatibility = this.#rollout?.incompatibility;
    // The vote can be reported just before the first state.
    const replication = {
      leader: this.#leader,
      revision,
      isVoter: this.#isVoter && revision > 0,
      ...(incompatibility !== undefined && { incompatibility }),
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
    primary.on('machine.start', () =>
      this.#guard(() => {
        this.#runner = this.#createRunner();
      }),
    );
    primary.on('machine.stop', () => {
      const runner = this.#runner;
      this.#runner = undefined;
      runner?.stop();
    });
    // The effects of the previous entry run first, and what they cause can share this one.
    primary.on('machine.run', ({ batches }) => {
      const runner = this.#runner;
      this.#defer(() => {
        if (runner && runner === this.#runner)
          primary.send({ type: 'machine.ran', result: runner.run(batches) });
      });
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

  #createRunner(): MachineRunner {
    const { machine, migrate, input, steps, scope, clock, wall, onError } = this.#options;
    const text = this.#committed?.text;
    return new MachineRunner({
      steps,
      scope,
      clock,
      wall,
      text,
      onError,
      token: this.#token,
      begin: () =>
        text === undefined ? steps.start(input) : steps.resume(restore(machine, text, migrate)),
      onEventQueued: () => this.#primary.send({ type: 'machine.eventQueued' }),
    });
  }
}

/** Wraps an application's machine as actor logic whose state is replicated across a cluster. */
import type {
  ActorLogic,
  AnyActorLogic,
  AnyActorScope,
  AnyEventObject,
  AnyMachineSnapshot,
  AnyStateMachine,
  Snapshot as BaseSnapshot,
  EmittedFrom,
  EventFromLogic,
  InputFrom,
  SnapshotFrom,
} from 'xstate';
import { type Clock, realClock } from '../../actors/bus/clock.ts';
import { placeMember } from '../../actors/node/member-host.ts';
import { COMMIT_TIMEOUT_MS } from '../../actors/requests/request-client.ts';
import { ConfigError, type Problem } from '../../protocol/assert.ts';
import type { DescribedLogic } from '../../protocol/replication-details.ts';
import { ActorKeys } from './actor-keys.ts';
import { computeInitialSnapshot } from './initial-snapshot.ts';
import type { MemberOptions } from './member-connection.ts';
import type { Migrate } from './migration.ts';
import { CommitError, describeRequest } from './outbox.ts';
import { Replication, type ReplicationStatus, type Update } from './replication.ts';
import { ROOT_KEY } from './stored-machine.ts';
import { createUpdate, isUpdate } from './update-events.ts';

/** The input of a replicated actor: the options of its member, and the machine's own `input`. */
export type ReplicatedInput<Machine extends AnyStateMachine> = MemberOptions &
  (undefined extends InputFrom<Machine>
    ? { readonly input?: InputFrom<Machine> }
    : { readonly input: InputFrom<Machine> });

/** The committed snapshot of the machine. */
export type ReplicatedSnapshot<Machine extends AnyStateMachine> = SnapshotFrom<Machine> & {
  readonly replication: ReplicationStatus;
};

/** The actor logic that {@link replicate} returns. */
export type ReplicatedLogic<Machine extends AnyStateMachine> = ActorLogic<
  ReplicatedSnapshot<Machine>,
  EventFromLogic<Machine>,
  ReplicatedInput<Machine>,
  AnyActorScope['system'],
  EmittedFrom<Machine>
>;

/** Options for {@link replicate}. */
export interface ReplicateOptions<Machine extends AnyStateMachine = AnyStateMachine> {
  /**
   * Converts the stored state of the machine or of a child machine, if it has another `version`, or
   * a `value` that its machine lacks. Each member calls it, and a leader commits the result.
   */
  readonly migrate?: Migrate<Machine>;
}

/** Options for {@link commit} and {@link readCurrent}. */
export interface CommitOptions {
  /** How long to wait before the outcome is reported as unknown. Defaults to 20,000. */
  readonly timeoutMs?: number;
}

/** A reference to a replicated actor or to a descendant, as `createActor`, `snapshot.children` or `self` give it. */
interface ReplicatedRef<Snapshot, Event> {
  send(event: Event): void;
  getSnapshot(): Snapshot;
}

type Snapshot = ReplicatedSnapshot<AnyStateMachine>;
type Input = MemberOptions & { readonly input?: unknown };

type Persisted = BaseSnapshot<unknown> & { readonly input?: Input | undefined };

interface Instance {
  readonly input: Input;
  readonly replication: Replication;
  readonly clock: Clock;
  /** The changes that the actor's next event `replication.updated` and `replication.failed` bring. */
  update?: Update;
  failure?: { readonly error: unknown };
}

/** The input of the actor that a snapshot belongs to. It stays out of what inspectors show. */
const inputs = new WeakMap<ReplicationStatus, Input>();
/** By the actor, and by its `ActorKeys`. */
const instances = new WeakMap<object, Instance>();

/** It is recognised by identity, so an application's event may have the same type. */
const FAILED = { type: 'replication.failed' };

function assertOptions(input: Input | undefined): asserts input is Input {
  const problems: Problem[] = [];
  const { data, expect = 0 } = input ?? {};
  if (!data)
    problems.push({ path: ['data'], message: "name the directory of this member's store" });
  if (!Number.isInteger(expect) || expect < 1)
    problems.push({ path: ['expect'], message: 'give the number of members, such as 3' });
  if (problems.length > 0) throw new ConfigError(problems);
}

const toSnapshot = (
  snapshot: AnyMachineSnapshot,
  replication: ReplicationStatus,
  input: Input,
): Snapshot => {
  inputs.set(replication, input);
  return { ...snapshot, replication };
};

/**
 * Returns actor logic that runs a machine on the leader of a cluster, and replicates its state to all
 * members. Each actor of this logic is one member. It accepts the machine's events, and its snapshot
 * is the last committed one. If the member cannot continue, the actor ends with an error.
 *
 * @param machine A machine whose context and events are JSON. It need not be deterministic.
 * @param options How to migrate a state that another version of the machine has stored.
 * @example
 * ```ts
 * const input = { cluster: 'counter', id, data: `data/${id}`, expect: 3 };
 * const counter = createActor(replicate(counterMachine), { input }).start();
 * counter.subscribe(({ context }) => console.log(context.count));
 * await commit(counter, { type: 'increment' });
 * ```
 */
export const replicate = <Machine extends AnyStateMachine>(
  machine: Machine,
  { migrate }: NoInfer<ReplicateOptions<Machine>> = {},
): ReplicatedLogic<Machine> => {
  const initialise = (scope: AnyActorScope, input: Input | undefined): Snapshot => {
    assertOptions(input);
    const { self } = scope;
    const { options: member, host: system } = placeMember(self, input);
    const { clock = realClock, wall = Date.now } = system;
    const onError = member.onError ?? console.error;
    const submit = (_: number, event: AnyEventObject) =>
      onError(`${describeRequest(event)} was refused: its receiver is from before revision 1`);
    const snapshot = computeInitialSnapshot(machine, input.input, { scope, wall, submit });
    const keys = new ActorKeys();
    const instance: Instance = {
      input,
      clock,
      replication: new Replication({
        machine,
        migrate: migrate as Migrate | undefined,
        keys,
        scope,
        system,
        clock,
        wall,
        input: input.input,
        member,
        onError,
        onUpdate: (update) => {
          instance.update = update;
          self.send(update.event ?? createUpdate());
        },
        onFailed: (error) => {
          instance.failure ??= { error };
          self.send(FAILED);
        },
      }),
    };
    instances.set(self, instance).set(keys, instance);
    return toSnapshot(snapshot, { leader: null, revision: 0, isVoter: false }, input);
  };
  const logic: ReplicatedLogic<AnyStateMachine> & Pick<AnyStateMachine, 'root'> & DescribedLogic = {
    // Inspectors draw the statechart from these two.
    config: machine.config,
    root: machine.root,
    describeReplication: (actor) => instances.get(actor)?.replication.describe(),
    isCommitted: isUpdate,
    getInitialSnapshot: initialise,
    start: (_, { self }) => instances.get(self)?.replication.start(),
    transition: (snapshot, event, { self, defer }) => {
      const instance = instances.get(self);
      if (!instance) return snapshot;
      const { replication, update, failure } = instance;
      if (isUpdate(event) && update) {
        if (update.runEffects) defer(update.runEffects);
        return toSnapshot(update.snapshot ?? snapshot, update.replication, instance.input);
      }
      if (event === FAILED) {
        replication.stop('the member has failed');
        return { ...snapshot, status: 'error', output: undefined, error: failure?.error };
      }
      if (event.type === 'xstate.stop') {
        replication.stop('the actor has stopped');
        return { ...snapshot, status: 'stopped', output: undefined, error: undefined };
      }
      replication.send(ROOT_KEY, event);
      return snapshot;
    },
    // The state is in the cluster, so a persisted snapshot has only the way back to it.
    getPersistedSnapshot: ({ replication }): Persisted => ({
      status: 'active',
      output: undefined,
      error: undefined,
      input: inputs.get(replication),
    }),
    restoreSnapshot: (persisted: Persisted, scope) => initialise(scope, persisted.input),
  };
  // The snapshots and events are those of `machine`, whose types the code above does not need.
  return logic as AnyActorLogic;
};

const request = <Result>(
  actor: ReplicatedRef<Result, never>,
  event: AnyEventObject | null,
  { timeoutMs = COMMIT_TIMEOUT_MS }: CommitOptions,
): Promise<Result> =>
  new Promise((resolve, reject) => {
    const subject = describeRequest(event);
    const { keys, key = ROOT_KEY } = ActorKeys.find(actor) ?? {};
    const instance = keys && instances.get(keys);
    if (!instance)
      throw new CommitError('refused', subject, 'the actor is not from `replicate`, or has failed');
    const { clock, replication } = instance;
    const onTimeout = () => {
      const advice =
        replication.reasonToWait ??
        'check that a majority of the voters runs, and that this member reaches the leader';
      reject(new CommitError('unknown', subject, `no commit within ${timeoutMs} ms; ${advice}`));
    };
    const timer = timeoutMs < 2 ** 31 ? clock.setTimeout(onTimeout, timeoutMs) : undefined;
    replication.submit(key, event, (error) => {
      clock.clearTimeout(timer);
      if (error) reject(error);
      else resolve(actor.getSnapshot());
    });
  });

/**
 * Sends an event to a replicated actor or a descendant, and waits until a majority has its result.
 *
 * @returns A committed snapshot that includes the event, and possibly later ones.
 * @throws {@link CommitError}, whose `outcome` says whether the event can have taken effect.
 */
export const commit = <Result, Event extends AnyEventObject>(
  actor: ReplicatedRef<Result, Event>,
  event: NoInfer<Event>,
  options: CommitOptions = {},
): Promise<Result> => request(actor, event ?? { type: event }, options);

/**
 * Reads a replicated actor linearizably, on any member. `getSnapshot()` is faster, but can be behind.
 *
 * @returns A snapshot that includes every event that was acknowledged anywhere before this call.
 * @throws {@link CommitError} if no majority responds in time.
 */
export const readCurrent = <Result>(
  actor: ReplicatedRef<Result, never>,
  options: CommitOptions = {},
): Promise<Result> => request(actor, null, options);

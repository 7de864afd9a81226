/**
 * Runs an application's actor system for one term of a leader, when `primary.ts` says so. The system's
 * state is ahead of the log by at most one set of changes. Its timers and its effects follow only the
 * committed state, so an event of theirs can be outdated by the time of its turn, and is then dropped.
 *
 * Events and effects run in slices of time, so that a backlog does not delay the heartbeats.
 */

import type {
  AnyActorScope,
  AnyEventObject,
  AnyStateMachine,
  ExecutableActionObject,
} from 'xstate';
import type { Clock } from '../../actors/bus/clock.ts';
import type { RunResult } from '../../machines/cluster/replicated-actor/primary.ts';
import {
  type ActorState,
  BATCH_EVENTS_MAX,
  type Batch,
  FAULTS_MAX,
  type Fault,
  type Receipt,
} from '../../protocol/cluster/replicated-actor.ts';
import { messageOf } from '../../protocol/error-message.ts';
import type { ActorKeys } from './actor-keys.ts';
import type { ActorNode } from './actor-node.ts';
import { resumeSystem } from './actor-resume.ts';
import { ActorSystem, type Effect } from './actor-system.ts';
import type { CommittedActor, CommittedActors } from './committed-actors.ts';
import { EffectActors } from './effect-actors.ts';
import { EntryWriter } from './entry-writer.ts';
import { type FencingToken, fencingTokens } from './fencing-token.ts';
import { toLegacyState } from './legacy-format.ts';
import { type LocalEvent, LocalEvents } from './local-events.ts';
import { parseEvent, QUEUE_EVENTS_MAX } from './outbox.ts';
import { ROOT_KEY } from './stored-machine.ts';
import { link } from './stored-value.ts';
import { SLICE_MS, type Steps, type Task } from './task-queue.ts';
import { collectCauses, encodeCause } from './update-events.ts';

const REASON_CHARS_MAX = 500;
/** These keep the faults of an entry small, even if every character is escaped. */
const FAULT_REASON_CHARS_MAX = 200;
const FAULT_NAME_CHARS_MAX = 80;
/** An entry takes no further event once its rejections have this size. */
const REJECTIONS_BYTES_MAX = 16_000;

export interface RunnerOptions {
  readonly machine: AnyStateMachine;
  readonly input: unknown;
  readonly scope: AnyActorScope;
  readonly keys: ActorKeys;
  readonly token: FencingToken;
  readonly clock: Clock;
  readonly wall: () => number;
  /** The committed state, if there is one, and its actors. */
  readonly state: ActorState | undefined;
  readonly committed: CommittedActors;
  /** True once every member can read the state of an actor system. */
  readonly isUpgraded: () => boolean;
  readonly submit: (key: number, event: AnyEventObject) => void;
  readonly onEventQueued: () => void;
  readonly onError: (message: string) => void;
}

const hasFailed = ({ node, event }: Pick<LocalEvent, 'node' | 'event'>): boolean =>
  event.type === `xstate.error.actor.${node.ref.id}`;

const hasEnded = (sent: Pick<LocalEvent, 'node' | 'event'>): boolean =>
  hasFailed(sent) || sent.event.type === `xstate.done.actor.${sent.node.ref.id}`;

const findTimer = ({ node, serial }: LocalEvent) =>
  node.state.timers.find((timer) => timer.serial === serial && timer.dueMs !== undefined);

const isOutdated = (local: LocalEvent): boolean =>
  local.serial === undefined ? !local.node.state.isStored : !findTimer(local);

export class MachineRunner {
  readonly #options: RunnerOptions;
  readonly #system: ActorSystem;
  readonly #writer: EntryWriter;
  readonly #locals: LocalEvents;
  readonly #effectActors: EffectActors;
  /** The further entries of a set of changes that is too large for one. */
  #entries: RunResult[] = [];
  #changed: readonly ActorNode[] = [];
  #causes: ReadonlyMap<number, AnyEventObject> = new Map();
  /** The effects that are committed and have not run yet, last first. */
  #effects: Effect[] = [];
  #effectsTimer: unknown;
  #onIdle: (() => void) | undefined;
  /** When the batches that wait for earlier local events were first offered. */
  #batchesSinceMs: number | undefined;
  /** True while an event is being applied, which can be paused and still be undone. */
  #isApplying = false;
  #isStopped = false;

  constructor(options: RunnerOptions) {
    const { state, committed, keys, token, clock, wall } = options;
    this.#options = options;
    this.#writer = new EntryWriter(state);
    this.#locals = new LocalEvents(clock, wall, options.onEventQueued);
    this.#system = new ActorSystem({
      ...options,
      serial: state?.serial ?? ROOT_KEY + 1,
      findCommitted: (key) => committed.find(key),
      findEffect: (key) => this.#effectActors.find(key),
      validate: (root) => this.#writer.isLegacy && toLegacyState(root),
    });
    this.#effectActors = new EffectActors({
      host: this.#system.host,
      keys,
      token,
      onEvent: (node, event) => this.#receive(node, event),
      onEmitted: ({ key }, event) => committed.emit(key, event),
    });
    this.checkFormat();
  }

  /**
   * @param actors The actors of the committed state.
   * @throws If the machine cannot start, or cannot resume that state.
   */
  *start(actors: readonly CommittedActor[]): Steps {
    const { machine, input, state } = this.#options;
    if (!state) return yield* this.#system.begin(machine, input);
    yield* resumeSystem(this.#system, actors);
    // A deadline that passed without a leader precedes the events that have waited for one.
    this.#locals.setTimers(this.#system.tree.list());
  }

  /** The events that have caused the last entry, with the payloads that the entry lacks. */
  get causes(): ReadonlyMap<number, AnyEventObject> {
    return this.#entries.length === 0 ? this.#causes : new Map();
  }

  /** Calls back once the effects of the previous entry have run. */
  whenIdle(onIdle: () => void): void {
    if (this.#effects.length === 0) onIdle();
    else this.#onIdle = onIdle;
  }

  /** Processes the waiting events that fit in one slice, and returns the next entry. */
  *run(batches: readonly Batch[]): Steps<RunResult> {
    if (this.#entries.length === 0) {
      this.checkFormat();
      const receipts = yield* this.#applyEvents(batches);
      const faults = this.#listFaults();
      const changed = this.#system.tree.takeChanges();
      const outcome = { receipts, ...(faults.length > 0 && { faults }) };
      this.#changed = [...changed.keys()];
      this.#causes = collectCauses(this.#changed);
      const causes = [...this.#causes].map(encodeCause);
      for (const node of this.#changed)
        if (node.state.cause) this.#system.tree.update(node, { cause: undefined });
      this.#entries = yield* this.#writer.write(this.#system, changed, {
        ...outcome,
        ...(causes.length > 0 && { causes }),
      });
    }
    const [entry = { receipts: [] }] = this.#entries.splice(0, 1);
    if (entry.isPartial) this.#options.onEventQueued();
    return entry;
  }

  /** Runs the effects of the entry that has committed, and then notifies the children's subscribers. */
  runEffects(): void {
    if (this.#entries.length > 0 || this.#isStopped) return;
    this.#locals.setTimers(this.#changed);
    this.#changed = [];
    this.#effects = this.#system.takeEffects().reverse();
    this.#runEffectsSlice();
  }

  stop(): void {
    this.#isStopped = true;
    this.#effects = [];
    this.#options.clock.clearTimeout(this.#effectsTimer);
    this.#locals.stop();
    this.#effectActors.stopAll();
    this.#options.committed.finish();
  }

  /** Begins the present format as soon as all members can read it, even if no event waits. */
  checkFormat(): void {
    if (!this.#writer.isLegacy || !this.#options.isUpgraded()) return;
    this.#writer.isLegacy = false;
    this.#options.onEventQueued();
  }

  #receive(node: ActorNode, event: AnyEventObject): void {
    const { onError } = this.#options;
    if (this.#isStopped || !(node.state.isStored || this.#isApplying)) this.#drop({ node, event });
    else if (this.#locals.sentCount < QUEUE_EVENTS_MAX || hasEnded({ node, event }))
      this.#locals.add(node, event);
    else
      onError(
        `${event.type} from ${node.ref.id} was refused: ${QUEUE_EVENTS_MAX} events wait for their commit`,
      );
  }

  /** No `onError` of the machine can receive a failure any more, such as that of a cleanup function. */
  #drop(sent: Pick<LocalEvent, 'node' | 'event'>): void {
    if (!hasFailed(sent)) return;
    const reason = messageOf(sent.event['error']);
    this.#options.onError(`the invoked actor ${sent.node.ref.id} failed: ${reason}`);
  }

  /** Returns the reason if the event is rejected. It then has no effect. */
  *#apply(run: Task): Steps<string | undefined> {
    this.#isApplying = true;
    try {
      yield* this.#system.transact(run);
      return undefined;
    } catch (error) {
      return messageOf(error).slice(0, REASON_CHARS_MAX);
    } finally {
      this.#isApplying = false;
    }
  }

  /** Batches follow the local events that were due when they arrived, and precede later ones. */
  *#applyEvents(batches: readonly Batch[]): Steps<Receipt[]> {
    const { clock } = this.#options;
    const startMs = clock.now();
    const isLate = () => clock.now() - startMs >= SLICE_MS;
    const untilMs = this.#batchesSinceMs ?? startMs;
    for (
      let count = 0, local = this.#locals.peek(untilMs);
      local;
      local = this.#locals.peek(untilMs)
    ) {
      if (count++ === BATCH_EVENTS_MAX || isLate()) {
        this.#batchesSinceMs = batches.length > 0 ? untilMs : undefined;
        return [];
      }
      yield* this.#applyLocal(local);
    }
    this.#batchesSinceMs = undefined;
    return yield* this.#applyBatches(batches, isLate);
  }

  *#applyLocal(local: LocalEvent): Steps {
    const { node, event } = local;
    if (isOutdated(local)) {
      this.#locals.remove(local);
      this.#drop(local);
      return;
    }
    const system = this.#system;
    const timer = local.serial === undefined ? undefined : findTimer(local);
    const reason = yield* this.#apply(() => {
      if (timer) return system.fire(node, timer);
      if (hasFailed(local))
        system.end(node, { status: 'error', output: undefined, error: event['error'] });
      else if (hasEnded(local))
        system.end(node, { status: 'done', output: event['output'], error: undefined });
      return node.parent && system.deliver(node.parent, event);
    });
    if (reason === undefined) this.#locals.remove(local);
    else {
      if (this.#locals.rejected.get(local) !== reason)
        this.#options.onError(`${event.type} was rejected, and is retried: ${reason}`);
      this.#locals.postpone(local, reason);
    }
  }

  #listFaults(): Fault[] {
    const faults: Fault[] = [];
    for (const [local, reason] of this.#locals.rejected) {
      const { node, event, serial } = local;
      const owner = (serial === undefined && node.parent) || node;
      if (isOutdated(local)) this.#locals.remove(local);
      else
        faults.push({
          ...(owner.parent && { actor: String(owner.ref.id).slice(0, FAULT_NAME_CHARS_MAX) }),
          event: String(event.type).slice(0, FAULT_NAME_CHARS_MAX),
          reason: reason.slice(0, FAULT_REASON_CHARS_MAX),
        });
      if (faults.length === FAULTS_MAX) break;
    }
    return faults;
  }

  *#applyBatches(batches: readonly Batch[], isLate: () => boolean): Steps<Receipt[]> {
    const receipts: Receipt[] = [];
    let [count, rejectionBytes] = [0, 0];
    const isFull = () =>
      count >= BATCH_EVENTS_MAX ||
      rejectionBytes >= REJECTIONS_BYTES_MAX ||
      (count > 0 && isLate());
    for (const { session, first, events } of batches) {
      if (isFull()) break;
      const receipt: Receipt = { session, through: first - 1, rejections: [] };
      receipts.push(receipt);
      for (const text of events) {
        // A receipt covers at least one event.
        if (receipt.through >= first && isFull()) break;
        count += 1;
        receipt.through += 1;
        const reason = text === '' ? undefined : yield* this.#apply(() => this.#deliver(text));
        if (reason === undefined) continue;
        const rejection = { number: receipt.through, reason };
        receipt.rejections.push(rejection);
        rejectionBytes += Buffer.byteLength(JSON.stringify(rejection));
      }
    }
    return receipts;
  }

  #deliver(text: string): Steps {
    const system = this.#system;
    const { key, event, hasRefs } = parseEvent(text);
    const node = system.tree.get(key);
    if (node?.state.phase !== 'running')
      throw new Error(
        node?.state.snapshot.status === 'done'
          ? 'the machine has reached its final state'
          : 'the actor has stopped',
      );
    return system.deliver(node, hasRefs ? link(event, system.resolve) : event);
  }

  #runEffectsSlice(): void {
    const { clock } = this.#options;
    // A final state ends the member, so nothing can be left for later.
    const isFinal = this.#system.root.state.phase === 'ended';
    const endMs = isFinal ? Number.POSITIVE_INFINITY : clock.now() + SLICE_MS;
    for (let effect = this.#effects.pop(); effect; effect = this.#effects.pop()) {
      this.#runEffect(effect);
      if (clock.now() < endMs || this.#effects.length === 0) continue;
      this.#effectsTimer = clock.setTimeout(() => this.#runEffectsSlice(), 0);
      return;
    }
    this.#options.committed.finish();
    if (this.#isStopped) return;
    const onIdle = this.#onIdle;
    this.#onIdle = undefined;
    this.#locals.wake();
    onIdle?.();
  }

  #runEffect(effect: Effect): void {
    const effects = this.#effectActors;
    if (effect.type === 'action') this.#runAction(effect.node, effect.action);
    else if (effect.type === 'sendOut') effect.to.send(effect.event);
    else if (effect.type === 'emit') this.#options.committed.emit(effect.node.key, effect.event);
    else if (effect.type === 'send') effects.find(effect.node.key)?.send(effect.event);
    else if (effect.type === 'start') effects.start(effect.node);
    else effects.stop(effect.node.key);
  }

  #runAction({ parent, ref }: ActorNode, action: ExecutableActionObject): void {
    const { scope, token, onError } = this.#options;
    const report = (error: unknown) =>
      onError(`the action ${action.type} failed after its commit: ${messageOf(error)}`);
    const info = { ...action.info, self: parent ? ref : scope.self };
    const exec = () => {
      // A transition must not see the token, which would be outdated in a stored context or input.
      fencingTokens.set(info.self, token);
      try {
        const result: unknown = action.exec?.(info, action.params);
        if (result instanceof Promise) result.catch(report);
      } catch (error) {
        report(error);
      }
      fencingTokens.delete(info.self);
    };
    if (parent) exec();
    else scope.actionExecutor({ ...action, exec });
  }
}

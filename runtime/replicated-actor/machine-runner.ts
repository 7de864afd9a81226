/**
 * Runs an application's machine for one term of a leader, when `primary.ts` says so. The machine's
 * state is ahead of the log by at most one entry. Its timers and its invoked actors follow only the
 * committed state, so an event of theirs can be outdated by the time of its turn, and is then dropped.
 */
import type {
  AnyActorRef,
  AnyActorScope,
  AnyEventObject,
  AnyMachineSnapshot,
  ExecutableActionObject,
} from 'xstate';
import type { Clock } from '../../actors/bus/clock.ts';
import type { RunResult } from '../../machines/cluster/replicated-actor/primary.ts';
import {
  BATCH_EVENTS_MAX,
  type Batch,
  type Receipt,
} from '../../protocol/cluster/replicated-actor.ts';
import { messageOf } from '../../protocol/error-message.ts';
import { type FencingToken, fencingTokens } from './fencing-token.ts';
import { type MachineSteps, type Step, withEnded, withoutDeadline } from './machine-steps.ts';
import { QUEUE_EVENTS_MAX } from './outbox.ts';
import { type MachineState, serialise, type Timer } from './stored-machine.ts';

const REASON_CHARS_MAX = 500;
/** An entry takes no further event once its rejections have this size. */
const REJECTIONS_BYTES_MAX = 16_000;
/** Node.js fires a longer timer at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;

type LocalEvent =
  { readonly timer: Timer } | { readonly child: AnyActorRef; readonly event: AnyEventObject };

export interface RunnerOptions {
  readonly steps: MachineSteps;
  readonly scope: AnyActorScope;
  readonly token: FencingToken;
  readonly clock: Clock;
  readonly wall: () => number;
  /** The committed state as text, if there is one. */
  readonly text: string | undefined;
  /** Starts or resumes the machine. */
  readonly begin: () => Step;
  readonly onEventQueued: () => void;
  readonly onError: (message: string) => void;
}

const hasChildEnded = ({ type }: AnyEventObject): boolean =>
  /^xstate\.(done|error)\.actor\./.test(type);

const hasChildFailed = ({ type }: AnyEventObject): boolean =>
  type.startsWith('xstate.error.actor.');

export class MachineRunner {
  readonly #options: RunnerOptions;
  #state: MachineState;
  #effects: ExecutableActionObject[];
  #text: string | undefined;
  readonly #queue: LocalEvent[] = [];
  readonly #timers = new Map<Timer, unknown>();
  /** The invoked actors of the last committed state. */
  #children: AnyActorRef[] = [];

  constructor(options: RunnerOptions) {
    this.#options = options;
    const { state, effects } = options.begin();
    this.#state = state;
    this.#effects = [...effects];
    this.#text = options.text;
    // A deadline that passed without a leader precedes the events that have waited for one.
    this.#armTimers(state.timers);
  }

  get snapshot(): AnyMachineSnapshot {
    return this.#state.snapshot;
  }

  /** Queues an event that an invoked actor has sent back. */
  receive(child: AnyActorRef, event: AnyEventObject): void {
    if (this.#queue.length < QUEUE_EVENTS_MAX || hasChildEnded(event))
      this.#enqueue({ child, event });
    else
      this.#options.onError(
        `${event.type} from ${child.id} was refused: ${QUEUE_EVENTS_MAX} events wait for their commit`,
      );
  }

  /** Processes the waiting events that fit in one entry. */
  run(batches: readonly Batch[]): RunResult {
    for (const local of this.#queue.splice(0, BATCH_EVENTS_MAX)) this.#applyLocal(local);
    if (this.#queue.length > 0) this.#options.onEventQueued();
    const receipts = this.#applyBatches(batches);
    const text = serialise(this.#state);
    const hasChanged = text !== this.#text;
    this.#text = text;
    return { ...(hasChanged && { text }), receipts };
  }

  /** Runs the effects of the entry that has committed. */
  runEffects(): void {
    const { snapshot, timers } = this.#state;
    const { scope, token } = this.#options;
    // A transition must not see the token, which would be outdated in a stored context or input.
    fencingTokens.set(scope.self, token);
    for (const effect of this.#effects.splice(0)) this.#execute(effect);
    fencingTokens.delete(scope.self);
    this.#children = Object.values<AnyActorRef | undefined>(snapshot.children).flatMap(
      (child) => child ?? [],
    );
    this.#armTimers(timers);
  }

  stop(): void {
    this.#armTimers([]);
    for (const child of this.#children.splice(0)) this.#options.scope.stopChild(child);
  }

  #enqueue(local: LocalEvent): void {
    if (this.#queue.push(local) === 1) this.#options.onEventQueued();
  }

  /** Returns the reason if the event is rejected. It then has no effect. */
  #apply(readEvent: () => AnyEventObject): string | undefined {
    try {
      const { state, effects } = this.#options.steps.apply(this.#state, readEvent());
      this.#state = state;
      this.#effects.push(...effects);
      return undefined;
    } catch (error) {
      return messageOf(error).slice(0, REASON_CHARS_MAX);
    }
  }

  #applyLocal(local: LocalEvent): void {
    const state = this.#state;
    const { event } = 'timer' in local ? local.timer : local;
    const failed = 'child' in local && hasChildFailed(event) ? local.child : undefined;
    const report = (reason: string) =>
      this.#options.onError(
        `${failed ? `the invoked actor ${failed.id} failed` : `${event.type} was rejected`}: ${reason}`,
      );
    if ('timer' in local) {
      if (!state.timers.includes(local.timer)) return;
      this.#state = withoutDeadline(state, local.timer);
    } else {
      if (state.snapshot.children[local.child.id] !== local.child) {
        // No `onError` of the machine can receive it, for example if a cleanup function throws.
        if (failed) report(messageOf(event['error']));
        return;
      }
      if (hasChildEnded(event)) this.#state = withEnded(state, local.child.id);
    }
    const reason = state.snapshot.status === 'active' ? this.#apply(() => event) : undefined;
    if (reason !== undefined) report(reason);
  }

  #applyBatches(batches: readonly Batch[]): Receipt[] {
    const receipts: Receipt[] = [];
    let [count, rejectionBytes] = [0, 0];
    const isFull = () => count >= BATCH_EVENTS_MAX || rejectionBytes >= REJECTIONS_BYTES_MAX;
    for (const { session, first, events } of batches) {
      if (isFull()) break;
      const receipt: Receipt = { session, through: first - 1, rejections: [] };
      receipts.push(receipt);
      for (const text of events) {
        if (isFull()) break;
        count += 1;
        receipt.through += 1;
        const reason = text === '' ? undefined : this.#apply(() => JSON.parse(text));
        if (reason === undefined) continue;
        const rejection = { number: receipt.through, reason };
        receipt.rejections.push(rejection);
        rejectionBytes += Buffer.byteLength(JSON.stringify(rejection));
      }
    }
    return receipts;
  }

  #execute(effect: ExecutableActionObject): void {
    const { scope, onError } = this.#options;
    const report = (error: unknown) =>
      onError(`the action ${effect.type} failed after its commit: ${messageOf(error)}`);
    scope.actionExecutor({
      ...effect,
      exec: (info, params) => {
        try {
          const result: unknown = effect.exec?.(info, params);
          if (result instanceof Promise) result.catch(report);
        } catch (error) {
          report(error);
        }
      },
    });
  }

  #armTimers(timers: readonly Timer[]): void {
    const { clock, wall } = this.#options;
    const current = new Set(timers);
    for (const [timer, handle] of this.#timers) {
      if (current.has(timer)) continue;
      clock.clearTimeout(handle);
      this.#timers.delete(timer);
    }
    const nowMs = wall();
    const added = timers.flatMap((timer) =>
      timer.dueMs === undefined || this.#timers.has(timer)
        ? []
        : // A host whose clock is behind must not extend the delay.
          { timer, leftMs: Math.min(timer.dueMs - nowMs, timer.delayMs) },
    );
    for (const { timer, leftMs } of added.sort((a, b) => a.leftMs - b.leftMs))
      this.#arm(timer, leftMs);
  }

  #arm(timer: Timer, leftMs: number): void {
    const delayMs = Math.min(leftMs, TIMER_MS_MAX);
    const onElapsed = () => this.#arm(timer, leftMs - delayMs);
    const isDue = leftMs <= 0;
    this.#timers.set(timer, isDue ? undefined : this.#options.clock.setTimeout(onElapsed, delayMs));
    if (isDue) this.#enqueue({ timer });
  }
}

/** Performs the I/O of the `command` machine, which decides the life cycle of every operator command. */
import { createActor, toPromise } from 'xstate';
import { realClock } from '../../../actors/bus/clock.ts';
import { commandMachine, type Observation } from '../../../machines/district/operator/command.ts';
import { assert } from '../../../protocol/assert.ts';
import type { Obstacle } from '../../../protocol/district/status/obstacle.ts';
import type { SuggestedCommand } from '../../../protocol/suggested-command.ts';
import { OperatorError, UnknownOutcomeError } from '../../files/operator-error.ts';

export const POLL_INTERVAL_MS = 50;

/** A connection to a district or a cabinet. */
export interface Link {
  /** Resolves when a command can be prepared. */
  join(): Promise<void>;
  /** Returns the obstacle that concerns every target. */
  findObstacle?(): Obstacle | undefined;
}

/** The `connect` of a command that opens its connection only to send. */
export const withoutLink = (use: (link: Link) => Promise<void>): Promise<void> =>
  use({ join: async () => {} });

/** What a command supplies: its entry, its targets and the test for its effect. */
export interface Dispatch<R> {
  /** Resolves when the command is in force. Absent if the command only reads. */
  readonly send?: () => Promise<unknown>;
  readonly targets?: readonly string[];
  /** Timeout for the effect, from the commit. */
  readonly limitMs?: number;
  /** Tests the effect at one target. Called from the commit until the wait for that target ends. */
  readonly observe?: (target: string, elapsedMs: number) => Observation;
  /** Returns the result so far. Called only after the commit. */
  readonly result: () => R;
  /** Runs after the wait, while the link is open, and only until the command is interrupted. */
  readonly followUp?: () => Promise<void>;
  /** The commands that restore the previous state, if there are any. */
  readonly undo?: readonly SuggestedCommand[];
}

export interface OperatorCommand<L extends Link, R> {
  /** Opens a link, and closes it when `use` has ended. */
  readonly connect: (use: (link: L) => Promise<void>) => Promise<void>;
  readonly prepare: (link: L) => Dispatch<R> | Promise<Dispatch<R>>;
}

export interface RunOptions<R> {
  /** Interrupts the command. */
  readonly signal?: AbortSignal;
  readonly onCommitted?: (result: R) => void;
  readonly onObstacle?: (obstacle: Obstacle) => void;
  /** Called once for each target, when the wait for it ends. */
  readonly onSettled?: (result: R, target: string) => void;
  readonly formatUndo?: (undo: readonly SuggestedCommand[]) => string;
}

/** How a command has ended that is in force. */
export interface Ending<R> {
  readonly result: R;
  readonly isPending: boolean;
  /** The obstacles that were last observed. */
  readonly obstacles: readonly Obstacle[];
  readonly undo: readonly SuggestedCommand[];
}

/**
 * Runs a command to its end. Throws an `UnknownOutcomeError` if it was sent and may still take
 * effect, and an `OperatorError` if it was refused, or interrupted before it was sent.
 */
export const runCommand = async <L extends Link, R>(
  { connect, prepare }: OperatorCommand<L, R>,
  { signal, onCommitted, onObstacle, onSettled, formatUndo }: RunOptions<R> = {},
): Promise<Ending<R>> => {
  const actor = createActor(commandMachine, { clock: realClock });
  const ended = toPromise(actor);
  let link: L | undefined;
  let dispatch: Dispatch<R> | undefined;
  let error: unknown;
  let timer: unknown;
  let committedMs = 0;
  let ending: Ending<R> | undefined;
  const isActive = () => actor.getSnapshot().status === 'active';
  const send: typeof actor.send = (event) => void (isActive() && actor.send(event));
  const attempt = async (step: () => unknown) => {
    try {
      await step();
    } catch (thrown) {
      error ??= isActive() ? thrown : undefined;
      send({ type: 'command.failed', isUnknown: thrown instanceof UnknownOutcomeError });
    }
  };
  const observe = () => {
    send({ type: 'district.observed', obstacle: link?.findObstacle?.() });
    const snapshot = actor.getSnapshot();
    const test = dispatch?.observe;
    if (!test || !snapshot.matches('awaitingEffect')) return;
    const at = realClock.now();
    const waiting = snapshot.context.targets.filter(({ status }) => status === 'waiting');
    const targets = Object.fromEntries(waiting.map(({ id }) => [id, test(id, at - committedMs)]));
    send({ type: 'targets.observed', at, targets });
  };
  const poll = () => {
    timer = realClock.setTimeout(poll, POLL_INTERVAL_MS);
    void attempt(observe);
  };
  actor.on('prepare.due', () =>
    attempt(async () => {
      assert(link, 'a command is prepared only after it has joined');
      dispatch = await prepare(link);
      const { targets = [], limitMs = 0 } = dispatch;
      send({ type: 'prepare.succeeded', targets, limitMs });
    }),
  );
  actor.on('send.due', () =>
    attempt(async () => {
      await dispatch?.send?.();
      committedMs = realClock.now();
      send({ type: 'send.succeeded' });
      observe();
    }),
  );
  actor.on('command.committed', () => dispatch?.send && onCommitted?.(dispatch.result()));
  actor.on('obstacle.found', ({ obstacle }) => onObstacle?.(obstacle));
  actor.on('target.settled', ({ target }) => dispatch && onSettled?.(dispatch.result(), target));

  const conclude = async (): Promise<void> => {
    const { outcome, targets, obstacle } = actor.getSnapshot().context;
    if (!dispatch || (outcome !== 'done' && outcome !== 'pending')) return;
    if (!signal?.aborted) await Promise.race([dispatch.followUp?.(), interrupted]);
    const obstacles = [obstacle ?? [], ...targets.map((target) => target.obstacle ?? [])].flat();
    const { result, undo = [] } = dispatch;
    ending = { result: result(), isPending: outcome === 'pending', obstacles, undo };
  };
  const interrupt = () => send({ type: 'command.interrupted' });
  const interrupted = new Promise((resolve) => signal?.addEventListener('abort', resolve));
  actor.start();
  signal?.addEventListener('abort', interrupt);
  if (signal?.aborted) interrupt();
  poll();
  const connection = connect(async (opened) => {
    link = opened;
    if (isActive()) void attempt(() => opened.join().then(() => send({ type: 'join.succeeded' })));
    await ended;
    await conclude();
  });
  void attempt(() => connection);
  await ended;
  realClock.clearTimeout(timer);
  signal?.removeEventListener('abort', interrupt);
  // Closing the link ends all retries. An interrupt does not wait for a link that is still opening.
  if (link) await connection.catch((thrown) => Promise.reject(error ?? thrown));
  if (ending) return ending;
  const { outcome } = actor.getSnapshot().context;
  if (outcome === 'cancelled') throw new OperatorError('interrupted: nothing was sent');
  if (outcome === 'failed') throw error;
  const cause = error instanceof Error ? error.message : INTERRUPTED_WHILE_SENDING;
  const undo = dispatch?.undo?.length ? formatUndo?.(dispatch.undo) : undefined;
  throw new UnknownOutcomeError(undo === undefined ? cause : `${cause}\n${undo}`);
};

const INTERRUPTED_WHILE_SENDING =
  'interrupted after the command was sent, so it is unknown whether it is in force';

/**
 * The life cycle of every operator command: joining, sending, awaiting the effect, ended. The machine
 * belongs to the command's process, so it is not one of a node's machines.
 *
 * Safety: `send.due` is emitted only on entry to `sending`, and an interrupt ends the machine in every
 * state. So nothing is sent after Ctrl-C, and the outcome says how far the command got. An obstacle
 * never prevents sending and withdraws nothing: it can only end the wait for its own target.
 */
import { assertEvent, assign, emit, enqueueActions, setup } from 'xstate';
import type { Obstacle } from '../../../protocol/district/status/obstacle.ts';

/**
 * How long an obstacle that needs a person must last before it ends a wait. A report may predate the
 * command, and some commands succeed on receipt, whatever the lamps show.
 */
const GRACE_MS = 3_000;
/** A peer, or the command itself, may be about to end a wait at start-up. */
const STARTUP_GRACE_MS = 10_000;

/** What a command sees at one target. `failed` means that the effect can no longer be expected. */
export interface Observation {
  readonly status: 'waiting' | 'done' | 'failed';
  readonly obstacle?: Obstacle | undefined;
}

interface Target {
  readonly id: string;
  readonly status: Observation['status'];
  readonly obstacle: Obstacle | null;
  /** When the obstacle was first observed. */
  readonly sinceMs: number;
}

/**
 * `done` and `pending` commands are in force, and an `unknown` one may be. A `cancelled` command was
 * not sent. A `failed` one has ended with an error.
 */
export type Outcome = 'done' | 'pending' | 'unknown' | 'cancelled' | 'failed';

interface Context {
  readonly targets: readonly Target[];
  readonly limitMs: number;
  /** The obstacle that concerns the whole district. */
  readonly obstacle: Obstacle | null;
  readonly outcome: Outcome | null;
}

export type CommandEvent =
  | { type: 'join.succeeded' }
  | { type: 'prepare.succeeded'; targets: readonly string[]; limitMs: number }
  | { type: 'send.succeeded' }
  | { type: 'command.failed'; isUnknown: boolean }
  | { type: 'command.interrupted' }
  | { type: 'district.observed'; obstacle?: Obstacle | undefined }
  | { type: 'targets.observed'; at: number; targets: Readonly<Record<string, Observation>> };

/** What the operator is told while the command runs. */
export type Progress =
  | { type: 'command.committed' }
  | { type: 'obstacle.found'; obstacle: Obstacle; target?: string }
  | { type: 'target.settled'; target: string };

/** A cause may contain a countdown, so the remedy shows whether the diagnosis has changed. */
const isNew = (obstacle: Obstacle | null, former: Obstacle | null): obstacle is Obstacle =>
  obstacle !== null && (obstacle.kind !== former?.kind || obstacle.remedy !== former.remedy);

const isWaiting = ({ status }: Target): boolean => status === 'waiting';

const updateTarget = (target: Target, observation: Observation, at: number): Target => {
  const { status, obstacle = null } = observation;
  const sinceMs = isNew(obstacle, target.obstacle) ? at : target.sinceMs;
  const graceMs = obstacle?.kind === 'startUp' ? STARTUP_GRACE_MS : GRACE_MS;
  const isBlocked = status === 'waiting' && obstacle?.needsPerson && at - sinceMs >= graceMs;
  return { id: target.id, status: isBlocked ? 'failed' : status, obstacle, sinceMs };
};

/**
 * The life cycle of an operator command. It emits requests to prepare and to send the command, and
 * expects an event with the outcome of each. It emits the progress, and ends with an `outcome`.
 */
export const commandMachine = setup({
  types: {} as {
    context: Context;
    events: CommandEvent;
    emitted: { type: 'prepare.due' } | { type: 'send.due' } | Progress;
  },
  delays: { limit: ({ context }) => context.limitMs },
  guards: {
    isUnknown: ({ event }) => {
      assertEvent(event, 'command.failed');
      return event.isUnknown;
    },
    areAllDone: ({ context }) => context.targets.every(({ status }) => status === 'done'),
    areAllSettled: ({ context }) => !context.targets.some(isWaiting),
  },
  actions: {
    requestPreparation: emit({ type: 'prepare.due' }),
    requestSend: emit({ type: 'send.due' }),
    reportCommit: emit({ type: 'command.committed' }),
    recordOutcome: assign((_, params: { outcome: Outcome }) => params),
    recordTargets: assign(({ event }) => {
      assertEvent(event, 'prepare.succeeded');
      const target = { status: 'waiting', obstacle: null, sinceMs: 0 } as const;
      return { limitMs: event.limitMs, targets: event.targets.map((id) => ({ id, ...target })) };
    }),
    observeDistrict: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'district.observed');
      const { obstacle = null } = event;
      enqueue.assign({ obstacle });
      if (isNew(obstacle, context.obstacle)) enqueue.emit({ type: 'obstacle.found', obstacle });
    }),
    observeTargets: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'targets.observed');
      const targets = context.targets.map((former) => {
        const observation = event.targets[former.id];
        if (!observation || !isWaiting(former)) return former;
        const next = updateTarget(former, observation, event.at);
        const { id: target, obstacle } = next;
        if (isNew(obstacle, former.obstacle))
          enqueue.emit({ type: 'obstacle.found', obstacle, target });
        if (!isWaiting(next)) enqueue.emit({ type: 'target.settled', target });
        return next;
      });
      enqueue.assign({ targets });
    }),
    reportUnsettled: enqueueActions(({ context, enqueue }) => {
      for (const { id } of context.targets.filter(isWaiting))
        enqueue.emit({ type: 'target.settled', target: id });
    }),
  },
}).createMachine({
  id: 'command',
  description: 'The life cycle of an operator command.',
  context: { targets: [], limitMs: 0, obstacle: null, outcome: null },
  initial: 'joining',
  on: {
    'district.observed': {
      description: 'Names a new obstacle of the whole district.',
      actions: 'observeDistrict',
    },
  },
  states: {
    joining: {
      description: 'Nothing has been sent.',
      initial: 'connecting',
      on: {
        'command.interrupted': {
          description: 'Ctrl-C: the command is never sent.',
          target: 'ended',
          actions: { type: 'recordOutcome', params: { outcome: 'cancelled' } },
        },
        'command.failed': {
          description: 'The district is out of reach, or the command is invalid.',
          target: 'ended',
          actions: { type: 'recordOutcome', params: { outcome: 'failed' } },
        },
      },
      states: {
        connecting: {
          description: 'Connects to the district or the cabinet.',
          on: {
            'join.succeeded': { description: 'The state is known.', target: 'preparing' },
          },
        },
        preparing: {
          description: 'Builds and validates the entry.',
          entry: 'requestPreparation',
          on: {
            'prepare.succeeded': {
              description: 'The entry and its targets are known.',
              target: '#command.sending',
              actions: 'recordTargets',
            },
          },
        },
      },
    },
    sending: {
      description: 'The command is on its way, and may be committed at any time.',
      entry: 'requestSend',
      on: {
        'send.succeeded': {
          description: 'The command is in force.',
          target: 'awaitingEffect',
          actions: 'reportCommit',
        },
        'command.interrupted': {
          description: 'Ctrl-C: no retry follows, but an earlier attempt may have arrived.',
          target: 'ended',
          actions: { type: 'recordOutcome', params: { outcome: 'unknown' } },
        },
        'command.failed': [
          {
            description: 'Neither committed nor refused in time.',
            guard: 'isUnknown',
            target: 'ended',
            actions: { type: 'recordOutcome', params: { outcome: 'unknown' } },
          },
          {
            description: 'The command was refused.',
            target: 'ended',
            actions: { type: 'recordOutcome', params: { outcome: 'failed' } },
          },
        ],
      },
    },
    awaitingEffect: {
      description: 'The command is in force. Waits for its effect at each target.',
      always: [
        {
          description: 'Every target has followed.',
          guard: 'areAllDone',
          target: 'ended',
          actions: { type: 'recordOutcome', params: { outcome: 'done' } },
        },
        {
          description: 'No target is worth waiting for.',
          guard: 'areAllSettled',
          target: 'ended',
          actions: { type: 'recordOutcome', params: { outcome: 'pending' } },
        },
      ],
      after: {
        limit: {
          description: 'Timeout: the command stays in force.',
          target: 'ended',
          actions: ['reportUnsettled', { type: 'recordOutcome', params: { outcome: 'pending' } }],
        },
      },
      on: {
        'targets.observed': {
          description: 'Reports each new obstacle, and each target whose wait ends.',
          actions: 'observeTargets',
        },
        'command.interrupted': {
          description: 'Ctrl-C: only the wait ends.',
          target: 'ended',
          actions: ['reportUnsettled', { type: 'recordOutcome', params: { outcome: 'pending' } }],
        },
        'command.failed': {
          description: 'The connection has failed.',
          target: 'ended',
          actions: { type: 'recordOutcome', params: { outcome: 'failed' } },
        },
      },
    },
    ended: { description: 'The context has the outcome.', type: 'final' },
  },
});

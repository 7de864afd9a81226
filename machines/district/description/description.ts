/**
 * Keeps a node on the description of its intersection that the district has agreed on.
 *
 * An incarnation runs one description from start to end. When the agreed description changes, the
 * machine requests a restart, which the other nodes and the lamp driver handle like any crash. No
 * machine therefore ever mixes two descriptions, and a power cut is just another restart: the new
 * incarnation selects its description from its stored log and its file (`description-choice.ts`).
 *
 * Safety: the lamps actor passes sequences on only while `description.checked` allows greens. This
 * machine receives each replicated state before the machines that command lamps, and the bus is a
 * FIFO queue, so a block precedes every sequence that is computed from that state.
 * `commands/intersection-change.ts` has the argument for a shared intersection's changeover.
 *
 * Rejected alternative: passing a new description to the running machines. Each would have to
 * convert its greens, calls and estimates, on a path that is rarely exercised.
 */
import { assertEvent, assign, emit, enqueueActions, not, setup } from 'xstate';
import type { Lamp, Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import type { Changeover } from '../../../protocol/district/log/intersection-change.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import {
  type LossStatus,
  mayHaveLostOrder,
} from '../../../protocol/district/status/startup-status.ts';
import { findChangeover } from '../commands/changeovers.ts';
import type { AgreedDescription } from './description-choice.ts';
import {
  compareWithState,
  createDescriptions,
  type Descriptions,
  describeDifference,
  isOutdated,
  isSameAgreement,
} from './description-state.ts';

/**
 * Time for which the agreed description must be stable before a restart, so that a node that
 * replays the log does not restart for each past change.
 */
const RESTART_DELAY_MS = 300;
const CONFIRMATION_RETRY_MS = 1_000;
/** Validity of the command that ends the greens of a wrong file. The driver then keeps flashing. */
const FLASH_MS = 60_000;

export interface DescriptionInput {
  readonly id: string;
  readonly store: string;
  readonly incarnation: number;
  /** The description in the node's district file, or null for a node without lamps. */
  readonly file: Intersection | null;
  /** Defaults to the file. */
  readonly agreed?: AgreedDescription;
  /** True if another cluster of the district has retired the node's store. */
  readonly isRetired?: boolean;
}

export interface Context {
  readonly id: string;
  readonly incarnation: number;
  readonly descriptions: Descriptions | null;
  readonly changeover: Changeover | null;
  /** The id of the changeover whose red time is being measured or confirmed. */
  readonly timedChange: string | null;
  readonly hasDriver: boolean;
  /** The start-up status, if it forbids greens. */
  readonly loss?: LossStatus | undefined;
  readonly display: 'red' | 'outOfService' | 'moving';
  /** The time of the last comparison with the district. */
  readonly comparedAt: number;
  /** Set by an event that may call for a restart, and cleared when the restart delay starts. */
  readonly hasRestartCause: boolean;
}

export type Events =
  | FactOf<'startup.changed' | 'startup.supplied' | 'merge.retired'>
  | FactOf<'membership.settled' | 'enrolment.refused' | 'node.fileChanged'>
  | FactOf<'replica.committed' | 'replica.restored' | 'lamps.ready' | 'lamps.lost' | 'lamps.shown'>;

const classifyDisplay = (lamps: Lamps): Context['display'] => {
  const showsOnly = (...allowed: Lamp[]) =>
    Object.values(lamps).every((lamp) => allowed.includes(lamp));
  if (showsOnly('red', 'flashingRed')) return 'red';
  return showsOnly('flashingRed', 'flashingAmber', 'dark') ? 'outOfService' : 'moving';
};

const runsAgreed = ({ descriptions }: Context): boolean =>
  descriptions?.choice.allowsGreen === true &&
  descriptions.objection === null &&
  !descriptions.isContradicted &&
  !descriptions.isRetiredElsewhere;

/** A changeover withholds leases, which does not stop a node that has become the only one. */
const awaitsOtherCabinets = ({ descriptions }: Context): boolean =>
  descriptions?.agreed.isChangingOver === true && !isShared(descriptions.choice.running);

/**
 * The driver counts as connected only while it has the running description. The driver of a single
 * node may flash amber instead of red, and shows its own all-red before the first green.
 */
const isRedForChangeover = (context: Context): boolean => {
  const { id, changeover, hasDriver, display } = context;
  const isRed = display === 'red' || (display === 'outOfService' && awaitsOtherCabinets(context));
  return changeover?.waiting.includes(id) === true && runsAgreed(context) && hasDriver && isRed;
};

/** True if the driver may hold a sequence that the district does not stand behind. */
const isDisowned = ({ isWrongFile, isContradicted, isRetiredElsewhere, objection }: Descriptions) =>
  isWrongFile || isContradicted || isRetiredElsewhere || objection === 'retired';

const buildReport = (descriptions: Descriptions | null): Emitted => {
  const reason = descriptions && describeDifference(descriptions);
  return { type: 'description.compared', ...(reason !== null && { reason }) };
};

const withDescriptions = ({ descriptions }: Context, fields: Partial<Descriptions>) => ({
  descriptions: descriptions && { ...descriptions, ...fields },
});

/**
 * Blocks greens while the node does not run the agreed description (`description.checked`), requests
 * a restart when that description changes (`description.outdated`), and confirms changeovers.
 */
export const descriptionMachine = setup({
  types: {} as { input: DescriptionInput; context: Context; events: Events; emitted: Emitted },
  delays: {
    restart: RESTART_DELAY_MS,
    clearance: ({ context }) => context.changeover?.redMs ?? 0,
    retry: CONFIRMATION_RETRY_MS,
  },
  guards: {
    hasIntersection: ({ context }) => context.descriptions !== null,
    allowsGreen: ({ context }) =>
      runsAgreed(context) && !awaitsOtherCabinets(context) && context.loss === undefined,
    mustEndGreens: ({ context: { descriptions, display } }) =>
      descriptions !== null && isDisowned(descriptions) && display !== 'outOfService',
    hasRestartCause: ({ context }) => context.hasRestartCause,
    isOutdated: ({ context: { descriptions } }) =>
      descriptions !== null && isOutdated(descriptions),
    isRedForChangeover: ({ context }) => isRedForChangeover(context),
    isRedInterrupted: ({ context }) =>
      !isRedForChangeover(context) || context.changeover?.id !== context.timedChange,
    forbidsGreen: not('allowsGreen'),
  },
  actions: {
    compareWithState: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const { state, index, term, at } = event;
      const before = context.descriptions;
      if (!state || !before) return;
      const changeover = findChangeover(state, before.file.id) ?? null;
      const descriptions = compareWithState(before, { state, index, term });
      if (changeover !== context.changeover) enqueue.assign({ changeover });
      if (descriptions === before) return;
      const hasRestartCause = !isSameAgreement(before.agreed, descriptions.agreed);
      enqueue.assign({ descriptions, hasRestartCause, comparedAt: at });
      enqueue.emit(buildReport(descriptions));
    }),
    recordContradiction: assign(({ context, event }) => {
      assertEvent(event, 'startup.supplied');
      const { isContradicted, at: comparedAt } = event;
      return { ...withDescriptions(context, { isContradicted }), comparedAt };
    }),
    recordRetirement: assign(({ context, event }) => ({
      ...withDescriptions(context, { isRetiredElsewhere: true }),
      comparedAt: event.at,
    })),
    recordRefusal: assign(({ context, event }) => {
      assertEvent(event, 'enrolment.refused');
      return withDescriptions(context, { refusal: event.reason });
    }),
    /** A new file causes a restart only if the lamps cannot run with the present description. */
    recordFile: assign(({ context, event }) => {
      assertEvent(event, 'node.fileChanged');
      return {
        ...withDescriptions(context, { file: event.intersection }),
        hasRestartCause: !context.hasDriver || !runsAgreed(context),
      };
    }),
    recordLoss: assign(({ event }) => {
      assertEvent(event, 'startup.changed');
      return { loss: mayHaveLostOrder(event.status) ? event.status : undefined };
    }),
    recordDriver: assign({ hasDriver: true }),
    /** A mismatch may mean that only the lamp driver was restarted with a new file. */
    recordDriverLoss: assign(({ context, event }) => {
      assertEvent(event, 'lamps.lost');
      const hasRestartCause = context.hasRestartCause || event.code === 'descriptionMismatch';
      return { hasDriver: false, hasRestartCause };
    }),
    recordDisplay: assign(({ event }) => {
      assertEvent(event, 'lamps.shown');
      return { display: classifyDisplay(event.lamps) };
    }),
    reportDifference: emit(({ context }) => buildReport(context.descriptions)),
    allowGreens: emit({ type: 'description.checked' as const, allowsGreen: true }),
    blockGreens: emit({ type: 'description.checked' as const, allowsGreen: false }),
    endGreens: emit(({ context }) => {
      const flash = { lamps: 'red' as const, untilMs: context.comparedAt + FLASH_MS };
      return { type: 'lamps.show' as const, notAfterMs: flash.untilMs, timelines: {}, flash };
    }),
    clearRestartCause: assign({ hasRestartCause: false }),
    requestRestart: emit({ type: 'description.outdated' as const }),
    recordTimedChange: assign({ timedChange: ({ context }) => context.changeover?.id ?? null }),
    confirmChangeover: enqueueActions(
      ({ context: { id: node, incarnation, changeover }, enqueue }) => {
        if (!changeover) return;
        const { id: change, intersection } = changeover;
        const command = { kind: 'order.ready' as const, intersection, node, incarnation, change };
        enqueue.emit({ type: 'replica.request', owner: 'description', ticket: 1, command });
      },
    ),
  },
}).createMachine({
  id: 'description',
  description: 'Keeps the node on the intersection description that the district agreed on.',
  context: ({ input: { id, store, incarnation, file, agreed, isRetired = false } }) => ({
    id,
    incarnation,
    descriptions: file && {
      ...createDescriptions(
        { node: id, store },
        file,
        agreed ?? { intersection: file, index: 0, term: 0 },
      ),
      isRetiredElsewhere: isRetired,
    },
    changeover: null,
    timedChange: null,
    hasDriver: false,
    display: 'outOfService',
    comparedAt: 0,
    hasRestartCause: false,
  }),
  initial: 'unsettled',
  on: {
    'node.fileChanged': {
      description: 'Stores the changed district file and reports any difference.',
      actions: ['recordFile', 'reportDifference'],
    },
    'merge.retired': {
      description: 'The district has retired this node, outside the log that it follows.',
      actions: 'recordRetirement',
    },
    'startup.changed': {
      description: 'Records whether the cabinet may have lost an order.',
      actions: 'recordLoss',
    },
    'lamps.ready': { description: 'The lamp driver has connected.', actions: 'recordDriver' },
    'lamps.lost': { description: 'The lamp driver has disconnected.', actions: 'recordDriverLoss' },
    'lamps.shown': {
      description: 'Records whether the lamps are red, flashing or cycling.',
      actions: 'recordDisplay',
    },
  },
  states: {
    unsettled: {
      description: 'The duplicate id check is running, or the node has no lamps.',
      on: {
        'membership.settled': {
          description: 'The duplicate id check has passed.',
          guard: 'hasIntersection',
          target: 'tracking',
        },
      },
    },
    tracking: {
      description: 'Compares the running description with the agreed one.',
      type: 'parallel',
      entry: 'reportDifference',
      on: {
        'replica.committed': {
          description: 'Reads the agreed description from the replicated state.',
          actions: 'compareWithState',
        },
        'replica.restored': {
          description: 'Reads the agreed description from the replicated state.',
          actions: 'compareWithState',
        },
        'enrolment.refused': {
          description: 'Reports why the leader rejected this node.',
          actions: ['recordRefusal', 'reportDifference'],
        },
        'startup.supplied': {
          description: 'Records whether a peer has another description.',
          actions: ['recordContradiction', 'reportDifference'],
        },
      },
      states: {
        greens: {
          description: 'Whether the node may show greens.',
          initial: 'checking',
          states: {
            checking: {
              description: 'Makes the initial decision.',
              always: [
                {
                  description: 'The running description allows greens.',
                  guard: 'allowsGreen',
                  target: 'allowed',
                },
                {
                  description:
                    'The description differs, a changeover is pending, or an order may be lost.',
                  target: 'blocked',
                },
              ],
            },
            allowed: {
              description: 'The node runs the agreed description, or a stricter one.',
              entry: 'allowGreens',
              always: [
                {
                  description:
                    'The file is wrong, or the node is retired: ends the greens in red flash.',
                  guard: 'mustEndGreens',
                  target: 'blocked',
                  actions: 'endGreens',
                },
                {
                  description:
                    'The description differs, a changeover is pending, or an order may be lost.',
                  guard: 'forbidsGreen',
                  target: 'blocked',
                },
              ],
            },
            blocked: {
              description: 'Only flash and dark commands reach the lamp driver.',
              entry: 'blockGreens',
              always: {
                description: 'The running description allows greens.',
                guard: 'allowsGreen',
                target: 'allowed',
              },
            },
          },
        },
        restart: {
          description: 'Restarts the node when its description is outdated.',
          initial: 'idle',
          states: {
            idle: {
              description: 'No restart is pending.',
              always: {
                description: 'The node may need another description.',
                guard: 'hasRestartCause',
                target: 'pending',
              },
            },
            pending: {
              description: 'Waits until the agreed description is stable.',
              entry: 'clearRestartCause',
              always: {
                description: 'Another change restarts the debounce delay.',
                guard: 'hasRestartCause',
                target: 'pending',
                reenter: true,
              },
              after: {
                restart: [
                  {
                    description: 'Debounce delay: requests a restart.',
                    guard: 'isOutdated',
                    target: 'idle',
                    actions: 'requestRestart',
                  },
                  {
                    description: 'Debounce delay: the description is still current.',
                    target: 'idle',
                  },
                ],
              },
            },
          },
        },
        changeover: {
          description: 'Confirms the all-red before a new description takes effect.',
          initial: 'idle',
          states: {
            idle: {
              description: 'There is no all-red to confirm.',
              always: {
                description: 'A changeover awaits this node, whose greens have ended.',
                guard: 'isRedForChangeover',
                target: 'red',
              },
            },
            red: {
              description: 'The driver has loaded the new description, and shows red.',
              entry: 'recordTimedChange',
              always: {
                description: 'The red was interrupted, or this changeover is over.',
                guard: 'isRedInterrupted',
                target: 'idle',
              },
              initial: 'clearing',
              states: {
                clearing: {
                  description: 'Times the red clearance.',
                  after: {
                    clearance: {
                      description: 'The red clearance time has elapsed.',
                      target: 'confirming',
                    },
                  },
                },
                confirming: {
                  description: 'Proposes a log entry that confirms the red.',
                  entry: 'confirmChangeover',
                  after: {
                    retry: {
                      description: 'Retry interval: repeats the proposal.',
                      target: 'confirming',
                      reenter: true,
                    },
                  },
                },
              },
            },
          },
        },
      },
    },
  },
});

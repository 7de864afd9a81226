/**
 * Enrolment: registers a node and its intersection description in the replicated state, and
 * registers it again if it is removed. The description is the one that the district has agreed on,
 * as far as the node knows. If the leader has another, the node stays in the cluster, learns that
 * description from the log and restarts (`description.ts`). After any other
 * rejection, it reports the reason and leaves the view.
 *
 * A node that is retired, or that the agreed description does not name, also stays in the view: its
 * vote may be needed to remove it from the voters, and an operator's change may name it later.
 * So does a node that waits for its district, until the log contains its intersection: a registration
 * would offer its file.
 *
 * To spare a narrow link, the node does not propose while an entry that it has yet to apply may be
 * its registration: an entry of its stored log, or the one that the leader has accepted.
 * A proposal without a response is repeated, because it may have been lost.
 */

import { and, assertEvent, assign, emit, not, setup } from 'xstate';
import { ROSTER_DIFFERS } from '../../../protocol/cluster/refusal-codes.ts';
import { isRetired } from '../../../protocol/cluster/roster.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Intersection, Link } from '../../../protocol/district/district.ts';
import type { Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import { decodeCommand } from '../../../protocol/district/log/decoded-command.ts';
import type { Command, Member, State } from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { type StatusInput, type StoreStatus, withholdsFile } from './startup-status.ts';

export interface EnrolmentInput extends StatusInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  readonly intersection: Intersection | null;
  readonly links: readonly Link[];
  /** True if the node is an observer, which never requests membership. */
  readonly isObserver?: boolean;
  /** The features that the node and its cabinet support (`protocol/district/log/features.ts`). */
  readonly features?: readonly string[];
  /** The last log entry that may be this node's registration and is not applied yet, or 0. */
  readonly pendingIndex?: number;
}

export type Events = FactOf<
  | 'election.elected'
  | 'replica.committed'
  | 'replica.restored'
  | 'replica.answered'
  | 'contract.changed'
  | 'lamps.ready'
>;

export interface Context extends Omit<EnrolmentInput, keyof StatusInput> {
  readonly status: StoreStatus;
  /** True while the connected lamp driver cannot carry out flash and dark orders. */
  readonly lacksOverrides?: boolean;
}

const TICKET = 1;
/** Limits the wait for an entry, in retry intervals, because a new leader may have discarded it. */
const COMMIT_RETRIES_MAX = 5;

const toMember = ({
  id,
  store,
  intersection,
  links,
  features,
  lacksOverrides,
}: Context): Member => ({
  node: id,
  store,
  ...(intersection && { intersection }),
  links: [...links],
  ...(features && {
    features: features.filter((feature) => !(lacksOverrides && feature === 'lampOverrides')),
  }),
});

const isSame = (a: Member | undefined, b: Member) => canonicalJson(a) === canonicalJson(b);

const isMember = (input: Context, { members }: Pick<State, 'members'>) =>
  isSame(
    members.find(({ node }) => node === input.id),
    toMember(input),
  );

/**
 * Registers the node and its intersection in the replicated state, retrying until the entry is
 * committed. Emits `enrolment.enrolled`, or `enrolment.refused` if the leader rejects the node.
 */
export const enrolmentMachine = setup({
  types: {} as {
    input: EnrolmentInput;
    context: Context;
    events: Events;
    emitted: Emitted;
  },
  delays: {
    retry: ({ context }) => context.timing.retryMs,
    commitTimeout: ({ context }) => COMMIT_RETRIES_MAX * context.timing.retryMs,
  },
  guards: {
    isWaitingForDistrict: ({ context }) => withholdsFile(context.status),
    isParticipant: ({ context }) => context.isObserver !== true,
    isAdmitted: ({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      if (event.type === 'replica.restored') return isMember(context, event.state);
      if (event.command.kind !== 'district.admit') return false;
      if (event.command.node !== context.id) return false;
      const { kind: _, ...member } = event.command;
      return isSame(member, toMember(context));
    },
    isDismissed: ({ context, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      if (event.type === 'replica.restored') return !isMember(context, event.state);
      const command = decodeCommand(event.command);
      if (command.kind === 'member.dismiss' || command.kind === 'roster.retire')
        return command.node === context.id;
      // A log that is replayed may hold a later registration, such as that of a spare board.
      if (command.kind !== 'member.admit') return false;
      const { kind: _, ...member } = command;
      return member.node === context.id && !isSame(member, toMember(context));
    },
    isExcluded: ({ context: { id, store, intersection, status }, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const { state } = event;
      if (!state) return false;
      const agreed = intersection && descriptionOf(state, intersection.id);
      if (isRetired(state, { node: id, store })) return true;
      return agreed ? !nodesOf(agreed).includes(id) : withholdsFile(status);
    },
    hasDriverChanged: ({ context, event }) => {
      assertEvent(event, 'lamps.ready');
      return (event.canOverride === false) !== (context.lacksOverrides === true);
    },
    isRejected: ({ event }) => {
      assertEvent(event, 'replica.answered');
      const isFinal =
        event.code === undefined ? event.problems.length > 0 : event.code !== ROSTER_DIFFERS;
      return event.owner === 'enrolment' && isFinal && !event.transient;
    },
    isAccepted: ({ event }) => {
      assertEvent(event, 'replica.answered');
      return event.owner === 'enrolment' && event.index !== undefined;
    },
    hasPendingEntry: ({ context }) =>
      context.isObserver !== true && (context.pendingIndex ?? 0) > 0,
    isPendingEntryApplied: ({ context: { pendingIndex = 0 }, event }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      return event.index >= pendingIndex;
    },
    isEligible: not('isExcluded'),
    isStillUnregistered: and(['isPendingEntryApplied', 'isEligible']),
  },
  actions: {
    requestAdmission: emit(({ context }) => {
      const command: Command = { kind: 'district.admit', ...toMember(context) };
      return { type: 'replica.request' as const, owner: 'enrolment', ticket: TICKET, command };
    }),
    recordDriver: assign(({ event }) => {
      assertEvent(event, 'lamps.ready');
      return { lacksOverrides: event.canOverride === false };
    }),
    recordPendingEntry: assign(({ event }) => {
      assertEvent(event, 'replica.answered');
      return { pendingIndex: event.index ?? 0 };
    }),
    reportEnrolled: emit({ type: 'enrolment.enrolled' as const }),
    reportRejected: emit(({ event }) => {
      assertEvent(event, 'replica.answered');
      return { type: 'enrolment.refused' as const, reason: event.problems.join('; ') };
    }),
  },
}).createMachine({
  id: 'enrolment',
  description: 'Registers the node and its intersection in the replicated state.',
  context: ({ input: { status = 'unverified', ...input } }) => ({ ...input, status }),
  initial: 'waiting',
  on: {
    'contract.changed': {
      description: 'Applies new timing parameters.',
      actions: assign({ timing: ({ event }) => event.timing }),
    },
    'lamps.ready': {
      description: 'Records whether the lamp driver supports overrides.',
      guard: 'hasDriverChanged',
      actions: 'recordDriver',
    },
    'replica.restored': {
      description: 'The node is retired, or its intersection does not name it.',
      guard: 'isExcluded',
      target: '.excluded',
    },
    'replica.committed': {
      description: 'The node is retired, or its intersection does not name it.',
      guard: 'isExcluded',
      target: '.excluded',
    },
  },
  states: {
    waiting: {
      description: 'Waits for a leader.',
      always: {
        description: 'The node must not offer its file.',
        guard: 'isWaitingForDistrict',
        target: 'excluded',
      },
      on: {
        'replica.restored': {
          description: 'The snapshot contains this registration.',
          guard: 'isAdmitted',
          target: 'enrolled',
        },
        'replica.committed': {
          description: 'The registration is committed.',
          guard: 'isAdmitted',
          target: 'enrolled',
        },
        'election.elected': [
          {
            description: 'A leader is known, and the stored log may contain the registration.',
            guard: 'hasPendingEntry',
            target: 'applying',
          },
          {
            description: 'A leader is known, and this node is not an observer.',
            guard: 'isParticipant',
            target: 'asking',
          },
        ],
      },
    },
    asking: {
      description: 'Proposes the registration.',
      entry: 'requestAdmission',
      after: {
        retry: {
          description: 'Retry interval: repeats the proposal.',
          target: 'asking',
          reenter: true,
        },
      },
      on: {
        'replica.restored': {
          description: 'The snapshot contains this registration.',
          guard: 'isAdmitted',
          target: 'enrolled',
        },
        'replica.committed': {
          description: 'The registration is committed.',
          guard: 'isAdmitted',
          target: 'enrolled',
        },
        'replica.answered': [
          {
            description: 'The leader has rejected the registration permanently.',
            guard: 'isRejected',
            target: 'refused',
            actions: 'reportRejected',
          },
          {
            description: 'The leader has appended the registration.',
            guard: 'isAccepted',
            target: 'applying',
            actions: 'recordPendingEntry',
          },
        ],
      },
    },
    applying: {
      description: 'Waits for the commit of entries that may contain the registration.',
      after: {
        commitTimeout: { description: 'The entries may have been discarded.', target: 'asking' },
      },
      on: {
        'replica.restored': [
          {
            description: 'The snapshot contains this registration.',
            guard: 'isAdmitted',
            target: 'enrolled',
          },
          {
            description: 'The snapshot covers the entries, without this registration.',
            guard: 'isStillUnregistered',
            target: 'asking',
          },
        ],
        'replica.committed': [
          {
            description: 'The registration is committed.',
            guard: 'isAdmitted',
            target: 'enrolled',
          },
          {
            description: 'The entries are committed, without this registration.',
            guard: 'isStillUnregistered',
            target: 'asking',
          },
        ],
      },
    },
    enrolled: {
      description: 'The node is registered.',
      entry: 'reportEnrolled',
      on: {
        'replica.restored': [
          {
            description: 'The node is retired, or its intersection does not name it.',
            guard: 'isExcluded',
            target: 'excluded',
          },
          {
            description: 'The registration was removed or replaced.',
            guard: 'isDismissed',
            target: 'asking',
          },
        ],
        'replica.committed': [
          {
            description: 'The node is retired, or its intersection does not name it.',
            guard: 'isExcluded',
            target: 'excluded',
          },
          {
            description: 'The registration was removed or replaced.',
            guard: 'isDismissed',
            target: 'asking',
          },
        ],
        'lamps.ready': {
          description: "The lamp driver's features have changed: registers again.",
          guard: 'hasDriverChanged',
          target: 'asking',
          actions: 'recordDriver',
        },
      },
    },
    excluded: {
      description: 'The roster has no place for this node, which only follows the log.',
      on: {
        'replica.restored': {
          description: 'The node is no longer excluded.',
          guard: 'isEligible',
          target: 'asking',
        },
        'replica.committed': {
          description: 'The node is no longer excluded.',
          guard: 'isEligible',
          target: 'asking',
        },
      },
    },
    refused: {
      description: 'The leader has rejected the node, which does not retry.',
      on: {
        'replica.restored': { description: 'Ignores snapshots.' },
        'replica.committed': { description: 'Ignores committed entries.' },
      },
    },
  },
});

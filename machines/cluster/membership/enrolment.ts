/**
 * Enrolment: registers a node on the roster, and registers it again if it is removed. If the leader
 * finds that the registration contradicts the roster, the node stays in the cluster and keeps following
 * the log. After any other rejection, it reports the reason and leaves the view.
 *
 * A node that is retired also stays in the view, because its vote may be needed to remove it from the
 * voters.
 *
 * To spare a narrow link, the node does not propose while an entry that it has yet to apply may be
 * its registration: an entry of its stored log, or the one that the leader has accepted.
 * A proposal without a response is repeated, because it may have been lost.
 */

import { and, assertEvent, assign, emit, not, setup } from 'xstate';
import type { Emitted, FactOf } from '../../../protocol/cluster/event.ts';
import {
  type Command,
  isKind,
  type Member,
  type State,
} from '../../../protocol/cluster/log-commands.ts';
import { ROSTER_DIFFERS } from '../../../protocol/cluster/refusal-codes.ts';
import { isRetired } from '../../../protocol/cluster/roster.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import { isAdmission } from '../commands/roster.ts';

export interface EnrolmentInput {
  readonly id: string;
  readonly store: string;
  readonly timing: Timing;
  /** True if the node is an observer, which never requests membership. */
  readonly isObserver?: boolean;
  /** The features that the node supports. */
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
>;

/** What a state machine adds to a registration. The context has every field of the input. */
interface Extension {
  /** Returns the fields of the registration that it adds or replaces. */
  describe?(context: EnrolmentInput): Partial<Member>;
  /** True if the roster has no place for this node. `state` is absent before the log is known. */
  isExcluded?(context: EnrolmentInput, state?: State): boolean;
  /** Further transitions in every state, and those of a node that is registered. */
  readonly on?: object;
  readonly onEnrolled?: object;
  readonly guards?: object;
  readonly actions?: object;
}

const TICKET = 1;
/** Limits the wait for an entry, in retry intervals, because a new leader may have discarded it. */
const COMMIT_RETRIES_MAX = 5;

const toMember = (extension: Extension, context: EnrolmentInput): Member => {
  const { id: node, store, features } = context;
  const own = { node, store, links: [], ...(features && { features: [...features] }) };
  return { ...own, ...extension.describe?.(context) };
};

const isSame = (a: object | undefined, b: Member) => canonicalJson(a) === canonicalJson(b);

const isOnRoster = (own: Member, { members }: State) =>
  isSame(
    members.find(({ node }) => node === own.node),
    own,
  );

/**
 * Creates the machine that registers the node in the replicated state, retrying until the entry is
 * committed. It emits `enrolment.enrolled`, or `enrolment.refused` if the leader rejects the node.
 */
export const createEnrolmentMachine = (extension: Extension = {}) =>
  setup({
    types: {} as {
      input: EnrolmentInput;
      context: EnrolmentInput;
      events: Events;
      emitted: Emitted;
    },
    delays: {
      retry: ({ context }) => context.timing.retryMs,
      commitTimeout: ({ context }) => COMMIT_RETRIES_MAX * context.timing.retryMs,
    },
    guards: {
      ...extension.guards,
      isExcludedAtStart: ({ context }) => extension.isExcluded?.(context) === true,
      isParticipant: ({ context }) => context.isObserver !== true,
      isAdmitted: ({ context, event }) => {
        assertEvent(event, ['replica.committed', 'replica.restored']);
        if (event.type === 'replica.restored')
          return isOnRoster(toMember(extension, context), event.state);
        if (!isKind(event.command, 'district.admit')) return false;
        if (event.command.node !== context.id) return false;
        const { kind: _, ...member } = event.command;
        return isSame(member, toMember(extension, context));
      },
      isDismissed: ({ context, event }) => {
        assertEvent(event, ['replica.committed', 'replica.restored']);
        if (event.type === 'replica.restored')
          return !isOnRoster(toMember(extension, context), event.state);
        const { command } = event;
        if (isKind(command, 'district.dismiss')) return command.node === context.id;
        // A log that is replayed may hold a later registration, such as that of a replacement.
        if (!isAdmission(command)) return false;
        const { kind: _, ...member } = command;
        return member.node === context.id && !isSame(member, toMember(extension, context));
      },
      isExcluded: ({ context, event }) => {
        assertEvent(event, ['replica.committed', 'replica.restored']);
        const { state } = event;
        if (!state) return false;
        const { id: node, store } = context;
        return isRetired(state, { node, store }) || extension.isExcluded?.(context, state) === true;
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
      ...extension.actions,
      requestAdmission: emit(({ context }) => {
        const command: Command = { kind: 'district.admit', ...toMember(extension, context) };
        return { type: 'replica.request' as const, owner: 'enrolment', ticket: TICKET, command };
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
    description: 'Registers the node in the replicated state.',
    context: ({ input }) => input,
    initial: 'waiting',
    on: {
      'contract.changed': {
        description: 'Applies new timing parameters.',
        actions: assign({ timing: ({ event }) => event.timing }),
      },
      ...extension.on,
      'replica.restored': {
        description: 'The node is retired, or the roster has no place for it.',
        guard: 'isExcluded',
        target: '.excluded',
      },
      'replica.committed': {
        description: 'The node is retired, or the roster has no place for it.',
        guard: 'isExcluded',
        target: '.excluded',
      },
    },
    states: {
      waiting: {
        description: 'Waits for a leader.',
        always: {
          description: 'The node must not register before it knows the log.',
          guard: 'isExcludedAtStart',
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
              description: 'The node is retired, or the roster has no place for it.',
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
              description: 'The node is retired, or the roster has no place for it.',
              guard: 'isExcluded',
              target: 'excluded',
            },
            {
              description: 'The registration was removed or replaced.',
              guard: 'isDismissed',
              target: 'asking',
            },
          ],
          ...extension.onEnrolled,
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

/**
 * A district's part in sending and receiving: it signs, stamps and verifies operator commands,
 * votes on the time of day, and answers for a retired node.
 */
import { encode } from '../../../protocol/cluster/codec.ts';
import type { MessageAuthenticator } from '../../../protocol/cluster/message-authentication.ts';
import { formatRetiredRejection } from '../../../protocol/cluster/roster.ts';
import { decode } from '../../../protocol/district/events/codec.ts';
import type { Fact, InboundMessage } from '../../../protocol/district/events/event.ts';
import { type Message, messages } from '../../../protocol/district/events/messages.ts';
import {
  findCancelViolation,
  isOperatorCommand,
} from '../../../protocol/district/log/command-traits.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { Protocol } from '../../wire/admission.ts';
import type { WireHooks } from '../../wire/wire.ts';
import type { MajorityClock } from '../time/majority-clock.ts';
import { stampCommand } from './command-audit.ts';
import { listUnverified, signCommand } from './command-signature.ts';
import { DISTRICT_SENDER_RULES } from './sender-rules.ts';

export const DISTRICT_PROTOCOL: Protocol = {
  messages,
  senders: DISTRICT_SENDER_RULES,
  decode,
  encode,
};

export interface WireHookOptions {
  readonly node: {
    readonly id: string;
    readonly district: string;
    readonly peers?: readonly string[];
  };
  readonly decode: Protocol['decode'];
  readonly seal?: MessageAuthenticator | undefined;
  /** Receives the timestamps of other nodes, and provides the time for audit data. */
  readonly majorityClock: Pick<MajorityClock, 'record' | 'read'>;
  /** Returns the state at the end of the node's log. */
  readonly getState: () => State | undefined;
  /** Returns true if the node knows that it is retired, although its own log may not say so. */
  readonly isRetired: () => boolean;
  /** Returns true while the node's start-up status is `emptyStore`. */
  readonly hasEmptyStore: () => boolean;
  readonly deliver: (event: Fact) => void;
}

export const createWireHooks = (options: WireHookOptions): Required<WireHooks> => {
  const { node, seal, majorityClock, isRetired } = options;
  const readWallMs = () => majorityClock.read().wallMs;
  return {
    complete: (message: Message): Message => {
      if (message.type === 'membership.announce' && isRetired())
        return { ...message, isRetired: true };
      return message.type === 'replica.propose' && seal?.isOperator && seal.hasOperators
        ? { ...message, command: signCommand(message.command, seal) }
        : message;
    },
    identifyRetry: (message: Message) => {
      if (message.type === 'node.alarms')
        return JSON.stringify({ ...message, wallMs: undefined, timeBase: undefined });
      const isChunk = message.type === 'node.state' || message.type === 'merge.part';
      return isChunk ? JSON.stringify(message) : undefined;
    },
    intercept: (received: InboundMessage, author, respond) => {
      if (received.type === 'replica.propose') {
        const { from, ticket, command } = received;
        const problem =
          isRetired() && isOperatorCommand(command)
            ? formatRetiredRejection(node.id)
            : author?.limits &&
              findCancelViolation(author.limits, command, options.getState() ?? {});
        if (problem !== undefined) {
          respond(from, { type: 'replica.answer', ticket, problems: [problem], transient: false });
          return true;
        }
        const verified = seal?.hasOperators ? author : undefined;
        received.command = stampCommand(command, { author: verified, atMs: readWallMs() });
      }
      if (received.type === 'merge.part') received.receivedAtMs = readWallMs();
      if (received.type === 'merge.part' || received.type === 'merge.refuse') {
        // What the sender has listed as unverified does not count.
        const { records = [] } = received;
        if (seal?.hasOperators)
          received.unverified = listUnverified(records, options.getState(), seal);
        else delete received.unverified;
      }
      return false;
    },
    recordTimestamp: (peer, timestamp, at) => majorityClock.record(peer, timestamp, at),
    readWallMs,
    onKeyRejected: (rejected) => {
      const peer = options.hasEmptyStore() ? nameRejectedPeer(rejected, options) : undefined;
      if (peer !== undefined) options.deliver({ type: 'wire.keyRejected', peer });
    },
  };
};

/**
 * A node with an empty store that cannot accept the key of a peer has not "found nobody": it may be
 * locked out of a district that has an order for it. The sender's name is not authenticated, so nothing
 * is reported under any other start-up status. With seed peers, only the host of such a peer is known.
 */
const nameRejectedPeer = (
  rejected: { readonly bytes: Uint8Array } | { readonly host: string },
  { node: { district, peers = [] }, decode }: WireHookOptions,
): string | undefined => {
  if ('host' in rejected) return peers.length > 0 ? rejected.host : undefined;
  const decoded = decode(rejected.bytes);
  if ('refused' in decoded) return undefined;
  const { message } = decoded;
  const isOwnDistrict = 'district' in message && message.district === district;
  return isOwnDistrict && peers.includes(message.from) ? message.from : undefined;
};

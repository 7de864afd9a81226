/**
 * Receives status messages from the network for `greenwave status`. With a keyring it accepts only
 * authenticated, fresh messages, as nodes do, and counts the messages that fail authentication.
 */

import { realClock } from '../../../actors/bus/clock.ts';
import { Announcer } from '../../../actors/wire/announcer.ts';
import { FreshnessChallenge } from '../../../actors/wire/freshness-challenge.ts';
import { Introducer } from '../../../actors/wire/introducer.ts';
import { buildRecipientFilter } from '../../../actors/wire/recipients.ts';
import { ReplayCheck } from '../../../actors/wire/replay-check.ts';
import { encode } from '../../../protocol/cluster/codec.ts';
import type { Only } from '../../../protocol/cluster/event.ts';
import {
  AUTHENTICATION_FAULT_TEXTS,
  type AuthenticationFault,
  hasProof,
  hasUserKeyId,
  UNEXPECTED_MAC_TEXT,
} from '../../../protocol/cluster/message-authentication.ts';
import type { AnyMessage } from '../../../protocol/cluster/messages.ts';
import type { Audience } from '../../../protocol/cluster/requests.ts';
import { decode } from '../../../protocol/district/events/codec.ts';
import type { InboundMessage } from '../../../protocol/district/events/event.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import type { Handlers, Origin, Port } from '../../../transport/transport.ts';
import type { Keyring } from '../../keys/authentication/keyring.ts';
import { newIncarnation } from '../../store/level-store.ts';
import { ReceivedStatuses } from './received-statuses.ts';

const WRONG_KEYS_ADVICE =
  'A district was found, but it uses different keys: pass one of its keys with --key-file. ' +
  'If a shared key file missed a rotation step, run greenwave key repair.';

type KeyFault = AuthenticationFault | 'sealed';

const FAULT_TEXTS: Readonly<Record<KeyFault, string>> = {
  ...AUTHENTICATION_FAULT_TEXTS,
  sealed: UNEXPECTED_MAC_TEXT,
};

/**
 * Advice for the operator, keyed by the authentication failure that indicates a missing or wrong
 * key.
 */
const REMEDIES: Readonly<Record<string, string>> = {
  sealed: 'A district was found, but it requires a key: add --key-file FILE.',
  'unknown key': WRONG_KEYS_ADVICE,
  'holder key':
    'A district was found, but it does not use this shared key: pass a key from greenwave key add.',
} satisfies Partial<Record<KeyFault, string>>;

/**
 * Returns troubleshooting advice for a rejected message, based on the rejection code. Some codes
 * have no advice.
 */
export const remedyFor = (code: string): string | undefined => REMEDIES[code];

export class StatusListener implements Handlers {
  readonly received = new ReceivedStatuses();
  readonly #keyring: Keyring | undefined;
  readonly #challenge: FreshnessChallenge | undefined;
  readonly #introducer: Introducer | undefined;
  readonly #replayCheck: ReplayCheck;
  readonly #faults = new Map<KeyFault, number>();
  readonly #id = `status-${process.pid}`;
  readonly #incarnation = newIncarnation();
  #counter = 0;
  #port: Port | undefined;
  readonly #announcer: Announcer;

  constructor(district: string, keyring: Keyring | undefined) {
    this.#keyring = keyring;
    this.#announcer = new Announcer({
      isObserver: true,
      isUnicast: () => this.#port?.isUnicast === true,
      clock: realClock,
      readRoundTripMs: () => this.#challenge?.readRoundTripMs() ?? 0,
      send: (message, audience) => this.#send(message, audience),
    });
    this.#challenge =
      keyring &&
      new FreshnessChallenge({
        id: this.#id,
        district,
        clock: realClock,
        nonce: () => keyring.nonce(),
        send: (message, audience) =>
          message.type === 'membership.announce'
            ? this.#announcer.repeat(message, audience)
            : this.#send(message, audience),
        announcement: () => this.#announcer.latest,
      });
    this.#introducer =
      keyring && new Introducer(keyring, realClock, (bytes) => this.#port?.sendAll(bytes));
    this.#replayCheck = new ReplayCheck(realClock.now, this.#challenge);
  }

  sendRequest(port: Port, request: Only<Message, 'membership.announce'>): void {
    // A node that has missed the introduction asks for it.
    const isFirst = this.#port === undefined;
    this.#port = port;
    if (isFirst && !port.isUnicast) this.#introducer?.introduce();
    this.#announcer.announce(request);
  }

  close(): void {
    this.#announcer.cancel();
    this.#challenge?.close();
    this.#introducer?.close();
  }

  heard(bytes: Uint8Array, origin: Origin): void {
    // The members of an application may share the district's discovery address.
    if (hasUserKeyId(bytes) || this.#introducer?.receive(bytes)) return;
    const fault = this.#checkAuthentication(bytes);
    if (fault === 'no grant') {
      this.#introducer?.introduce({ isAsking: true });
      return;
    }
    if (fault !== undefined) {
      this.#faults.set(fault, (this.#faults.get(fault) ?? 0) + 1);
      return;
    }
    const decoded = decode(bytes);
    if ('refused' in decoded || decoded.message.from === this.#id) return;
    if (this.#replayCheck.check(decoded, origin) !== 'new') return;
    this.received.record(
      { ...decoded.message, at: realClock.now() } as InboundMessage,
      decoded.timestamp,
    );
  }

  /** True if a sender is heard that has not responded to a challenge yet. */
  get hasUnprovenSenders(): boolean {
    return this.#challenge?.hasUnproven === true;
  }

  lost(): void {}

  troubled(): void {}

  /** Returns one warning for the operator for each reason why incoming messages were rejected. */
  rejections(): string[] {
    return [...this.#faults].map(
      ([fault, count]) =>
        REMEDIES[fault] ?? `${count} messages were rejected: ${FAULT_TEXTS[fault]}`,
    );
  }

  #checkAuthentication(bytes: Uint8Array): KeyFault | undefined {
    if (!this.#keyring) return hasProof(bytes) ? 'sealed' : undefined;
    const opened = this.#keyring.open(bytes);
    return 'fault' in opened ? opened.fault : undefined;
  }

  #send(message: AnyMessage, audience: Audience): void {
    const bytes = encode(message, {
      id: this.#id,
      group: '',
      incarnation: this.#incarnation,
      counter: ++this.#counter,
      timestamp: Date.now() / 1000,
    });
    const sealed = this.#keyring ? this.#keyring.seal(bytes, 'node') : bytes;
    this.#port?.sendAll(sealed, false, buildRecipientFilter(audience));
  }
}

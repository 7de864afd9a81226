/**
 * Validates the messages that the control centre receives from districts. A district's NATS server
 * can send arbitrary content, but only on that district's subjects. A message is therefore accepted
 * only if its content matches the district, event or intersection in its subject.
 */
import {
  type CityEvent,
  type DistrictMap,
  decodeJson,
  type LogChunk,
  messageChecks,
  type Summary,
} from '../messages.ts';
import { streamsOf, subjectsOf, toSubjectToken } from '../subjects.ts';

export type ValidatedMessage =
  | { readonly kind: 'summary'; readonly message: Summary }
  | { readonly kind: 'map'; readonly message: DistrictMap }
  | { readonly kind: 'event'; readonly message: CityEvent }
  | { readonly kind: 'log'; readonly message: LogChunk }
  | { readonly kind: 'refused'; readonly district: string; readonly reason: string };

/**
 * Names quoted in rejection reasons are truncated to this length, because they are untrusted input.
 */
const NAME_CHARS_MAX = 60;

interface Delivery {
  readonly subject: string;
  readonly data: Uint8Array;
  /**
   * The district's JetStream stream from which the message was copied. Undefined if the message
   * arrived through a core NATS subscription.
   */
  readonly origin?: string | undefined;
}

export const validateDelivery = ({ subject, data, origin }: Delivery): ValidatedMessage => {
  const [, token = '', messageKind = ''] = subject.split('.', 3);
  const district = token.slice(0, NAME_CHARS_MAX);
  const reject = (reason: string): ValidatedMessage => ({ kind: 'refused', district, reason });
  const received = parseContent(messageKind, data);
  if (!received) return reject(`malformed ${messageKind.slice(0, NAME_CHARS_MAX)} message`);
  const { kind, message } = received;
  const contentToken = toSubjectToken(message.district);
  const isFromOwnStream =
    origin === undefined || Object.values(streamsOf(message.district)).includes(origin);
  if (contentToken !== token || !isFromOwnStream) {
    const name = message.district.slice(0, NAME_CHARS_MAX);
    return reject(`the message is about another district (${name})`);
  }
  const { event, archived, log } = subjectsOf(token);
  if (kind === 'event' && subject !== event(message.id) && subject !== archived(message.id))
    return reject('the event id does not match the subject');
  if (kind === 'log' && subject !== log(message.intersection)) {
    return reject('the intersection of the log chunk does not match the subject');
  }
  return received;
};

const parseContent = (
  messageKind: string,
  data: Uint8Array,
): Exclude<ValidatedMessage, { kind: 'refused' }> | undefined => {
  const wrap = <K extends string, T>(kind: K, message: T | undefined) =>
    message && { kind, message };
  switch (messageKind) {
    case 'summary':
      return wrap(messageKind, decodeJson(data, messageChecks.summary));
    case 'map':
      return wrap(messageKind, decodeJson(data, messageChecks.map));
    case 'event':
    case 'archive':
      return wrap('event', decodeJson(data, messageChecks.event));
    case 'log':
      return wrap(messageKind, decodeJson(data, messageChecks.log));
    default:
      return undefined;
  }
};

/**
 * Validates the messages that the control centre receives from districts. A district's NATS server
 * can send arbitrary content, but only on that district's subjects. A message is therefore accepted
 * only if its content matches the district, event or intersection in its subject.
 */
import {
  type CityEvent,
  checks,
  type DistrictMap,
  type LogPart,
  read,
  type Summary,
} from '../messages.ts';
import { streamsOf, subjectsOf, tokenOf } from '../subjects.ts';

export type Received =
  | { readonly kind: 'summary'; readonly message: Summary }
  | { readonly kind: 'map'; readonly message: DistrictMap }
  | { readonly kind: 'event'; readonly message: CityEvent }
  | { readonly kind: 'log'; readonly message: LogPart }
  | { readonly kind: 'refused'; readonly district: string; readonly reason: string };

/**
 * Names quoted in rejection reasons are truncated to this length, because they are untrusted input.
 */
const NAME_CHARS_MAX = 60;

interface Delivery {
  readonly subject: string;
  readonly data: Uint8Array;
  /** The stream that the message was sourced from. Undefined if it arrived directly. */
  readonly origin?: string | undefined;
}

export const receive = ({ subject, data, origin }: Delivery): Received => {
  const [, token = '', word = ''] = subject.split('.', 3);
  const district = token.slice(0, NAME_CHARS_MAX);
  const refused = (reason: string): Received => ({ kind: 'refused', district, reason });
  const received = contentOf(word, data);
  if (!received) return refused(`malformed ${word.slice(0, NAME_CHARS_MAX)} message`);
  const { kind, message } = received;
  const about = tokenOf(message.district);
  const { past, last } = streamsOf(message.district);
  const isOfItsDistrict = origin === undefined || origin === past || origin === last;
  if (about !== token || !isOfItsDistrict) {
    const name = message.district.slice(0, NAME_CHARS_MAX);
    return refused(`the message is about another district (${name})`);
  }
  const { event, log } = subjectsOf(token);
  if (kind === 'event' && subject !== event(message.id))
    return refused('the event id does not match the subject');
  if (kind === 'log' && subject !== log(message.intersection)) {
    return refused('the intersection of the log chunk does not match the subject');
  }
  return received;
};

const contentOf = (
  word: string,
  data: Uint8Array,
): Exclude<Received, { kind: 'refused' }> | undefined => {
  const found = <K extends string, T>(kind: K, message: T | undefined) =>
    message && { kind, message };
  switch (word) {
    case 'summary':
      return found(word, read(data, checks.summary));
    case 'map':
      return found(word, read(data, checks.map));
    case 'event':
      return found(word, read(data, checks.event));
    case 'log':
      return found(word, read(data, checks.log));
    default:
      return undefined;
  }
};

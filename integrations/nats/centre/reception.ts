/**
 * Which messages of districts the centre accepts. A server beside a district can send anything, but
 * only on subjects of that district, so a message counts only if its content is about the district,
 * the event or the intersection that its subject names.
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

/** Longer names in reasons are cut: they come from whoever sent the message. */
const NAME_CHARS_MAX = 60;

interface Delivery {
  readonly subject: string;
  readonly data: Uint8Array;
  /** The stream that it was fetched from, if it did not come directly. */
  readonly origin?: string | undefined;
}

export const receive = ({ subject, data, origin }: Delivery): Received => {
  const [, token = '', word = ''] = subject.split('.', 3);
  const district = token.slice(0, NAME_CHARS_MAX);
  const refused = (reason: string): Received => ({ kind: 'refused', district, reason });
  const received = contentOf(word, data);
  if (!received) return refused(`a message that is no ${word.slice(0, NAME_CHARS_MAX)}`);
  const { kind, message } = received;
  const about = tokenOf(message.district);
  const { past, last } = streamsOf(message.district);
  const isOfItsDistrict = origin === undefined || origin === past || origin === last;
  if (about !== token || !isOfItsDistrict) {
    const name = message.district.slice(0, NAME_CHARS_MAX);
    return refused(`a message about ${name}, which is another district`);
  }
  const { event, log } = subjectsOf(token);
  if (kind === 'event' && subject !== event(message.id)) return refused('an event of another id');
  if (kind === 'log' && subject !== log(message.intersection)) {
    return refused('a log of another intersection');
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

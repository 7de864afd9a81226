/** Removes secrets from a message by the names of their fields, before it is serialised. */
import { LABEL } from './bounded-value.ts';
import { DATA_FIELDS, type Message } from './messages.ts';

const REDACTED = { [LABEL]: 'redacted' };

/** Names in lower case. */
type Names = ReadonlySet<string>;

/** `boundValue` has made the value a tree of JSON, and has quoted the string keys of a map. */
const redactValue = (value: unknown, names: Names): unknown => {
  if (Array.isArray(value)) return value.map((item) => redactValue(item, names));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, field]) => [
      key,
      names.has(key.replace(/^"(.*)"$/s, '$1').toLowerCase())
        ? REDACTED
        : redactValue(field, names),
    ]),
  );
};

/** An event's type and a snapshot's status and state stay, because the inspector needs them. */
export const redactMessage = (message: Message, names: Names): object => {
  if (names.size === 0) return message;
  const redactEvent = (event: object) => ({
    ...Object(redactValue(event, names)),
    ...('type' in event && { type: event.type }),
  });
  const redactSnapshot = (snapshot: object) =>
    Object.fromEntries(
      Object.entries(snapshot).map(([key, field]) => [
        key,
        DATA_FIELDS.some((name) => name === key) ? redactValue(field, names) : field,
      ]),
    );
  return {
    ...message,
    ...('event' in message && { event: redactEvent(message.event) }),
    ...('snapshot' in message &&
      message.snapshot && { snapshot: redactSnapshot(message.snapshot) }),
  };
};

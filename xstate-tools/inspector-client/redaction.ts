/**
 * Removes secrets from a message by the names of their fields, before it is serialised.
 *
 * A member's own machines carry the application's events and states as JSON text. A snapshot's chunks
 * cut that text anywhere, so a secret can be apart from its name. All such text is therefore removed.
 */
import { LABEL } from './bounded-value.ts';
import { DATA_FIELDS, type Message } from './messages.ts';

const REDACTED = { [LABEL]: 'redacted' };

/** A piece of JSON text has a quote or a brace, unless it is a long chunk from within one value. */
const JSON_TEXT = /["}]|^.{200}/s;

interface Rules {
  /** Names in lower case. */
  readonly names: ReadonlySet<string>;
  /** True if the actor holds the application's data as JSON text. */
  readonly hasJsonText: boolean;
}

/** `boundValue` has made the value a tree of JSON, and has quoted the string keys of a map. */
const redactValue = (value: unknown, rules: Rules): unknown => {
  if (typeof value === 'string' && rules.hasJsonText && JSON_TEXT.test(value)) return REDACTED;
  if (Array.isArray(value)) return value.map((item) => redactValue(item, rules));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, field]) => [
      key,
      rules.names.has(key.replace(/^"(.*)"$/s, '$1').toLowerCase())
        ? REDACTED
        : redactValue(field, rules),
    ]),
  );
};

/** An event's type and a snapshot's status and state stay, because the inspector needs them. */
export const redactMessage = (message: Message, rules: Rules): object => {
  if (rules.names.size === 0) return message;
  const redactEvent = (event: object) => ({
    ...Object(redactValue(event, rules)),
    ...('type' in event && { type: event.type }),
  });
  const redactSnapshot = (snapshot: object) =>
    Object.fromEntries(
      Object.entries(snapshot).map(([key, field]) => [
        key,
        DATA_FIELDS.some((name) => name === key) ? redactValue(field, rules) : field,
      ]),
    );
  return {
    ...message,
    ...('event' in message && { event: redactEvent(message.event) }),
    ...('snapshot' in message &&
      message.snapshot && { snapshot: redactSnapshot(message.snapshot) }),
  };
};

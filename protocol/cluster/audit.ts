/**
 * Audit data: who gave an operator command, and when. It travels in the command's `by` field. The
 * field accepts any value, so that faulty audit data never causes a command to be refused; readers
 * take from it only what {@link readAudit} recognises.
 */
import { Type } from '../schema.ts';

/** Maximum length of a name in audit data. Longer names are truncated. */
export const AUDIT_CHARS_MAX = 64;
/** Maximum length of the reason for a command. */
export const AUDIT_REASON_CHARS_MAX = 200;
/** Number of orders and calls that the history keeps, and of entries in one list of it. */
export const HISTORY_MAX = 500;
/** The name under which the unrestricted operator key appears in audit data. */
export const MAIN_KEY_NAME = 'operator';

export interface Audit {
  /** Name of the key that signed the command. The node that verifies the signature sets it. */
  readonly key?: string;
  /** Name of the person or system that gave the command, as stated by the client. */
  readonly user?: string;
  /** The gateway through which the command arrived, such as `rsmp` or `nats`. */
  readonly via?: string;
  /** Name of the key with which the gateway's client signed, as verified by the gateway. */
  readonly signer?: string;
  /** Why the command was given, as stated by the client. Only {@link readReason} returns it. */
  readonly reason?: string;
  /** The majority time at which the leader received the command, in Unix milliseconds. */
  readonly atMs?: number;
}

export const auditSchema = Type.Unsafe<Audit>(
  Type.Unknown({
    description:
      'Who gave the command: an object with the optional names `key`, `user`, `via` and `signer`, a `reason`, and the time `atMs`. The receiving node sets `key` and `atMs`. Any other value is ignored.',
  }),
);

export const auditFields = {
  by: Type.Optional(auditSchema),
  requestId: Type.Optional(
    Type.String({
      maxLength: 64,
      description: 'Unique id of the command. The leader appends a repeated command only once.',
    }),
  ),
};

/** The largest time that `Date` can represent. */
const DATE_MS_MAX = 8.64e15;
const NAME_FIELDS = ['key', 'user', 'via', 'signer'] as const;

/** Replaces control characters, which could corrupt a terminal or a log. */
export const removeControlCharacters = (text: string): string =>
  text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, ' ');

export const toAuditName = (name: string): string =>
  removeControlCharacters(name.slice(0, AUDIT_CHARS_MAX));

/** Extracts the valid audit data from an arbitrary value. */
export const readAudit = (value: unknown): Audit => {
  const fields: Record<string, unknown> = typeof value === 'object' ? { ...value } : {};
  const names = NAME_FIELDS.flatMap((field) => {
    const name = fields[field];
    return typeof name === 'string' && name !== '' ? [[field, toAuditName(name)]] : [];
  });
  const { atMs } = fields;
  const isTime = typeof atMs === 'number' && atMs >= 0 && atMs < DATE_MS_MAX;
  return { ...Object.fromEntries(names), ...(isTime && { atMs }) };
};

/**
 * Extracts the reason from audit data. It is no part of {@link readAudit}, whose result the reducer
 * stores as the previous release does.
 */
export const readReason = (value: unknown): Pick<Audit, 'reason'> => {
  const { reason }: Record<string, unknown> = typeof value === 'object' ? { ...value } : {};
  if (typeof reason !== 'string' || reason === '') return {};
  return { reason: removeControlCharacters(reason.slice(0, AUDIT_REASON_CHARS_MAX)) };
};

/** Formats the author of a command, such as `ann (key night-shift)`. */
export const formatAuthor = (value: unknown): string => {
  const { key, user, via, signer } = readAudit(value);
  const details = [
    signer && `key ${signer}`,
    via && `via ${via}`,
    key && `${via ? 'gateway ' : ''}key ${key}`,
  ]
    .filter(Boolean)
    .join(', ');
  if (user === undefined) return details || 'not recorded';
  return details ? `${user} (${details})` : user;
};

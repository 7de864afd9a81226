/**
 * Schemas and types for the RSMP core messages that a supervisor sends. The schemas are Greenwave's
 * own, and they limit the size of untrusted input: strings, arrays and the whole message.
 * Additional fields are allowed and ignored.
 */
import { tryParseJson } from '../../../protocol/json.ts';
import { type Static, Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';

/** Maximum size of a message. */
export const MESSAGE_BYTES_MAX = 262_144;
const ITEMS_MAX = 500;

const id = Type.String({ minLength: 1, maxLength: 64 });
const name = Type.String({ minLength: 1, maxLength: 100 });
const code = Type.String({ minLength: 1, maxLength: 10 });
const text = Type.String({ maxLength: 4000 });
const list = <T extends Parameters<typeof Type.Array>[0]>(items: T) =>
  Type.Array(items, { minItems: 1, maxItems: ITEMS_MAX });
const statusName = { sCI: code, n: name };

const body = {
  Version: Type.Object({
    mId: id,
    RSMP: list(Type.Object({ vers: code })),
    siteId: list(Type.Object({ sId: name })),
    SXL: code,
  }),
  Watchdog: Type.Object({ mId: id, wTs: name }),
  MessageAck: Type.Object({ oMId: id }),
  MessageNotAck: Type.Object({ oMId: id, rea: Type.Optional(text) }),
  AggregatedStatusRequest: Type.Object({ mId: id, cId: name }),
  StatusRequest: Type.Object({ mId: id, cId: name, sS: list(Type.Object(statusName)) }),
  StatusSubscribe: Type.Object({
    mId: id,
    cId: name,
    sS: list(
      Type.Object({
        ...statusName,
        uRt: Type.String({ pattern: '^\\d{1,6}(\\.\\d{1,3})?$' }),
        // `sOc` does not exist before core version 3.1.5, and some supervisors send it as a string.
        sOc: Type.Optional(Type.Union([Type.Boolean(), Type.String({ maxLength: 5 })])),
      }),
    ),
  }),
  StatusUnsubscribe: Type.Object({ mId: id, cId: name, sS: list(Type.Object(statusName)) }),
  CommandRequest: Type.Object({
    mId: id,
    cId: name,
    arg: list(Type.Object({ cCI: code, n: name, cO: name, v: text })),
  }),
  Alarm: Type.Object({
    mId: id,
    cId: name,
    aCId: code,
    aSp: Type.String({ pattern: '^([Rr]equest|[Aa]cknowledge|[Ss]uspend|[Rr]esume|[Ii]ssue)$' }),
  }),
} as const;

type Bodies = typeof body;
/** A message that a supervisor may send to a site. */
export type SupervisorMessage = {
  [K in keyof Bodies]: { readonly type: K } & Static<Bodies[K]>;
}[keyof Bodies];
export type MessageOf<K extends SupervisorMessage['type']> = Extract<
  SupervisorMessage,
  { type: K }
>;

const checks = Object.fromEntries(
  Object.entries(body).map(([type, schema]) => [type, schemaCheck(schema)]),
);
const envelope = schemaCheck(
  Type.Object({ mType: Type.Literal('rSMsg'), type: name, mId: Type.Optional(id) }),
);

/** The result of parsing a message. On failure, `id` is the message id if it could be read. */
export type ParseResult =
  { readonly message: SupervisorMessage } | { readonly problem: string; readonly id?: string };

/** Parses and validates a message from a supervisor. Never throws. */
export const parseSupervisorMessage = (text: string): ParseResult => {
  const value = tryParseJson(text);
  if (value === undefined) return { problem: 'Invalid JSON' };
  if (!envelope.isValid(value)) return { problem: 'Not an RSMP message' };
  const { type, mId } = value;
  const idField = mId === undefined ? {} : { id: mId };
  const check = Object.hasOwn(checks, type) ? checks[type] : undefined;
  if (!check) return { problem: `Unknown message ${type}`, ...idField };
  if (check.isValid(value)) return { message: value as unknown as SupervisorMessage };
  const [error] = check.errors(value, 1);
  return {
    problem: `${type}${error?.instancePath ?? ''} ${error?.message ?? 'is invalid'}`,
    ...idField,
  };
};

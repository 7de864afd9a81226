/**
 * Schemas for the messages that a site sends, limited to the fields that the test supervisor reads.
 */
import { type Static, Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';

const ITEMS_MAX = 1_000;
const id = Type.String({ minLength: 1, maxLength: 64 });
const name = Type.String({ minLength: 1, maxLength: 100 });
const code = Type.String({ minLength: 1, maxLength: 10 });
const list = <T extends Parameters<typeof Type.Array>[0]>(items: T) =>
  Type.Array(items, { maxItems: ITEMS_MAX });

const statusFields = {
  mId: id,
  cId: name,
  sS: list(Type.Object({ sCI: code, n: name, s: Type.Unknown(), q: name })),
};

const body = {
  Version: Type.Object({
    mId: id,
    RSMP: list(Type.Object({ vers: code })),
    siteId: Type.Array(Type.Object({ sId: name }), { minItems: 1, maxItems: ITEMS_MAX }),
    SXL: code,
  }),
  Watchdog: Type.Object({ mId: id }),
  MessageAck: Type.Object({ oMId: id }),
  MessageNotAck: Type.Object({ oMId: id, rea: Type.Optional(Type.String({ maxLength: 4000 })) }),
  AggregatedStatus: Type.Object({
    mId: id,
    cId: name,
    // Core 3.1.2 sends the bits as strings.
    se: Type.Array(Type.Union([Type.Boolean(), Type.String({ maxLength: 5 })]), {
      minItems: 8,
      maxItems: 8,
    }),
  }),
  StatusResponse: Type.Object(statusFields),
  StatusUpdate: Type.Object(statusFields),
  CommandResponse: Type.Object({
    mId: id,
    cId: name,
    rvs: list(Type.Object({ cCI: code, n: name, v: Type.Unknown(), age: name })),
  }),
  Alarm: Type.Object({ mId: id, cId: name, aCId: code, aSp: name, aS: Type.Optional(name) }),
} as const;

type Bodies = typeof body;
export type SiteMessage = {
  [K in keyof Bodies]: { readonly type: K } & Static<Bodies[K]>;
}[keyof Bodies];

const checks = Object.fromEntries(
  Object.entries(body).map(([type, schema]) => [type, schemaCheck(schema)]),
);

/**
 * Parses and validates a message from a site. Returns undefined if the message is invalid. Never
 * throws.
 */
export const parseSiteMessage = (text: string): SiteMessage | undefined => {
  try {
    const value = JSON.parse(text) as { readonly type?: string } | null;
    const type = value?.type ?? '';
    const check = Object.hasOwn(checks, type) ? checks[type] : undefined;
    return check?.isValid(value) ? (value as unknown as SiteMessage) : undefined;
  } catch {
    return undefined;
  }
};

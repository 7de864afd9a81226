/** Imitates the ways in which real controllers depart from SNMP and NTCIP 1202. */
import { type CommunityMessage, NULL_VALUE } from './community-message.ts';

/** `maxVarbinds` and `scalarInstance` apply to SNMP versions 1 and 2c only. */
export interface Quirks {
  /** Longer requests are answered with "too big". */
  maxVarbinds?: number;
  /** Version 2c requests get no answer. */
  ignoreV2c?: boolean;
  /** The instance at which scalars are served. The standard is `0`. */
  scalarInstance?: '0' | '1' | 'none';
  /** Omits the objects that version 3 of NTCIP 1202 added. Read once, at the start. */
  readonly withoutV3Objects?: boolean;
  /** The delay of each answer. */
  delayMs?: number;
  /** The share of requests without an answer. Either the request or the answer is lost. */
  lossRate?: number;
}

const VERSION = { v1: 0, v2c: 1 };
const PDU = { response: 0xa2, getBulk: 0xa5 };
const ERROR = { tooBig: 1, noSuchName: 2 };
/** The tags of noSuchObject, noSuchInstance and endOfMibView, which version 1 does not have. */
const EXCEPTION_TAGS = [0x80, 0x81, 0x82];
const REPETITIONS_MAX = 50;

/** Exchanges the standard and the vendor's OID of each scalar. It is its own inverse. */
const swapScalars = (
  message: CommunityMessage,
  { scalarInstance = '0' }: Quirks,
  scalars: ReadonlySet<string>,
): CommunityMessage => {
  const suffix = scalarInstance === 'none' ? '' : `.${scalarInstance}`;
  const swap = (oid: string) => {
    if (oid.endsWith('.0') && scalars.has(oid.slice(0, -2))) return oid.slice(0, -2) + suffix;
    const name = oid.slice(0, oid.length - suffix.length);
    return oid.endsWith(suffix) && scalars.has(name) ? `${name}.0` : oid;
  };
  const varbinds = message.varbinds.map(({ oid, value }) => ({ oid: swap(oid), value }));
  return { ...message, varbinds };
};

/** Decides whether a request is passed to the agent, answered at once, or ignored. */
export const filterRequest = (
  request: CommunityMessage,
  quirks: Quirks,
  scalars: ReadonlySet<string>,
): { readonly pass?: CommunityMessage; readonly answer?: CommunityMessage } => {
  const { maxVarbinds = Number.POSITIVE_INFINITY, ignoreV2c } = quirks;
  if (ignoreV2c && request.version === VERSION.v2c) return {};
  if (request.varbinds.length > maxVarbinds) {
    const varbinds = request.version === VERSION.v1 ? request.varbinds : [];
    const error = { errorStatus: ERROR.tooBig, errorIndex: 0 };
    return { answer: { ...request, pduTag: PDU.response, ...error, varbinds } };
  }
  const pass = swapScalars(request, quirks, scalars);
  if (request.pduTag !== PDU.getBulk) return { pass };
  return { pass: { ...pass, errorIndex: Math.min(pass.errorIndex, maxVarbinds, REPETITIONS_MAX) } };
};

/** net-snmp sends the exceptions of version 2 in version 1, where `noSuchName` is required. */
export const correctResponse = (
  response: CommunityMessage,
  quirks: Quirks,
  scalars: ReadonlySet<string>,
): CommunityMessage => {
  const swapped = swapScalars(response, quirks, scalars);
  const missing = response.varbinds.findIndex(({ value }) => EXCEPTION_TAGS.includes(value.tag));
  if (response.version !== VERSION.v1 || missing < 0) return swapped;
  const varbinds = swapped.varbinds.map(({ oid }) => ({ oid, value: NULL_VALUE }));
  if (response.errorStatus !== 0) return { ...swapped, varbinds };
  return { ...swapped, errorStatus: ERROR.noSuchName, errorIndex: missing + 1, varbinds };
};

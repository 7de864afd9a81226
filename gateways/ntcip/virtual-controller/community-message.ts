/**
 * Splits an SNMP version 1 or 2c message into its fields, and joins them again (RFC 1157, RFC
 * 3416). The agent uses this to imitate vendors and to correct answers, which net-snmp's public API
 * does not allow. Values stay encoded.
 */

/** A BER element. */
interface Element {
  readonly tag: number;
  readonly content: Buffer;
}

export interface CommunityMessage {
  /** 0 for version 1, and 1 for version 2c. */
  readonly version: number;
  readonly community: Element;
  readonly pduTag: number;
  readonly requestId: Element;
  /** In a GetBulk request, the error fields are non-repeaters and max-repetitions. */
  readonly errorStatus: number;
  readonly errorIndex: number;
  readonly varbinds: readonly { readonly oid: string; readonly value: Element }[];
}

const TAG = { integer: 0x02, oid: 0x06, sequence: 0x30 };
export const NULL_VALUE: Element = { tag: 0x05, content: Buffer.alloc(0) };

/** Returns undefined for a version 3 message, or a malformed one. */
export const decodeCommunityMessage = (bytes: Buffer): CommunityMessage | undefined => {
  try {
    const [version, community, pdu] = split(split(bytes)[0]?.content);
    if (!version || !community || !pdu || decodeInteger(version) > 1) return undefined;
    const [requestId, errorStatus, errorIndex, list] = split(pdu.content);
    if (!requestId || !errorStatus || !errorIndex || !list) return undefined;
    return {
      version: decodeInteger(version),
      community,
      pduTag: pdu.tag,
      requestId,
      errorStatus: decodeInteger(errorStatus),
      errorIndex: decodeInteger(errorIndex),
      varbinds: split(list.content).map(({ content }) => {
        const [oid, value] = split(content);
        if (!oid || !value) throw new RangeError('incomplete varbind');
        return { oid: decodeOid(oid.content), value };
      }),
    };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
};

export const encodeCommunityMessage = (message: CommunityMessage): Buffer => {
  const varbinds = message.varbinds.map(({ oid, value }) =>
    nest(TAG.sequence, [encodeOid(oid), value]),
  );
  const pdu = nest(message.pduTag, [
    message.requestId,
    encodeInteger(message.errorStatus),
    encodeInteger(message.errorIndex),
    nest(TAG.sequence, varbinds),
  ]);
  return join([nest(TAG.sequence, [encodeInteger(message.version), message.community, pdu])]);
};

/** Throws `RangeError` if an element is truncated. */
const split = (bytes: Buffer = Buffer.alloc(0)): Element[] => {
  const elements: Element[] = [];
  for (let at = 0; at < bytes.length;) {
    const first = bytes.readUInt8(at + 1);
    const lengthBytes = first < 0x80 ? 0 : first - 0x80;
    const start = at + 2 + lengthBytes;
    const end = start + (first < 0x80 ? first : bytes.readUIntBE(at + 2, lengthBytes));
    if (end > bytes.length) throw new RangeError('truncated element');
    elements.push({ tag: bytes.readUInt8(at), content: bytes.subarray(start, end) });
    at = end;
  }
  return elements;
};

const join = (elements: readonly Element[]): Buffer =>
  Buffer.concat(
    elements.flatMap(({ tag, content }) => {
      const { length } = content;
      const header = length < 0x80 ? [tag, length] : [tag, 0x82, length >> 8, length & 0xff];
      return [Buffer.from(header), content];
    }),
  );

const nest = (tag: number, children: readonly Element[]): Element => ({
  tag,
  content: join(children),
});

const decodeInteger = ({ content }: Element): number => content.readUIntBE(0, content.length);

const toDigits = (value: number, base: number): number[] =>
  value < base ? [value] : [...toDigits(Math.floor(value / base), base), value % base];

const encodeInteger = (value: number): Element => {
  const digits = toDigits(value, 256);
  const needsSignByte = (digits[0] ?? 0) >= 0x80;
  return { tag: TAG.integer, content: Buffer.from(needsSignByte ? [0, ...digits] : digits) };
};

const ARC_MAX = 0xffff_ffff;

const decodeOid = (content: Buffer): string => {
  const arcs: number[] = [];
  let arc = 0;
  for (const byte of content) {
    arc = arc * 128 + (byte & 0x7f);
    if (arc > ARC_MAX) throw new RangeError('OID arc out of range');
    if (byte >= 0x80) continue;
    arcs.push(arc);
    arc = 0;
  }
  const [first = 0, ...rest] = arcs;
  return [Math.floor(first / 40), first % 40, ...rest].join('.');
};

const encodeOid = (oid: string): Element => {
  const [first = 0, second = 0, ...rest] = oid.split('.').map(Number);
  const bytes = [first * 40 + second, ...rest].flatMap((arc) =>
    toDigits(arc, 128).map((digit, k, { length }) => (k < length - 1 ? digit | 0x80 : digit)),
  );
  return { tag: TAG.oid, content: Buffer.from(bytes) };
};

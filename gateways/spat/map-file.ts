/**
 * Reads a MAP message that the user supplies. The message is repeated unchanged. Only its beginning
 * is decoded, because SPaT must carry the same intersection id and revision.
 */

import { decodeText, EncodingError } from '../../protocol/input-text.ts';
import { readInputFile } from '../../runtime/files/file-content.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { BitReader } from './bits.ts';
import { type Format, MESSAGE_ID } from './formats.ts';
import { WIDTH } from './spat-encoding.ts';

/** A larger message does not fit in one radio frame. */
const MAP_BYTES_MAX = 2302;
const ETSI_HEADER_BYTES = 6;

export interface MapMessage {
  /** The whole message, with its header. */
  readonly bytes: Buffer;
  readonly region: number | undefined;
  readonly id: number;
  readonly revision: number;
}

/** Accepts UPER as bytes, as hexadecimal text, or in an immediate-forward file. */
export const readMapFile = (file: string, format: Format): MapMessage => {
  const reject = (problem: string): never => {
    throw new OperatorError(`${file}: ${problem}`);
  };
  const content = readInputFile(file);
  const bytes = parseHex(content) ?? content;
  const isJ2735 = bytes[0] === 0 && bytes[1] === MESSAGE_ID.j2735.map;
  const isEtsi = (bytes[0] === 1 || bytes[0] === 2) && bytes[1] === MESSAGE_ID.etsi.map;
  if (!isJ2735 && !isEtsi) {
    reject(
      'not a MAP message; export it in UPER, as bytes or hexadecimal text that starts with 0012 (J2735) or 0205 (ETSI)',
    );
  }
  if (isEtsi !== (format === 'etsi')) {
    reject(
      `this MAP has the ${isEtsi ? 'ETSI' : 'J2735'} header; use --format ${isEtsi ? 'etsi' : 'j2735'}, or export it again`,
    );
  }
  if (bytes.length > MAP_BYTES_MAX) {
    reject(`the MAP has ${bytes.length} bytes, and the limit is ${MAP_BYTES_MAX}; use fewer nodes`);
  }
  try {
    const identity = readIdentity(isEtsi ? bytes.subarray(ETSI_HEADER_BYTES) : unframe(bytes));
    return { bytes, ...(identity ?? reject('the MAP describes no intersection')) };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return reject('the MAP is truncated or damaged; export it again');
  }
};

const parseHex = (content: Buffer): Buffer | undefined => {
  try {
    const text = decodeText(content);
    const payload = /^\s*Payload\s*=(.*)$/im.exec(text)?.[1] ?? text;
    const digits = payload.replace(/0x|[\s,:]/gi, '');
    return /^[0-9a-f]+$/i.test(digits) && digits.length % 2 === 0
      ? Buffer.from(digits, 'hex')
      : undefined;
  } catch (error) {
    if (error instanceof EncodingError) return undefined;
    throw error;
  }
};

/** Returns the body of a J2735 `MessageFrame`. */
const unframe = (bytes: Buffer): Buffer => {
  const isLong = bytes.readUInt8(2) >= 0x80;
  const length = isLong ? bytes.readUInt16BE(2) & 0x3fff : bytes.readUInt8(2);
  const body = bytes.subarray(isLong ? 4 : 3);
  if (body.length !== length) throw new RangeError('wrong length');
  return body;
};

const SKIPPED_WIDTH = { layerType: 4, layerId: 7, nameLength: 6, character: 7 };

/** Decodes `MapData` up to the revision of its first `IntersectionGeometry`. */
const readIdentity = (body: Buffer): Omit<MapMessage, 'bytes'> | undefined => {
  const bits = new BitReader(body);
  const [, hasTime, hasLayerType, hasLayerId, hasIntersections] = bits.readFlags(9);
  if (!hasIntersections) return undefined;
  if (hasTime) bits.read(WIDTH.minuteOfTheYear);
  bits.read(WIDTH.msgCount);
  if (hasLayerType) bits.read(SKIPPED_WIDTH.layerType);
  if (hasLayerId) bits.read(SKIPPED_WIDTH.layerId);
  bits.read(WIDTH.intersectionList);
  const [, hasName] = bits.readFlags(6);
  if (hasName) bits.read((bits.read(SKIPPED_WIDTH.nameLength) + 1) * SKIPPED_WIDTH.character);
  const region = bits.read(1) ? bits.read(WIDTH.roadRegulatorId) : undefined;
  return { region, id: bits.read(WIDTH.intersectionId), revision: bits.read(WIDTH.msgCount) };
};

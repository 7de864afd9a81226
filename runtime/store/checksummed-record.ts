/**
 * The record format of a store: a JSON value with a checksum and a write sequence number. Together
 * they let the store detect corrupt, missing or reordered data when it is read back.
 */
import { crc32 } from 'node:zlib';

export interface StoredRecord {
  /** The sequence number of the write that stored the record. A store numbers its writes from 1. */
  readonly write: number;
  readonly value: unknown;
}

/** Encodes a record as one line: `checksum write json`. */
export const encodeRecord = ({ write, value }: StoredRecord): string => {
  const body = `${write} ${JSON.stringify(value)}`;
  return `${checksum(body)} ${body}`;
};

/** Decodes a record. Returns undefined if the checksum does not match or the JSON is invalid. */
export const decodeRecord = (text: string): StoredRecord | undefined => {
  const [sum = '', write = ''] = text.split(' ', 2);
  const body = text.slice(sum.length + 1);
  if (checksum(body) !== sum) return undefined;
  try {
    return { write: Number(write), value: JSON.parse(body.slice(write.length + 1)) };
  } catch {
    return undefined; // Invalid JSON can have a matching checksum, by collision or forgery.
  }
};

const checksum = (body: string): string => crc32(body).toString(16).padStart(8, '0');

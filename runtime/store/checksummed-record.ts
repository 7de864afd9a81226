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

/**
 * Encodes a record as one line that contains its checksum, its write sequence number and its JSON
 * value.
 */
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
    // Invalid JSON can still have a matching checksum, because of a checksum collision or a forged
    // record.
    return undefined;
  }
};

const checksum = (body: string): string => crc32(body).toString(16).padStart(8, '0');

/** Decodes ETSI messages with `tshark`, whose decoder is generated from the standard's ASN.1. */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The first link type for private use. `tshark` is told that it carries ITS messages. */
const LINK_TYPE = 147;
const OUTPUT_BYTES_MAX = 1e9;

export interface Decoded<Field extends string> {
  /** Malformed fields and expert warnings. Empty if there are none. */
  readonly problems: string;
  /** All occurrences of each field. */
  readonly fields: Readonly<Record<Field, readonly number[]>>;
}

export const decodeWithTshark = <Field extends string>(
  messages: readonly Buffer[],
  names: readonly Field[],
): Decoded<Field>[] => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'greenwave-tshark-'));
  const file = join(folder.path, 'messages.pcap');
  writeFileSync(file, toPcap(messages));
  const table = `uat:user_dlts:"User 0 (DLT=${LINK_TYPE})","its","0","","0",""`;
  const columns = ['_ws.malformed', '_ws.expert', ...names].flatMap((name) => ['-e', name]);
  const args = ['-n', '-r', file, '-o', table, '-T', 'fields', ...columns];
  const text = execFileSync('tshark', args, { stdio: 'pipe', maxBuffer: OUTPUT_BYTES_MAX });
  return `${text}`
    .split('\n')
    .slice(0, -1)
    .map((line) => {
      const [malformed = '', expert = '', ...cells] = line.split('\t');
      const values = names.map((name, k) => [
        name,
        cells[k] ? cells[k].split(',').map(Number) : [],
      ]);
      return { problems: malformed + expert, fields: Object.fromEntries(values) };
    });
};

const toPcap = (messages: readonly Buffer[]): Buffer => {
  const words = (...values: number[]) => {
    const bytes = Buffer.alloc(4 * values.length);
    for (const [k, value] of values.entries()) bytes.writeUInt32BE(value, 4 * k);
    return bytes;
  };
  const records = messages.flatMap((bytes) => [words(0, 0, bytes.length, bytes.length), bytes]);
  return Buffer.concat([words(0xa1b2_c3d4, 0x0002_0004, 0, 0, 0xffff, LINK_TYPE), ...records]);
};

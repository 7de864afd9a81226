/**
 * Verifies the checksums of a LevelDB table (`doc/table_format.md` of LevelDB). LevelDB verifies its
 * logs and its manifest, but classic-level lets it parse a table unverified, and a corrupt table can
 * then fail an assertion, which ends the process.
 *
 * Rejected alternative: letting LevelDB read the table in a child process. On a Windows desktop, the
 * failed assertion opens a dialog, and the child waits for a click.
 */
import { snappyUncompress } from 'hyparquet/src/snappy.js';

/** The footer holds the locations of two index blocks, padding, and this number. */
const MAGIC = Buffer.from('57fb808b247547db', 'hex');
const FOOTER_BYTES = 48;
/** A block is followed by its type of compression and its checksum. */
const TRAILER_BYTES = 5;
const SNAPPY = 1;
const CRC_MASK_DELTA = 0xa282ead8;

/** Node.js has CRC-32, but not CRC-32C. */
const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  return crc;
});

const computeMaskedCrc = (bytes: Buffer): number => {
  const crc = ~bytes.reduce((sum, byte) => (CRC_TABLE[(sum ^ byte) & 0xff] ?? 0) ^ (sum >>> 8), -1);
  return (((crc >>> 15) | (crc << 17)) + CRC_MASK_DELTA) >>> 0;
};

interface BlockHandle {
  readonly start: number;
  readonly end: number;
}

class Cursor {
  offset = 0;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  readVarint(): number {
    for (let value = 0, factor = 1; ; factor *= 0x80) {
      const byte = this.#bytes[this.offset++] ?? 0;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
  }

  readHandle(): BlockHandle {
    const start = this.readVarint();
    return { start, end: start + this.readVarint() };
  }
}

const isIntactBlock = (table: Buffer, { start, end }: BlockHandle): boolean =>
  end + TRAILER_BYTES <= table.length &&
  computeMaskedCrc(table.subarray(start, end + 1)) === table.readUInt32LE(end + 1);

const readBlock = (table: Buffer, { start, end }: BlockHandle): Buffer => {
  const stored = table.subarray(start, end);
  if (table[end] !== SNAPPY) return stored;
  const block = Buffer.alloc(new Cursor(stored).readVarint());
  snappyUncompress(stored, block);
  return block;
};

/** Lists the values of an index block, which ends with an array of offsets and its length. */
const listHandles = (index: Buffer): BlockHandle[] => {
  const end = index.length - 4 * (index.readUInt32LE(index.length - 4) + 1);
  const cursor = new Cursor(index);
  const handles: BlockHandle[] = [];
  while (cursor.offset < end) {
    const [, keyBytes] = [cursor.readVarint(), cursor.readVarint(), cursor.readVarint()];
    cursor.offset += keyBytes;
    handles.push(cursor.readHandle());
  }
  return handles;
};

/** True if the table is complete, and every block has its checksum. LevelDB ignores what follows. */
export const isIntactTable = (table: Buffer): boolean => {
  const footerStart = table.lastIndexOf(MAGIC) + MAGIC.length - FOOTER_BYTES;
  if (footerStart < 0) return false;
  const footer = new Cursor(table.subarray(footerStart));
  const [metaIndex, index] = [footer.readHandle(), footer.readHandle()];
  // Only then are both blocks indexes, and not other blocks with a right checksum.
  const isInOrder =
    metaIndex.end + TRAILER_BYTES === index.start && index.end + TRAILER_BYTES === footerStart;
  return (
    isInOrder &&
    [metaIndex, index].every(
      (handle) =>
        isIntactBlock(table, handle) &&
        listHandles(readBlock(table, handle)).every((block) => isIntactBlock(table, block)),
    )
  );
};

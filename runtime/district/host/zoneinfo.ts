/** Reads UTC offsets from a host's compiled time zone file (TZif, RFC 8536, versions 2 and later). */

const HEADER_BYTES = 44;
const TYPE_BYTES = 6;
const DAY_S = 86_400;

/** Returns the offset from UTC at a Unix time, both in seconds, or undefined if it is not known. */
export type ZoneRules = (timeS: number) => number | undefined;

const NAME = '(?:<[^>]+>|[A-Za-z]+)';
const TIME = '([+-]?[\\d:]+)';
const CHANGE = `,M(\\d+\\.\\d\\.\\d)(?:/${TIME})?`;
/** The POSIX rule for times after the last transition, such as `CET-1CEST,M3.5.0,M10.5.0/3`. */
const FOOTER = new RegExp(`^${NAME}${TIME}(?:${NAME}${TIME}?${CHANGE}${CHANGE})?$`);

const parseTimeS = (text: string): number => {
  const [hours = 0, minutes = 0, seconds = 0] = text.split(':').map((part) => Math.abs(+part));
  return (text.startsWith('-') ? -1 : 1) * (hours * 3600 + minutes * 60 + seconds);
};

/** Returns the local time of a change. `date` is `MONTH.WEEK.WEEKDAY`, and week 5 is the last. */
const findChangeS = (year: number, date: string, time = '2'): number => {
  const [month = 1, week = 1, weekday = 0] = date.split('.').map(Number);
  const first = new Date(Date.UTC(year, month - 1, 1));
  const daysInMonth = new Date(Date.UTC(year, month, 0)).getUTCDate();
  const days = ((weekday - first.getUTCDay() + 7) % 7) + 7 * (week - 1);
  return first.getTime() / 1000 + (days < daysInMonth ? days : days - 7) * DAY_S + parseTimeS(time);
};

const applyFooter = (footer: string, timeS: number): number | undefined => {
  const [, standard, summer, startDate, startTime, endDate, endTime] = FOOTER.exec(footer) ?? [];
  if (standard === undefined) return undefined;
  // POSIX counts offsets westwards.
  const standardS = 0 - parseTimeS(standard);
  if (startDate === undefined || endDate === undefined) return standardS;
  const summerS = summer === undefined ? standardS + 3600 : 0 - parseTimeS(summer);
  const year = new Date((timeS + standardS) * 1000).getUTCFullYear();
  const startS = findChangeS(year, startDate, startTime) - standardS;
  const endS = findChangeS(year, endDate, endTime) - summerS;
  const isSummer =
    startS < endS ? timeS >= startS && timeS < endS : timeS >= startS || timeS < endS;
  return isSummer ? summerS : standardS;
};

/** Locates the parts of the data block whose header is at `start`. */
const measureBlock = (bytes: Buffer, start: number, timeBytes: number) => {
  const [utFlags = 0, standardFlags = 0, leaps = 0, count = 0, types = 0, chars = 0] = Array.from(
    { length: 6 },
    (_, k) => bytes.readUInt32BE(start + 20 + 4 * k),
  );
  const timesAt = start + HEADER_BYTES;
  const indicesAt = timesAt + count * timeBytes;
  const typesAt = indicesAt + count;
  const end =
    typesAt + types * TYPE_BYTES + chars + leaps * (timeBytes + 4) + standardFlags + utFlags;
  return { count, timesAt, indicesAt, typesAt, end };
};

/** Throws if the bytes are not a whole TZif file. */
export const parseZoneinfo = (bytes: Buffer): ZoneRules => {
  if (bytes.toString('latin1', 0, 4) !== 'TZif') throw new Error('not a time zone file');
  // The first block has 32-bit times, for readers of version 1.
  const block = measureBlock(bytes, measureBlock(bytes, 0, 4).end, 8);
  if (block.end >= bytes.length) throw new Error('truncated time zone file');
  const offsetOf = (type: number) => bytes.readInt32BE(block.typesAt + type * TYPE_BYTES);
  const transitions = Array.from({ length: block.count }, (_, k) => ({
    atS: Number(bytes.readBigInt64BE(block.timesAt + 8 * k)),
    offsetS: offsetOf(bytes.readUInt8(block.indicesAt + k)),
  }));
  const firstOffsetS = offsetOf(0);
  const footer = bytes.toString('latin1', block.end).trim();
  return (timeS) => {
    const next = transitions.findIndex(({ atS }) => atS > timeS);
    return next < 0 ? applyFooter(footer, timeS) : (transitions[next - 1]?.offsetS ?? firstOffsetS);
  };
};

/** What differs between the regions: the header, and the value for an unknown time. */

export const FORMATS = ['j2735', 'j2735-2016', 'etsi'] as const;
export type Format = (typeof FORMATS)[number];

/** The `TimeMark` for an unknown time. */
export const UNKNOWN_TIME: Readonly<Record<Format, number>> = {
  j2735: 36_111,
  'j2735-2016': 36_001,
  etsi: 36_001,
};

/** `DSRCmsgID` in J2735's `MessageFrame`, and `messageId` in ETSI's `ItsPduHeader`. */
export const MESSAGE_ID = { j2735: { map: 18, spat: 19 }, etsi: { spat: 4, map: 5 } };
const ETSI_PROTOCOL_VERSION = 2;

/** Puts the header of a format before an encoded SPAT. */
export const addHeader = (body: Buffer, format: Format, stationId: number): Buffer => {
  if (format === 'etsi') {
    const header = Buffer.from([ETSI_PROTOCOL_VERSION, MESSAGE_ID.etsi.spat, 0, 0, 0, 0]);
    header.writeUInt32BE(stationId, 2);
    return Buffer.concat([header, body]);
  }
  // The body is an open type, whose length takes two bytes from 128 on (X.691, 11.9).
  const { length } = body;
  const determinant = length < 128 ? [length] : [0x80 | (length >> 8), length & 0xff];
  return Buffer.concat([Buffer.from([0, MESSAGE_ID.j2735.spat, ...determinant]), body]);
};

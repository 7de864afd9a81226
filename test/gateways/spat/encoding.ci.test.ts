/** The bytes of SPaT and MAP, checked against a reference message and `tshark`. */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { addHeader, type Format } from '../../../gateways/spat/formats.ts';
import { readMapFile } from '../../../gateways/spat/map-file.ts';
import { encodeSpat, PHASE_STATE, type Spat } from '../../../gateways/spat/spat-encoding.ts';
import { decodeWithTshark } from '../../../tools/bench/spat/tshark.ts';
import { externalData } from '../../external-data.ts';
import { removeFolder } from '../../remove-folder.ts';
import { ETSI_MAP, J2735_MAP } from './sample-map.ts';

const V2X = externalData('field/v2x');

it.skipIf(!existsSync(V2X))(`reproduces ${V2X}/SPAT1_MF.hex from the values in SPAT_MF.xml`, () => {
  const xml = readFileSync(`${V2X}/SPAT_MF.xml`, 'utf8');
  const read = (text: string, name: string) =>
    Number(new RegExp(`<${name}>(\\d+)<`).exec(text)?.[1]);
  const states = xml
    .split('<MovementState>')
    .slice(1)
    .map((text) => ({
      signalGroup: read(text, 'signalGroup'),
      eventState:
        PHASE_STATE[
          text.includes('stop-And-Remain') ? 'stopAndRemain' : 'protectedMovementAllowed'
        ],
      timing: { minEndTime: read(text, 'minEndTime'), maxEndTime: read(text, 'maxEndTime') },
    }));
  const [id, revision, timeStamp] = [
    read(xml, 'id'),
    read(xml, 'revision'),
    read(xml, 'timeStamp'),
  ];
  const message = addHeader(
    encodeSpat({ id, revision, timeStamp, status: [], states }),
    'j2735',
    0,
  );
  expect(message.toString('hex')).toBe(readFileSync(`${V2X}/SPAT1_MF.hex`, 'utf8').trim());
});

it.each([
  [127, '00137f'],
  [128, '00138080'],
  [1000, '001383e8'],
])('frames a J2735 body of %i bytes with %s (X.691, 11.9)', (length, header) => {
  expect(addHeader(Buffer.alloc(length), 'j2735', 0).subarray(0, -length).toString('hex')).toBe(
    header,
  );
});

it.skipIf(spawnSync('tshark', ['-v']).error)(
  'encodes every field as tshark reads it (needs tshark)',
  () => {
    const timing = {
      startTime: 1,
      minEndTime: 35_999,
      maxEndTime: 36_001,
      likelyTime: 4,
      confidence: 15,
      nextTime: 6,
    };
    const spat: Spat = {
      minute: 527_040,
      moy: 400_000,
      timeStamp: 59_999,
      region: 65_535,
      id: 4711,
      revision: 127,
      status: ['preemptIsActive', 'noValidSPATisAvailableAtThisTime'],
      states: [
        { signalGroup: 254, eventState: 9, timing },
        { signalGroup: 1, eventState: 0, timing: { minEndTime: 0 } },
      ],
    };
    const expected = {
      'its.stationID': [0xfffe_0001],
      'dsrc.timeStamp': [527_040, 59_999],
      'dsrc.moy': [400_000],
      'dsrc.region': [65_535],
      'dsrc.id': [4711],
      'dsrc.revision': [127],
      'dsrc.IntersectionStatusObject.preemptIsActive': [1],
      'dsrc.IntersectionStatusObject.failureFlash': [0],
      'dsrc.IntersectionStatusObject.noValidSPATisAvailableAtThisTime': [1],
      'dsrc.signalGroup': [254, 1],
      'dsrc.eventState': [9, 0],
      'dsrc.startTime': [1],
      'dsrc.minEndTime': [35_999, 0],
      'dsrc.maxEndTime': [36_001],
      'dsrc.likelyTime': [4],
      'dsrc.confidence': [15],
      'dsrc.nextTime': [6],
    };
    const message = addHeader(encodeSpat(spat), 'etsi', 0xfffe_0001);
    const messages = [message, message.subarray(0, -4), Buffer.from(ETSI_MAP, 'hex')];
    const [whole, truncated, map] = decodeWithTshark(messages, Object.keys(expected));
    expect(whole).toEqual({ problems: '', fields: expected });
    expect(truncated?.problems).toContain('Malformed');
    expect(map).toMatchObject({
      problems: '',
      fields: { 'dsrc.region': [7], 'dsrc.id': [4711], 'dsrc.revision': [9] },
    });
  },
);

describe('a MAP file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-test-'));
  afterAll(() => removeFolder(folder));
  const read = (content: string | Buffer, format: Format) => {
    writeFileSync(join(folder, 'map'), content);
    return readMapFile(join(folder, 'map'), format);
  };

  it.each<[string, string | Buffer, Format]>([
    ['bytes', Buffer.from(J2735_MAP, 'hex'), 'j2735'],
    ['ETSI bytes', Buffer.from(ETSI_MAP, 'hex'), 'etsi'],
    ['spaced upper case', `${J2735_MAP.toUpperCase().replace(/../g, '$& ')}\r\n`, 'j2735-2016'],
    ['UTF-16', Buffer.from(`\ufeff${ETSI_MAP}`, 'utf16le'), 'etsi'],
    ['immediate-forward text', `Version=0.7\nType=MAP\nPayload=${J2735_MAP}\n`, 'j2735'],
  ])('in %s gives the id and the revision', (_, content, format) => {
    const bytes = Buffer.from(format === 'etsi' ? ETSI_MAP : J2735_MAP, 'hex');
    expect(read(content, format)).toEqual({ bytes, region: 7, id: 4711, revision: 9 });
  });

  it.each([
    ['', 'not a MAP message'],
    ['{"intersections": []}', 'not a MAP message'],
    ['00133800', 'not a MAP message'],
    [ETSI_MAP, 'use --format etsi'],
    [J2735_MAP.slice(0, -2), 'truncated'],
    ['0012020000', 'describes no intersection'],
    [J2735_MAP + '00'.repeat(3000), 'the limit is 2302'],
  ])('with wrong content is rejected (case %#)', (content, message) => {
    expect(() => read(content, 'j2735')).toThrow(message);
  });
});

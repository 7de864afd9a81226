/** Tests how a wiring table is resolved, and how its mistakes are reported. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readWiring } from '../../../gateways/inputs/wiring/read-wiring.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { ROOT } from '../../source-text.ts';
import { readTable } from './fixtures.ts';

const sources = { io: { url: 'modbus://127.0.0.1' }, hub: { url: 'mqtt://127.0.0.1' } };
const loop = { kind: 'loop', lane: 'S_0', file: 'a' };
const button = { kind: 'button', group: 'east' };
const zone = { kind: 'zone', lane: 'N_0', farM: 50, source: 'hub', topic: 'cars' };

describe('a wiring table', () => {
  test('takes the signal groups of a lane from the district file, and fills in the defaults', () => {
    const preempt = { kind: 'preempt', group: 'north', source: 'io', input: 3 };
    expect(readTable([{ ...zone, lane: 'N_1' }, preempt], sources).channels).toMatchObject([
      { sensor: { name: 'N_1 0', groups: ['north', 'left'] }, noActivityMs: 300_000 },
      { address: { source: { port: 502, unit: 1 } }, debounceMs: 20, maxPresenceMs: 120_000 },
    ]);
  });

  test.each([
    [[{ ...button, file: 'b' }], ['north', 'south', 'left']],
    [[loop, { ...loop, lane: 'N_1', file: 'b' }], ['north']],
    [[loop, { kind: 'loop', lanes: ['N_0', 'N_1'], file: 'b' }], []],
    [[{ ...loop, lane: 'own name', group: 'north' }], ['south', 'left']],
  ])('lists the groups that have a lane without a sensor (%#)', (channels, undetected) => {
    expect(readTable(channels).undetected).toEqual(undetected);
  });

  test('takes lengths and distances in metres, or as text with a unit', () => {
    const channels = [
      { ...loop, distanceM: '0 ft', lengthM: '50ft' },
      { ...loop, file: 'b', distanceM: '94 FT', lengthM: 1.8 },
      { ...zone, nearM: '5', farM: '60.5 m' },
    ];
    expect(readTable(channels, sources).channels.map(({ sensor }) => sensor)).toMatchObject([
      { name: 'stopLine S_0', distanceM: 0, lengthM: 15.24 },
      { name: 'advance S_0', distanceM: 28.65, lengthM: 1.8 },
      { nearM: 5, farM: 60.5 },
    ]);
  });

  test('in the examples is valid', () => {
    const { intersections } = readDistrict(shippedDistrict);
    expect(
      readWiring(join(ROOT, 'examples/inputs/wiring.json'), intersections).channels,
    ).toHaveLength(6);
  });

  test.each<[unknown, string]>([
    [null, 'must be object'],
    [{ ...loop, kind: 'radar' }, 'must be one of loop, zone, button, preempt'],
    [{ ...zone, inverted: true }, 'unknown key'],
    [{ ...button, file: 'b', debounceMs: 50 }, '49'],
    [{ ...button, file: 'b', group: 'wlak' }, 'has no signal group wlak; it has north'],
    [{ ...button, file: 'b', group: 'north' }, 'neither a crossing nor served on call'],
    [{ kind: 'preempt', file: 'b' }, 'lacks group'],
    [button, 'needs either a file, or a source'],
    [{ ...button, file: 'a' }, 'already wired to stopLine S_0'],
    [{ ...button, source: 'oi', input: 1 }, 'no source is named oi; the table defines io, hub'],
    [{ ...button, source: 'io' }, 'needs either an input or a coil'],
    [{ ...button, source: 'io', input: 1, topic: 't' }, 'does not apply to Modbus'],
    [{ ...zone, topic: 'frigate/+/car' }, 'without + or #'],
    [{ ...zone, nearM: 50 }, 'greater than nearM'],
    [{ ...zone, farM: '700 ft' }, 'must be a length of up to 200 m'],
    [{ ...zone, lengthM: 15 }, 'use the kind loop'],
    [{ ...button, file: 'b', lengthM: 15 }, 'does not apply to a button'],
    [{ ...loop, file: 'b', lane: 'N_0', lengthM: '1,8' }, 'write it like 15.2'],
    [{ ...loop, file: 'b', lane: 'N_0', lengthM: 0 }, 'omit it if it is unknown'],
    [{ ...loop, file: 'b', lane: 'N_0', lengthFt: 50 }, '"lengthM": "50 ft"'],
    [{ ...zone, lane: 'N_2' }, 'no movement starts on lane N_2; use one of N_0, N_1, S_0'],
    [{ ...loop, file: 'b' }, 'covers the same part of a lane'],
    [{ ...loop, file: 'b', lane: 'N_0', distanceM: 40 }, 'also needs a loop at the stop line'],
  ])('reports %j with its line', (channel, message) => {
    const read = () => readTable([loop, channel], sources);
    expect(read).toThrow(/has 1 problem.*\n.*wiring\.json:4:\d+ channels\[1\]/);
    expect(read).toThrow(message);
  });

  test('lists all mistakes in the order of their lines', () => {
    const channels = [{ ...loop, lane: 'X' }, { ...zone, farM: 'far' }, button];
    expect(() => readTable(channels, { hub: { url: 'http://x' } })).toThrow(
      /4 problems.*json:1:.*json:3:.*json:4:.*json:5:/s,
    );
  });

  test.each([
    [{ url: 'mqtt://me:hunter2@127.0.0.1' }, 'must not contain credentials'],
    [{ url: 'mqtt://127.0.0.1', password: 'hunter2' }, 'put the password in a file'],
    [{ url: 'mqtt://127.0.0.1', username: 'me', passwordFile: 'none' }, 'none does not exist'],
  ])('rejects a password that is not in a file, without printing it (%#)', (hub, message) => {
    const read = () => readTable([zone], { hub });
    expect(read).toThrow(message);
    expect(read).not.toThrow('hunter2');
  });
});

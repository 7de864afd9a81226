/**
 * Checks the encoding of TraCI commands and the decoding of responses against the protocol
 * specification.
 */
import { describe, expect, test } from 'vitest';
import {
  closeSimulation,
  get,
  getVersion,
  parseResponses as readAnswers,
  setOrder,
  setTrafficLight,
} from '../../../../formats/sumo/traci/commands.ts';
import { TraciError } from '../../../../formats/sumo/traci/error.ts';
import { encodeMessage, MessageReader } from '../../../../formats/sumo/traci/frames.ts';
import { type Observations, stepTo } from '../../../../formats/sumo/traci/observations.ts';
import { junction, lane, trafficLight } from '../../../../formats/sumo/traci/variables.ts';
import {
  areas,
  bytesOf,
  clock,
  drivers,
  hexOf,
  loops,
  nearby,
  type Recorded,
  recorded,
} from './recorded-responses.ts';

const answersTo = ({ commands, answer }: Recorded) => readAnswers(bytesOf(answer), commands);

const parseResponse = (one: Recorded, index = 0): unknown => {
  const outcome = answersTo(one)[index];
  if (!outcome || 'refused' in outcome) throw outcome?.refused ?? new Error('no response');
  return outcome.value;
};

const observed = (one: Recorded, index = 0) => parseResponse(one, index) as Observations;

/**
 * Returns the error raised when the bytes are parsed as the response to `commands` (by default, a
 * step).
 */
const errorOf = (hex: string, commands: Recorded['commands'] = [stepTo()]): TraciError => {
  try {
    readAnswers(bytesOf(hex), commands);
  } catch (error) {
    if (error instanceof TraciError) return error;
    throw error;
  }
  throw new Error('expected a TraciError');
};

const unboundedInterval = 'c1d0000000000000'.repeat(2);

describe('a command', () => {
  test.each([
    ['requests the version', getVersion, '02 00'],
    ['sets the client order', setOrder(2), '06 03 00000002'],
    ['advances one step', stepTo(), '0a 02 0000000000000000'],
    ['advances to a target time', stepTo(2.5), '0a 02 4004000000000000'],
    ['closes the simulation', closeSimulation, '02 7f'],
    ['gets a variable', get(trafficLight, 'state', 'C'), '08 a2 20 00000001 43'],
    ['gets a variable without an object id', get(lane, 'ids'), '07 a3 00 00000000'],
    ['sets a state', setTrafficLight('C', 'state', 'rG'), '0f c2 20 00000001 43 0c 00000002 7247'],
    ['sets a phase', setTrafficLight('C', 'phase', 3), '0d c2 22 00000001 43 09 00000003'],
    [
      'sets the phase duration',
      setTrafficLight('C', 'phaseDurationS', 2.5),
      '11 c2 24 00000001 43 0b 4004000000000000',
    ],
    [
      'subscribes to variables',
      nearby.on('we.0'),
      `1d d4 ${unboundedInterval} 00000004 77652e30 02 40 51`,
    ],
    [
      'subscribes to a context',
      nearby.around(junction, 'C', 200),
      `23 89 ${unboundedInterval} 00000001 43 a4 4069000000000000 02 40 51`,
    ],
  ])('%s', (_, { bytes }, expected) => {
    expect(hexOf(bytes)).toBe(expected.replaceAll(' ', ''));
  });

  test('longer than 255 bytes uses the five-byte extended length', () => {
    const state = 'r'.repeat(242);
    expect(hexOf(setTrafficLight('C', 'state', state).bytes).slice(0, 4)).toBe('ffc2');
    const longer = setTrafficLight('C', 'state', `${state}r`).bytes;
    expect(hexOf(longer).slice(0, 12)).toBe('0000000104c2');
    expect(longer).toHaveLength(260);
  });

  test('encodes non-ASCII ids as UTF-8, and the response is decoded as UTF-8', () => {
    expect(hexOf(get(trafficLight, 'state', 'ö').bytes)).toBe('09a22000000002c3b6');
    const answer = '07a20000000000 0f b220 00000002c3b6 0c00000001 72';
    const [outcome] = readAnswers(bytesOf(answer), [get(trafficLight, 'state', 'ö')] as const);
    expect(outcome).toEqual({ value: 'r' });
  });

  test('is batched with other commands in one length-prefixed message', () => {
    expect(hexOf(encodeMessage([getVersion.bytes, setOrder(1).bytes]))).toBe(
      '0000000c' + '0200' + '060300000001',
    );
  });
});

describe('a response', () => {
  test('contains the version', () => {
    expect(parseResponse(recorded.version)).toEqual({ api: 20, software: 'SUMO 1.15.0' });
  });

  test('has no value for a successful command that requests none', () => {
    expect(parseResponse(recorded.order)).toBeUndefined();
    expect(parseResponse(recorded.set)).toBeUndefined();
  });

  test('that rejects a command contains the reason, and later responses are still parsed', () => {
    const [refused, state] = answersTo(recorded.refused);
    expect(refused).toMatchObject({
      refused: {
        fault: 'refused',
        message: "traffic light nobody, state: Traffic light 'nobody' is not known",
      },
    });
    expect(state).toEqual({ value: 'oooOOooooOOo' });
  });

  test('that rejects a subscription is followed by an extra response, which is skipped', () => {
    const [refused] = answersTo(recorded.refusedWatch);
    expect(refused).toMatchObject({ refused: { fault: 'refused' } });
  });

  test('contains the links of a traffic light by index', () => {
    const links = parseResponse(recorded.links) as unknown[][];
    expect(links).toHaveLength(12);
    expect(links[0]).toEqual([{ from: 'NC_0', to: 'CW_0', via: ':C_0_0' }]);
    expect(links[11]).toEqual([{ from: 'WC_1', to: 'CN_0', via: ':C_11_0' }]);
  });

  test('contains the programs of a traffic light', () => {
    const [program] = parseResponse(recorded.programs) as { phases: unknown[] }[];
    expect(program).toMatchObject({ id: '0', type: 0, phase: 0, parameters: {} });
    expect(program?.phases).toHaveLength(6);
    const times = { durationS: 38, minS: 38, maxS: 38 };
    expect(program?.phases[0]).toEqual({ state: 'rrrGGgrrrGGg', ...times, next: [], name: '' });
  });

  test('to a step contains the values of all subscriptions', () => {
    const seen = observed(recorded.step);
    expect(clock.in(seen)).toEqual(
      new Map([['', { timeS: 26, departed: [], arrived: [], loaded: [] }]]),
    );
    expect(areas.in(seen)).toEqual(new Map([['e2', { vehicles: 2, halting: 0, jamM: 0 }]]));
    expect(loops.in(seen).get('a')?.sinceDetectionS).toBeCloseTo(1.4784, 4);
    expect(drivers.in(seen).get('we.0')).toMatchObject({ lane: 'CE_0', signalsAhead: [] });
    expect([...nearby.near(seen, junction, 'C').keys()]).toEqual([
      'ew.0',
      'ew.1',
      'ns.0',
      'ns.1',
      'we.0',
      'we.1',
      'we.2',
    ]);
    expect(seen.errors).toEqual([]);
  });

  test('to a subscription contains the current values, and so does the response to the next step', () => {
    const [first] = observed(recorded.stepAhead).observed;
    const ahead = { light: 'C', link: 10, state: 'O' };
    expect(first?.values['signalsAhead']).toMatchObject([ahead]);
    const seen = drivers.in(observed(recorded.stepAhead, 1)).get('we.0');
    expect(seen?.signalsAhead).toMatchObject([ahead]);
    expect(seen?.signalsAhead[0]?.distanceM).toBeCloseTo(33.271, 3);
  });

  test('to a context subscription is empty if no objects are in range', () => {
    expect(nearby.near(observed(recorded.around), junction, 'C').size).toBe(0);
  });

  test('contains the vehicles on a loop, with their entry and exit times', () => {
    const [data] = loops.in(observed(recorded.loop)).get('a')?.vehicleData ?? [];
    expect(data).toMatchObject({ id: 'we.0', lengthM: 5, type: 'DEFAULT_VEHTYPE' });
    expect(data?.enteredS).toBeCloseTo(24.164, 3);
    expect(data?.leftS).toBeCloseTo(24.522, 3);
  });

  test('with a failed variable omits the object and reports the error', () => {
    const seen = observed({
      commands: [stepTo()],
      answer: `07020000000000 00000001
        0000000015 e4 00000001 61 01 40 ff 0c 00000002 6e6f`,
    });
    expect(nearby.in(seen).size).toBe(0);
    expect(seen.errors).toEqual(['vehicle a, speedMps: no']);
  });
});

describe('a malformed response raises a TraciError with its offset', () => {
  test.each([
    ['is empty', '', 'step: unexpected end of message; expected 1 byte (byte 0)'],
    [
      'is for another command',
      '07030000000000',
      'step: received the status of command 0x03, expected 0x02 (byte 2)',
    ],
    [
      'is longer than its declared length',
      '06020000000000',
      'step: read 7 bytes of a response of 6 bytes (byte 0)',
    ],
    [
      'is shorter than its declared length',
      '0802000000000000',
      'step: read 7 bytes of a response of 8 bytes (byte 0)',
    ],
    ['declares a length that is too small', '01', 'step: invalid length 1 (byte 0)'],
    ['declares a negative length', '00ffffffff02', 'step: invalid length -1 (byte 0)'],
    [
      'has a string that extends beyond its end',
      '0702007fffffff',
      'step: 2147483647 items of at least 1 bytes do not fit in the remaining 0 bytes (byte 3)',
    ],
    [
      'declares more subscription results than it contains',
      '0702000000000000000002',
      'step: 2 items of at least 7 bytes do not fit in the remaining 0 bytes (byte 7)',
    ],
    [
      'has an unexpected response code',
      '07020000000000 00000001 07 b2 00000000 00',
      'step: 0xb2 is not a subscription response (byte 13)',
    ],
    [
      'has an unknown variable',
      '07020000000000 00000001 0b e4 00000001 61 01 ee 00 00',
      'step: vehicle has no variable 0xee (byte 20)',
    ],
    [
      'has a value of the wrong type',
      '07020000000000 00000001 0e e4 00000001 61 01 40 00 09 00000000',
      'step, speedMps: type 0x09 is not a double (byte 21)',
    ],
    [
      'has trailing bytes',
      '07020000000000 00000000 00',
      '1 unexpected bytes after the last response (byte 11)',
    ],
  ])('when it %s', (_, hex, message) => {
    const error = errorOf(hex);
    expect(error).toMatchObject({ fault: 'malformed', message });
    expect(error.location.offset).toBeTypeOf('number');
  });

  test('when it does not match the request', () => {
    const hex = '07a2000000000013b22000000001440c00000006000000000000';
    const { message } = errorOf(hex, [get(trafficLight, 'state', 'C')]);
    expect(message).toBe(
      'traffic light C, state: the response does not match the request (byte 15)',
    );
  });

  test('when a compound value has the wrong number of components', () => {
    const hex = '07a20000000000 0000000016 b22b00000001430f000000010f00000000';
    const { message } = errorOf(hex, [get(trafficLight, 'programs', 'C')]);
    expect(message).toContain('expected 5 components, but found 0');
  });
});

describe('the stream', () => {
  const readMessages = (pieces: readonly Uint8Array[], bytesMax?: number): string[] => {
    const reader = new MessageReader(bytesMax);
    const received: string[] = [];
    for (const piece of pieces) reader.read(piece, (message) => received.push(hexOf(message)));
    return received;
  };

  test('is split into messages regardless of the chunk size', () => {
    const stream = bytesOf('00000005aa 00000004 00000007010203');
    const messages = ['aa', '', '010203'];
    expect(readMessages([stream])).toEqual(messages);
    expect(readMessages(Array.from(stream, (byte) => Uint8Array.of(byte)))).toEqual(messages);
  });

  test('delivers nothing for an incomplete message', () => {
    expect(readMessages([bytesOf('00000005')])).toEqual([]);
    expect(readMessages([bytesOf('000000')])).toEqual([]);
  });

  test.each(['00000003', '00000000', 'ffffffff', '80000000'])(
    'is rejected if a message length is %s',
    (hex) => {
      expect(() => readMessages([bytesOf(hex)])).toThrow(TraciError);
    },
  );

  test('is rejected before an oversized message is buffered', () => {
    expect(() => readMessages([bytesOf('00000011')], 16)).toThrow(
      'a message of 17 bytes exceeds the size limit',
    );
    expect(readMessages([bytesOf('00000010')], 16)).toEqual([]);
  });
});

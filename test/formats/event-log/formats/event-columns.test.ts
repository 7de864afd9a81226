/** The columns of a log are chosen by their content if names are ambiguous or missing. */
import { expect, test } from 'vitest';
import type { LogEvent } from '../../../../formats/event-log/log-event.ts';
import { writeAndReadLogs } from '../written-log.ts';

const EVENTS = Array.from({ length: 24 }, (_, k): LogEvent => {
  const at = Date.UTC(2026, 4, 12, 8) + k * 1_700;
  return { at, device: '12', code: 82 - (k % 2), parameter: 1 + (k % 3) };
});

/** Reads a log whose rows follow a template, in which each capital letter stands for a value. */
const read = (header: string, template: string) => {
  const rows = EVENTS.map(({ at, code, parameter }, k) => {
    const [D, H] = new Date(at).toISOString().slice(0, -1).split('T');
    const W = code === 82 ? 'on' : 'off';
    const values: Record<string, unknown> = { D, H, C: code, P: parameter, N: k + 1, W };
    return template.replace(/[A-Z]/g, (letter) => `${values[letter]}`);
  });
  return writeAndReadLogs({ log: `${header}\n${rows.join('\n')}\n` }, '12');
};

test.each([
  ['EventId,Timestamp,EventCode,Param', 'N,D H,C,P'],
  ['EventCode,Timestamp,EventId,Param', 'N,D H,C,P'],
  ['EventCode,Timestamp,EventId,Param', 'W,D H,C,P'],
  ['Location,IntersectionId,Timestamp,EventId,Param', 'main st,12,D H,C,P'],
  ['Signal,Location,Timestamp,EventId,Param', 'main st,12,D H,C,P'],
  ['DeviceId,SignalId,Timestamp,EventId,Param', ',12,D H,C,P'],
  ['Timestamp,EventTime,EventId,Param', 'D 09:00:00,D H,C,P'],
  ['Timestamp,EventId,Name,Param', 'D H,C,W,P'],
  ['Date,Time,EventId,Param', 'D 00:00:00,H,C,P'],
])('the content decides in %s with rows like %s', async (header, template) => {
  expect(await read(header, template)).toEqual({ events: EVENTS, notes: [] });
});

test('if two columns fit equally well, the more specific name wins with a warning', async () => {
  expect(await read('Timestamp,EventId,EventCode,Param', 'D H,P,C,P')).toEqual({
    events: EVENTS,
    notes: [expect.stringContaining('both “EventCode” and “EventId” could be the EventId; using')],
  });
});

test.each([
  ['12,D H,C,P', 'DeviceId, TimeStamp, EventId, Parameter'],
  ['D H,12,C,P', 'TimeStamp, DeviceId, EventId, Parameter'],
  ['D H;C;P;12', 'TimeStamp, EventId, Parameter, DeviceId'],
  ['D H,P,C', 'TimeStamp, Parameter, EventId'],
  ['12,D,H,C,P,', 'DeviceId, Date, TimeStamp, EventId, Parameter'],
])('rows like %s without a header are read as %s', async (template, order) => {
  expect(await read('', template)).toEqual({
    events: EVENTS,
    notes: [`log has no header; its columns were read as ${order}; add a header if that is wrong`],
  });
});

test('a row number is not taken for a device id in a log without a header', async () => {
  await expect(read('', 'N,D H,C,P')).rejects.toThrow('has no column TimeStamp');
});

test('a device id is not taken for a missing parameter', async () => {
  await expect(read('', '12,D H,C,')).rejects.toThrow('has no column TimeStamp');
});

test('times whose seconds were set to zero are refused', async () => {
  await expect(read('Timestamp,EventId,Param', 'D 08:00:00,C,P')).rejects.toThrow(
    'all times are whole minutes',
  );
});

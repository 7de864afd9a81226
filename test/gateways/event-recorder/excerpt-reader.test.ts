/** Tests the excerpts that a node reads from its event log files. */
import { expect, test } from 'vitest';
import type { CabinetEvent } from '../../../formats/event-log/recording/cabinet-event.ts';
import { decodeExcerpt } from '../../../formats/event-log/recording/excerpt.ts';
import { compareCabinetEvents } from '../../../formats/event-log/recording/merge-records.ts';
import { createExcerptReader } from '../../../gateways/event-recorder/excerpt-reader.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { ExcerptRequest } from '../../../protocol/district/events/event-log-messages.ts';
import { createDistrictConfig } from '../../actors/test-district.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';
import { formatRun, generateCycles, writeLogFiles } from './synthetic-log.ts';

const district = createDistrictConfig(1);
const intersection = district.intersections[0] as Intersection;
const START_MS = Date.UTC(2027, 0, 9);
const HOUR_MS = 3_600_000;
const at = (hours: number) => START_MS + hours * HOUR_MS;
const event = (hours: number, code: number, parameter: number) => ({
  at: at(hours),
  code,
  parameter,
});

const openReader = (texts: Record<string, string>) => {
  const folder = temporaryFolder();
  writeLogFiles(folder, 'x1', texts);
  const read = createExcerptReader({ district, intersection, folder, hasDefaultChannels: true });
  return (request: ExcerptRequest) => read(request, new AbortController().signal);
};

const readEvents = async (texts: Record<string, string>, request: ExcerptRequest) => {
  const excerpt = await openReader(texts)(request);
  return (await decodeExcerpt('text' in excerpt ? excerpt.text : '')).events;
};

test('an excerpt has every event of both processes in its period, and the cabinet’s numbers', async () => {
  const { lamps, node } = generateCycles(district, intersection, { fromMs: at(0), toMs: at(3) });
  const read = openReader({ lamps: formatRun(lamps), 'node-n1': formatRun(node) });
  const excerpt = await read({ fromMs: at(1), toMs: at(2) });
  const { header, events } = await decodeExcerpt('text' in excerpt ? excerpt.text : '');
  const isInPeriod = (one: CabinetEvent) => one.at >= at(1) && one.at < at(2);
  expect(events).toEqual([...lamps, ...node].filter(isInPeriod).sort(compareCabinetEvents));
  expect(events.length).toBeGreaterThan(1_000);
  expect(new Map(header.groups).get('b')).toBe(2);
});

test('an excerpt opens with the plan and the faults that its run still had in force', async () => {
  const killed = [event(0, 87, 9), event(0, 200, 2)];
  const ended = [event(1, 132, 60), event(1, 87, 1), event(2, 83, 1)];
  const inForce = [event(3, 132, 90), event(4, 86, 2)];
  const texts = {
    'node-n1':
      formatRun(killed) + formatRun([...ended, ...inForce, event(5, 43, 1), event(9, 44, 1)], 'b2'),
  };
  const period = { fromMs: at(8), toMs: at(10) };
  expect(await readEvents(texts, period)).toEqual([...inForce, event(9, 44, 1)]);
  expect(await readEvents(texts, { ...period, isSequel: true })).toEqual([event(9, 44, 1)]);
});

test('a period in which the process was down has the start of that gap', async () => {
  const texts = { lamps: formatRun([event(0, 1, 1)]) + formatRun([event(5, 1, 1)], 'b2') };
  expect(await readEvents(texts, { fromMs: at(2), toMs: at(3) })).toEqual([
    { at: at(0) + 100, code: 200, parameter: 255 },
  ]);
});

test('an excerpt has the events that follow a short time with a wrong clock', async () => {
  const texts = { lamps: formatRun([event(9_000, 1, 1)]) + formatRun([event(1, 8, 2)], 'b2') };
  expect(await readEvents(texts, { fromMs: at(0), toMs: at(2) })).toContainEqual(event(1, 8, 2));
});

test('a cabinet without a log says so', async () => {
  expect(await openReader({})({ fromMs: at(0), toMs: at(1) })).toEqual({ problem: 'noLog' });
});

test.each(['', 'bm90IGd6aXA=', '%%%'])('the malformed excerpt "%s" is rejected', async (text) => {
  await expect(decodeExcerpt(text)).rejects.toThrow();
});

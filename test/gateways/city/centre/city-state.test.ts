/**
 * Tests the state that the control centre builds from district messages, including reordered and
 * duplicated messages.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CityState, DISTRICTS_MAX } from '../../../../gateways/city/centre/city-state.ts';
import { TIMELINE_EVENTS_MAX } from '../../../../gateways/city/centre/timeline.ts';
import { encodeJson, type LogChunk } from '../../../../gateways/city/messages.ts';
import { streamsOf, subjectsOf } from '../../../../gateways/city/subjects.ts';
import { createDelivery, event, header, map, NOW_MS, summary } from './district-messages.ts';

const MINUTE = 60_000;

test('a live summary is dated by its arrival, and a stored summary by its sender’s timestamp', () => {
  const state = new CityState();
  const old = summary('north', { atMs: NOW_MS - 60 * MINUTE });
  expect(state.apply(createDelivery('summary', old, { from: 'north' }))).toMatchObject({
    news: { name: 'north', seenMs: NOW_MS - 60 * MINUTE },
  });
  // The clock of this district is an hour behind.
  expect(state.apply(createDelivery('summary', { ...old, term: 2 } as typeof old))).toMatchObject({
    news: { name: 'north', seenMs: NOW_MS, summary: { term: 2 } },
  });
});

test('an older stored summary does not replace a live summary', () => {
  const state = new CityState();
  state.apply(createDelivery('summary', summary('north', { term: 5 })));
  const before = summary('north', { term: 4, atMs: NOW_MS - 1 });
  expect(state.apply(createDelivery('summary', before, { from: 'north' }))).toBeUndefined();
  expect(state.districts).toMatchObject([{ name: 'north', summary: { term: 5 } }]);
});

test('a stored summary with a timestamp in the future is dated at the current time', () => {
  const state = new CityState();
  const ahead = summary('north', { atMs: NOW_MS + 365 * 24 * 60 * MINUTE });
  state.apply(createDelivery('summary', ahead, { from: 'north' }));
  expect(state.districts[0]?.seenMs).toBe(NOW_MS);
  // The stored summary with a future timestamp must not block newer summaries from the district.
  state.apply(createDelivery('summary', summary('north', { term: 9 })));
  expect(state.districts[0]?.summary?.term).toBe(9);
});

test.each([
  [
    'a summary on the subject of another district',
    createDelivery('summary', summary('north'), { on: 'south' }),
  ],
  [
    'a summary in the stream of another district',
    createDelivery('summary', summary('north'), { from: 'south' }),
  ],
  [
    'an event in the stream of another district',
    createDelivery('event', event('north', 'e'), { from: 'south' }),
  ],
  [
    'an event on the subject of another event',
    { ...createDelivery('event', event('north', 'e')), subject: subjectsOf('north').event('f') },
  ],
  [
    'an event on the summary subject',
    { ...createDelivery('event', event('north', 'e')), subject: subjectsOf('north').summary },
  ],
  [
    'a message on an unknown subject',
    { ...createDelivery('summary', summary('north')), subject: 'greenwave' },
  ],
  ['a summary with missing fields', createDelivery('summary', header('north'))],
  [
    'invalid JSON',
    { ...createDelivery('summary', summary('north')), data: new Uint8Array([0xff, 0]) },
  ],
])('%s is rejected and counted', (_, delivery) => {
  const state = new CityState();
  expect(state.apply(delivery)).toMatchObject({ kind: 'refused' });
  expect(state.refused).toBe(1);
  expect(state.districts).toEqual([]);
});

test('a district over the limit is rejected, and known districts are still updated', () => {
  const state = new CityState();
  for (let k = 0; k < DISTRICTS_MAX; k += 1)
    state.apply(createDelivery('summary', summary(`d${k}`)));
  expect(state.apply(createDelivery('summary', summary('more')))).toMatchObject({
    kind: 'refused',
  });
  expect(state.apply(createDelivery('summary', summary('d0')))).toMatchObject({ kind: 'news' });
  expect(state.districts).toHaveLength(DISTRICTS_MAX);
});

test('the latest events are listed once each, newest first, despite reordering and duplicates', () => {
  const arrivals = fc.array(fc.integer({ min: 0, max: 2 * TIMELINE_EVENTS_MAX }), {
    maxLength: 600,
  });
  fc.assert(
    fc.property(arrivals, (numbers) => {
      const state = new CityState();
      let shown = 0;
      for (const k of numbers) {
        const update = state.apply(createDelivery('event', event('north', `e${k}`, NOW_MS + k)));
        if (update) shown += 1;
      }
      const latest = [...new Set(numbers)].sort((a, b) => b - a).slice(0, TIMELINE_EVENTS_MAX);
      const ids = state.districts.flatMap(({ happenings = [] }) => happenings.map(({ id }) => id));
      expect(ids).toEqual(latest.map((k) => `e${k}`));
      expect(shown).toBeGreaterThanOrEqual(ids.length);
      expect(shown).toBeLessThanOrEqual(new Set(numbers).size);
    }),
    { seed: 1, numRuns: 100 },
  );
});

const logChunk = (fromMs: number, untilMs: number, more: Partial<LogChunk> = {}) => ({
  subject: subjectsOf('north').log('x1'),
  data: encodeJson({ ...header('north'), intersection: 'x1', fromMs, untilMs, rows: [], ...more }),
  origin: streamsOf('north').past,
  nowMs: NOW_MS,
});

test('a gap in an event log is reported once, with its start and end', () => {
  const state = new CityState();
  expect(state.apply(logChunk(1000, 2000))).toBeUndefined();
  expect(state.apply(logChunk(2000, 3000))).toBeUndefined();
  const missing = { kind: 'logMissing', sinceMs: 3000, atMs: 5000 };
  expect(state.apply(logChunk(5000, 6000))).toMatchObject({ news: { happenings: [missing] } });
  // The control centre reports the missing events only once. Neither a duplicate batch of events
  // nor the next batch triggers another report.
  expect(state.apply(logChunk(5000, 6000))).toBeUndefined();
  expect(state.apply(logChunk(6000, 7000))).toBeUndefined();
});

test('a gap that the gateway declares is reported, even before the first received log chunk', () => {
  const state = new CityState();
  expect(state.apply(logChunk(5000, 6000, { lostMs: 2000 }))).toMatchObject({
    news: { happenings: [{ kind: 'logMissing', sinceMs: 3000, atMs: 5000 }] },
  });
});

test('a district map produces an update only if it has changed', () => {
  const state = new CityState();
  const [first, second] = [map('north', [[0, 0]]), map('north', [[0, 5]])];
  expect(state.apply(createDelivery('map', first))).toMatchObject({ news: { map: first } });
  expect(
    state.apply(createDelivery('map', { ...first, atMs: NOW_MS + 1 } as typeof first)),
  ).toBeUndefined();
  expect(state.apply(createDelivery('map', second))).toMatchObject({ news: { map: second } });
});

/** Tests that nodes send signal forecasts only to observers that request them. */
import { describe, expect, test } from 'vitest';
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { ExpectedChange } from '../../../protocol/district/status/signal-forecast.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { TestDistrict } from '../test-district.ts';

type ForecastMessage = InboundMessageOf<'node.forecast'>;

/** Starts two nodes and an observer, and records all green changes and received forecasts. */
const startObservedDistrict = async () => {
  const town = new TestDistrict(2);
  const changes: { intersection: string; group: string; isOn: boolean; atMs: number }[] = [];
  for (const id of ['n1', 'n2']) {
    const { node } = await town.open(id);
    let before: Lamps = {};
    node.watch((event) => {
      if (event.type !== 'lamps.shown') return;
      for (const [group, lamp] of Object.entries(event.lamps)) {
        const isOn = isGreen(lamp);
        if (isOn === isGreen(before[group])) continue;
        changes.push({ intersection: `x${id.slice(1)}`, group, isOn, atMs: event.at });
      }
      before = event.lamps;
    });
  }
  const { node: observer } = await town.open('watcher', { isObserver: true });
  const received: ForecastMessage[] = [];
  observer.watch((event) => {
    if ((event as { type: string }).type === 'node.forecast')
      received.push(event as unknown as ForecastMessage);
  });
  await town.advance(30_000);
  return { town, observer, received, changes };
};

const isWithin = ({ earliestMs, latestMs = Infinity }: ExpectedChange, inMs: number) =>
  earliestMs <= inMs && inMs <= latestMs;

describe('an observer that requests forecasts', () => {
  test('receives a forecast of every signal change before it occurs', async () => {
    const { town, observer, received, changes } = await startObservedDistrict();
    observer.survey(60_000, { forecasts: true });
    await town.advance(60_000);
    expect(new Set(received.map(({ intersection }) => intersection))).toEqual(
      new Set(['x1', 'x2']),
    );
    const wrong = received.flatMap(({ at, intersection, groups }) =>
      groups.flatMap(({ group, greenStart, greenEnd }) =>
        [greenStart, greenEnd].filter((expected, k) => {
          const isStart = k === 0;
          const next = changes.find(
            (one) =>
              one.intersection === intersection &&
              one.group === group &&
              one.isOn === isStart &&
              one.atMs > at,
          );
          return next && !(expected && isWithin(expected, next.atMs - at));
        }),
      ),
    );
    expect(wrong).toEqual([]);
    const last = changes.findLast(({ atMs }) => atMs < town.clock.now() - 1000);
    expect(received.at(-1)?.at).toBeGreaterThan(last?.atMs ?? Infinity);
  });

  test('receives no forecasts after the requested period has expired', async () => {
    const { town, observer, received } = await startObservedDistrict();
    observer.survey(5_000, { forecasts: true });
    await town.advance(6_000);
    const { length } = received;
    await town.advance(60_000);
    expect(length).toBeGreaterThan(1);
    expect(received).toHaveLength(length);
  });
});

test('an observer that requests only alarms receives no forecasts', async () => {
  const { town, observer, received } = await startObservedDistrict();
  observer.survey(60_000, { alarms: true });
  await town.advance(60_000);
  expect(received).toEqual([]);
});

test.each([
  { alarms: false, forecasts: false },
  { alarms: true, forecasts: false },
  { alarms: false, forecasts: true },
  { alarms: true, forecasts: true },
])('`survey` requests %o', async (options) => {
  const town = new TestDistrict(1);
  const { node } = await town.open('watcher', { isObserver: true });
  await town.advance(100);
  const requests: object[] = [];
  node.watch((event) => {
    if (event.type !== 'wire.send' || event.message.type !== 'phases.ask') return;
    const { alarms = false, forecast = false } = event.message;
    requests.push({ alarms, forecasts: forecast });
  });
  node.survey(1_000, options);
  expect(requests).toEqual([options]);
});

test('a simulated node forecasts its signals while it runs', async () => {
  const city = createSimulation({ seed: 1, district: 1 });
  city.start();
  await city.run(30_000);
  const groups = city.district.intersections[0]?.groups.map(({ id }) => id);
  expect(
    city
      .node('n1')
      .forecast()
      ?.map(({ group }) => group),
  ).toEqual(groups);
  city.kill('n1');
  expect(city.node('n1').forecast()).toBeNull();
});

/**
 * Tests which sequences the stage controller sends to the lamp driver, when it sends them, and when
 * it must send none.
 */
import { describe, expect, test } from 'vitest';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import { only, typesOf } from '../../machine-runner.ts';
import {
  adopt,
  crossroads,
  greensOf,
  LATE_MS,
  plan,
  ready,
  shared,
  shown,
  startController,
  time,
  timing,
} from './two-stage-intersection.ts';

const shows = (emitted: readonly Emitted[]) => only(emitted, 'lamps.show');

describe('the controller sends no sequence', () => {
  test.each([
    ['the signal controller sends no lamp sequence without a lamp driver', crossroads, []],
    ['the signal controller sends no lamp sequence without an intersection', null, ['lamps.ready']],
    [
      'the signal controller sends no lamp sequence at a shared intersection, where every green requires a right-of-way lease',
      shared,
      ['lamps.ready'],
    ],
  ] as const)('%s', (_, intersection, eventTypes) => {
    const runner = startController(intersection as Intersection | null);
    runner.send(shown('red', 'red'));
    for (const type of eventTypes) runner.send({ type });
    runner.send(adopt(plan(20, 20)));
    runner.send(time(0));
    runner.send({ type: 'lamps.refused', reason: 'unexpected sequence' });
    runner.pass(300_000);
    expect(shows(runner.emitted.map(({ event }) => event))).toEqual([]);
  });

  test('after the node starts to shut down, regardless of what the driver reports', () => {
    const runner = ready();
    runner.pass(20_000);
    expect(typesOf(runner.send({ type: 'node.stopping' }))).toEqual([
      'lamps.leave',
      'mode.changed',
    ]);
    runner.send({ type: 'lamps.refused', reason: 'left' });
    runner.send({ type: 'lamps.lost', reason: 'gone' });
    runner.send({ type: 'lamps.ready' });
    expect(runner.pass(300_000)).toEqual([]);
    expect(runner.value).toBe('stopped');
  });

  test('until the driver reports that the previous sequence has ended', () => {
    const runner = startController();
    runner.send({ type: 'lamps.ready' });
    expect(shows(runner.pass(60_000))).toEqual([]);
    runner.send(shown('amber', 'red'));
    expect(shows(runner.pass(60_000))).toEqual([]);
    expect(shows(runner.send(shown('red', 'red')))).toHaveLength(1);
  });
});

describe('the controller starts', () => {
  test('with all-red for the longest amber and red clearance, followed by the first stage', () => {
    const [first] = shows(ready().pass(timing.retryMs));
    const startMs = 100_000 + timing.retryMs;
    expect(first?.timelines['a']?.[0]).toEqual({ lamp: 'red', untilMs: startMs + 5000 + LATE_MS });
    expect(first?.timelines['a']?.[1]?.lamp).toBe('green');
    expect(first?.timelines['b']).toMatchObject([{ lamp: 'red' }]);
  });

  test.each(['flashingRed', 'flashingAmber', 'dark'] as const)(
    'when an idle driver shows %s',
    (lamp) => {
      const runner = startController();
      runner.send(shown(lamp, 'flashingRed'));
      runner.send({ type: 'lamps.ready' });
      expect(shows(runner.pass(timing.retryMs))).toHaveLength(1);
    },
  );
});

describe('the controller never commands a colour directly', () => {
  test('the signal controller sends only timed lamp sequences that end in red', () => {
    const runner = ready();
    const emitted = shows(runner.pass(600_000));
    expect(emitted.length).toBeGreaterThan(20);
    for (const { timelines, notAfterMs } of emitted) {
      expect(Object.keys(timelines)).toEqual(['a', 'b']);
      for (const steps of Object.values(timelines)) {
        expect(steps.at(-1)?.lamp).toBe('red');
        expect(steps.map(({ untilMs }) => untilMs)).toEqual(
          steps.map(({ untilMs }) => untilMs).sort((x, y) => x - y),
        );
        expect(steps.every(({ untilMs }) => untilMs > notAfterMs - 60_000)).toBe(true);
      }
    }
  });

  test('every sequence respects minimum green, amber and red clearance', () => {
    const runner = ready();
    for (const { timelines } of shows(runner.pass(600_000))) {
      const a = timelines['a'] ?? [];
      const b = timelines['b'] ?? [];
      for (const [steps, others] of [
        [a, b],
        [b, a],
      ] as const) {
        const amber = steps.findIndex(({ lamp }) => lamp === 'amber');
        if (amber < 0) continue;
        const greenEndMs = steps[amber - 1]?.untilMs ?? 0;
        expect(steps[amber]?.untilMs).toBe(greenEndMs + 3000);
        const green = others.findIndex(({ lamp }) => lamp === 'green');
        const beginsMs = others[green - 1]?.untilMs;
        if (beginsMs !== undefined && beginsMs > greenEndMs) {
          expect(beginsMs).toBeGreaterThanOrEqual(greenEndMs + 5000);
        }
      }
    }
    for (const { stage, greenMs } of greensOf(runner)) {
      expect(greenMs).toBeGreaterThanOrEqual(stage === 'A' ? 5000 : 8000);
    }
  });

  test('every sequence is sent `sequenceLeadMs` before the preceding green ends', () => {
    const runner = ready();
    runner.pass(7000);
    const [green] = greensOf(runner);
    const endMs = (green?.fromMs ?? 0) + (green?.greenMs ?? 0);
    runner.pass(endMs - runner.nowMs);
    const sentMs = runner.emitted.findLast(({ event }) => event.type === 'lamps.show')?.atMs;
    expect(sentMs).toBe(endMs - timing.sequenceLeadMs);
  });
});

describe('without coordination, the controller', () => {
  test('runs every stage in turn, for at most its maximum green', () => {
    const runner = ready();
    runner.pass(120_000);
    const greens = greensOf(runner);
    expect(greens.slice(0, 4).map(({ stage }) => stage)).toEqual(['A', 'B', 'A', 'B']);
    expect(greens.slice(0, 2)).toMatchObject([
      { greenMs: 12_000, mode: 'free' },
      { greenMs: 20_000, mode: 'free' },
    ]);
  });

  test('uses only the splits of a plan while cluster time is unknown', () => {
    const runner = ready();
    runner.send(adopt(plan(25, 30)));
    runner.pass(70_000);
    expect(greensOf(runner)).toMatchObject([
      { stage: 'A', greenMs: 20_000, mode: 'fixed' },
      { stage: 'B', greenMs: 25_000 },
      { stage: 'A', greenMs: 20_000 },
    ]);
  });

  test('ignores a plan for other intersections', () => {
    const runner = ready();
    const { intersections, ...rest } = plan(25, 30);
    runner.send(adopt({ ...rest, intersections: intersections.map((i) => ({ ...i, id: 'y' })) }));
    runner.pass(20_000);
    expect(greensOf(runner)).toMatchObject([{ mode: 'free', greenMs: 12_000 }]);
  });
});

describe('if the lamp driver', () => {
  test('rejects a sequence, the node waits until all lamps are red and then restarts from all-red', () => {
    const runner = ready();
    runner.pass(20_000);
    runner.send(shown('green', 'red'));
    expect(shows(runner.send({ type: 'lamps.refused', reason: 'too late' }))).toEqual([]);
    expect(shows(runner.pass(60_000))).toEqual([]);
    runner.send(shown('amber', 'red'));
    const [restart] = shows(runner.send(shown('red', 'red')));
    expect(restart?.timelines['a']?.[0]).toEqual({
      lamp: 'red',
      untilMs: runner.nowMs + 5000 + LATE_MS,
    });
  });

  test('disconnects, the node sends nothing until it reconnects and then restarts from all-red', () => {
    const runner = ready();
    runner.pass(20_000);
    runner.send({ type: 'lamps.lost', reason: 'gone' });
    expect(runner.pass(300_000)).toEqual([]);
    runner.send(shown('red', 'red'));
    runner.send({ type: 'lamps.ready' });
    expect(shows(runner.pass(timing.retryMs))).toHaveLength(1);
  });
});

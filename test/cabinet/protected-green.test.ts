/**
 * Tests how the lamp driver handles a protected turn that becomes permissive when oncoming traffic
 * gets green. Nodes from earlier software releases request this change without an amber in between.
 */
import { describe, expect, test } from 'vitest';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Timelines } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { type CompactTimeline, crossing, setUpDriver, timelines } from './crossing.ts';

/**
 * The north approach and the protected left turn are green from 6 s to 16 s. Then the south
 * approach also turns green, and the left turn must yield to it.
 */
const turn = (untilS: number): Record<string, CompactTimeline> => ({
  north: ['red', 6, 'green', untilS, 'amber', untilS + 3, 'red', untilS + 8],
  left: ['red', 6, 'green', 16, 'greenPermissive', untilS, 'amber', untilS + 3, 'red', untilS + 8],
  south: ['red', 16, 'green', untilS, 'amber', untilS + 3, 'red', untilS + 8],
});

describe('when a protected turn is to become permissive as oncoming traffic starts, the driver', () => {
  test('the lamp driver inserts amber and red after a protected turn, and holds oncoming traffic until the intersection is clear', () => {
    const { clock, send, history, checker, latch, reports } = setUpDriver();
    expect(send(turn(40))).toBeUndefined();
    clock.run(60_000);
    expect(history('left')).toBe(
      'red 0, green 6, amber 16, red 19, greenPermissive 21, amber 40, red 43, flashingRed 48',
    );
    expect(history('south')).toBe('red 0, green 21, amber 40, red 43, flashingAmber 48');
    expect(history('north')).toBe('red 0, green 6, amber 40, red 43, flashingAmber 48');
    expect({ ...checker.verdict(), lines: 0 }).toEqual({ unsafe: [], unlisted: 0, lines: 0 });
    expect([latch.read(), reports]).toEqual([undefined, []]);
  });

  test('delays a green that is barely longer than its minimum instead of skipping it', () => {
    const { clock, send, history, checker } = setUpDriver();
    expect(send(turn(21.2))).toBeUndefined();
    clock.run(60_000);
    expect(history('south')).toBe('red 0, green 21, amber 26, red 29, flashingAmber 31');
    expect(checker.verdict().unsafe).toEqual([]);
  });

  test('accepts further sequences that assume that the turn was not interrupted', () => {
    const { clock, send, history, checker } = setUpDriver();
    send(turn(30));
    for (const second of [17, 18, 19, 20, 21, 22, 25]) {
      clock.run(second * 1000);
      const untilS = second + 15;
      const end: CompactTimeline = [untilS, 'amber', untilS + 3, 'red', untilS + 8];
      const refused = send({
        north: ['green', ...end],
        left: ['red', 16, 'greenPermissive', ...end],
        south: ['red', 16, 'green', ...end],
      });
      expect({ second, refused }).toEqual({ second, refused: undefined });
    }
    clock.run(60_000);
    expect(history('left')).toBe(
      'red 0, green 6, amber 16, red 19, greenPermissive 21, amber 40, red 43, flashingRed 48',
    );
    expect(history('south')).toContain('green 21, amber 40');
    expect(checker.verdict().unsafe).toEqual([]);
  });

  test('inserts no amber if no movement starts that the turn must yield to', () => {
    const { clock, send, history, checker } = setUpDriver();
    const { north, left } = turn(40) as Record<'north' | 'left', CompactTimeline>;
    send({ north, left });
    clock.run(60_000);
    expect(history('left')).toBe(
      'red 0, green 6, greenPermissive 16, amber 40, red 43, flashingRed 48',
    );
    expect(checker.verdict().unsafe).toEqual([]);
  });
});

test('oncoming traffic waits for vehicles that entered during the protected turn', () => {
  const { clock, driver, send, history, checker } = setUpDriver();
  send({ left: ['red', 6, 'green', 16, 'greenPermissive', 40, 'amber', 43, 'red', 48] });
  clock.run(17_000);
  const south: CompactTimeline = ['red', 18, 'green', 40, 'amber', 43, 'red', 48];
  const sent: Timelines = timelines({
    left: ['greenPermissive', 40, 'amber', 43, 'red', 48],
    south,
  });
  const command = { incarnation: 1, counter: 9, notAfterMs: 1e9, timelines: sent };
  expect(driver.accept(command)).toEqual({});
  clock.run(30_000);
  expect(history('south')).toBe('red 0, green 21');
  expect(checker.verdict().unsafe).toEqual([]);
});

/**
 * Simulates the signal cycle of a node that omits the amber: the protected turn, then the
 * permissive turn with oncoming traffic, then the side road. Each stage lasts its minimum green of
 * 5 s plus 200 ms.
 */
test('a node that is unaware of the inserted amber still serves every group over many cycles', () => {
  const intersection = crossing();
  const { clock, driver, history, checker, latch } = setUpDriver({ intersection });
  const stages: Record<string, Lamp>[] = [
    { north: 'green', left: 'green' },
    { north: 'green', south: 'green', left: 'greenPermissive' },
    { east: 'green' },
  ];
  const refusals: (string | undefined)[] = [];
  let fromMs = 6_000;
  for (let k = 0; k < 90; k += 1) {
    const [now, next] = [stages[k % 3] ?? {}, stages[(k + 1) % 3] ?? {}];
    const untilMs = fromMs + 5_200;
    const nextMs = k % 3 === 0 ? untilMs : untilMs + 5_000;
    const nextUntilMs = nextMs + 5_200;
    const sent = Object.fromEntries(
      intersection.groups.map(({ id }) => {
        const [first, second] = [now[id], next[id]];
        const steps: { lamp: Lamp; untilMs: number }[] = [{ lamp: 'red', untilMs: fromMs }];
        if (first) steps.push({ lamp: first, untilMs });
        if (first && !second) steps.push({ lamp: 'amber', untilMs: untilMs + 3_000 });
        if (second && !first) steps.push({ lamp: 'red', untilMs: nextMs });
        if (second) steps.push({ lamp: second, untilMs: nextUntilMs });
        if (second) steps.push({ lamp: 'amber', untilMs: nextUntilMs + 3_000 });
        return [id, [...steps, { lamp: 'red' as const, untilMs: nextUntilMs + 8_000 }]];
      }),
    );
    const command = { incarnation: 1, counter: k, notAfterMs: 1e9, timelines: sent };
    refusals.push(driver.accept(command).refused);
    clock.run(nextUntilMs - 1_000);
    fromMs = nextMs;
  }
  expect(latch.read()).toBeUndefined();
  expect(checker.verdict().unsafe).toEqual([]);
  expect(refusals.filter((one) => one !== undefined)).toEqual([]);
  for (const group of ['north', 'south', 'left', 'east']) {
    expect(history(group)).not.toContain('flashing');
    // The expected number of greens is conservative: when every stage is barely longer than its
    // minimum green, a green may occasionally be skipped.
    expect(history(group).match(/green(Permissive)? /g)?.length).toBeGreaterThan(12);
  }
});

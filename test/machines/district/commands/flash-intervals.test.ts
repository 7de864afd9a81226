/**
 * Tests when the replicated state accepts the command that lets all cabinets of a shared
 * intersection flash amber or go dark for an interval (`right.rest`).
 */
import { describe, expect, test } from 'vitest';
import {
  apply,
  validateCommand,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { shared } from '../../signals/signal-control/two-stage-intersection.ts';

const BOUND_MS = 100;
const HORIZON_MS = 40_000;
const nodes = ['n1', 'n2'];

const flash: Command = { kind: 'order.give', intersection: 'x', order: 'flash' };
const ready = (node: string, incarnation = 1): Command => ({
  kind: 'order.ready',
  intersection: 'x',
  node,
  incarnation,
});
const green = (fromMs: number, untilMs: number): Command => ({
  kind: 'right.grant',
  intersection: 'x',
  term: 1,
  nowMs: 1_000,
  present: nodes.map((node) => ({ node, sinceMs: 1_000 })),
  last: { stage: 'A', fromMs, greenUntilMs: untilMs, plannedMs: untilMs },
  grants: [{ group: 'a', permissive: false, fromMs, untilMs }],
});
const rest = (fromMs: number, untilMs: number, sinceMs = 1_000): Command => ({
  kind: 'right.rest',
  intersection: 'x',
  term: 1,
  nowMs: 1_000,
  fromMs,
  untilMs,
  present: nodes.map((node, k) => ({ node, sinceMs: k === 0 ? 1_000 : sinceMs })),
});

const base: readonly Command[] = [
  ...nodes.map((node): Command => {
    return { kind: 'district.admit', node, store: node, intersection: shared, links: [] };
  }),
  ...nodes.map((node): Command => ({ kind: 'right.enter', node, incarnation: 1 })),
  {
    kind: 'timescale.open',
    term: 1,
    startMs: 0,
    clockBoundMs: BOUND_MS,
    horizonMs: HORIZON_MS,
    driftPpm: 0,
  },
];
const stateWith = (...commands: readonly Command[]): State =>
  [...base, ...commands].reduce<State>(apply, { voters: [], members: [] });
const all = [flash, ready('n1'), ready('n2')];

describe('a flash interval', () => {
  test('is granted and can be extended when all nodes are present and have left normal signal operation', () => {
    const begun = stateWith(...all, rest(2_000, 20_000));
    expect(begun.rights?.[0]?.intervals).toHaveLength(2);
    expect(validateCommand(begun, rest(2_000, 30_000))).toEqual([]);
  });

  test.each<[string, readonly Command[], Command, string]>([
    [
      'a flash interval is rejected without an operator order',
      [],
      rest(2_000, 20_000),
      'n1 has not left normal signal operation',
    ],
    [
      'a flash interval is rejected before all nodes are ready',
      [flash, ready('n1')],
      rest(2_000, 9_000),
      'n2 has not left',
    ],
    [
      'a flash interval is rejected if a node has restarted since it reported readiness',
      [...all, { kind: 'right.enter', node: 'n2', incarnation: 2 }],
      rest(2_000, 20_000),
      'n2 has not left normal signal operation',
    ],
    [
      'a flash interval is rejected beyond the horizon',
      all,
      rest(2_000, 41_001),
      'more than rightHorizonMs after n1 was last known to be in this cluster',
    ],
    [
      'a flash interval is rejected while one node is absent',
      all,
      rest(2_000, 20_000, -25_000),
      'more than rightHorizonMs after n2 was last known to be in this cluster',
    ],
    [
      'a flash interval is rejected too close to a green',
      [green(2_000, 9_000), ...all],
      rest(9_199, 20_000),
      'too close to a green',
    ],
    [
      'a flash interval is rejected if it starts in the past',
      all,
      rest(900, 20_000),
      'the flash interval starts before the grant time',
    ],
  ])('%s', (_, before, command, problem) => {
    expect(validateCommand(stateWith(...before), command).join('; ')).toContain(problem);
  });

  test('cannot be extended over a green that was granted after it', () => {
    const end: Command = { kind: 'order.end', intersection: 'x' };
    const state = stateWith(...all, rest(2_000, 9_000), end, green(9_200, 20_000), ...all);
    expect(state.rights?.[0]?.intervals).toHaveLength(3);
    expect(validateCommand(state, rest(2_000, 12_000))).toEqual([
      'the flash interval is too close to a green',
    ]);
  });
});

describe('a green', () => {
  test('a right-of-way lease is rejected while a flash override is active, and until the cabinets have stopped flashing', () => {
    const end: Command = { kind: 'order.end', intersection: 'x' };
    const flashing = stateWith(...all, rest(2_000, 9_000));
    expect(validateCommand(flashing, green(12_000, 20_000))).toEqual([
      'a flashing or dark override is active at x',
    ]);
    const ended = apply(flashing, end);
    expect(validateCommand(ended, green(9_199, 20_000)).join()).toContain(
      'too close to the conflicting lease of',
    );
    expect(validateCommand(ended, green(9_200, 20_000))).toEqual([]);
  });
});

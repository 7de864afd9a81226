/** Violates each invariant of the rule on purpose, with invented commands, lamps and alarms. */
import { describe, expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Setting } from '../../../simulation/checks/command-ledger.ts';
import {
  type Finding,
  type NodeReport,
  RuleChecker,
} from '../../../simulation/checks/rule-invariants.ts';

const BOTH = ['n1', 'n2'];
const LAMPS = { dark: 'dark', flash: 'flashingAmber', green: 'green', red: 'red' } as const;

/** Two intersections that have shown a green. The helpers concern x1 and its node n1. */
const setUp = () => {
  let nowMs = 0;
  const found: Finding[] = [];
  const report: { -readonly [Key in keyof NodeReport]: NodeReport[Key] } = {
    description: 'file',
    plan: undefined,
    alarms: [],
  };
  const rule = new RuleChecker({
    cabinets: new Map(BOTH.map((node, k) => [`x${k + 1}`, { node, file: 'file' }])),
    now: () => nowMs,
    readReport: (node) => (node === 'n1' ? report : { ...report, description: 'file' }),
    violate: (finding) => found.push(finding),
  });
  const show = (...displays: (keyof typeof LAMPS)[]) => {
    for (const display of displays) {
      const lamp: Lamp = LAMPS[display];
      const byOrder = display === 'dark' || display === 'flash';
      rule.onLamps({ t: nowMs, intersection: 'x1', lamps: { NS: lamp }, byOrder });
    }
  };
  const set = (nodes: string[], setting: Setting) =>
    rule.ledger.share(nodes, [rule.ledger.submit(setting, nodes, nowMs)]);
  show('green', 'red');
  rule.onLamps({ t: 0, intersection: 'x2', lamps: { NS: 'green' } });
  return {
    rule,
    report,
    show,
    set,
    order: (nodes: string[], value: 'dark' | 'flash' | 'normal', forMs?: number) =>
      set(nodes, { kind: 'lamps', intersection: 'x1', value, ...(forMs && { forMs }) }),
    wait: (ms: number) => {
      nowMs += ms;
    },
    violated: () => found.map(({ invariant }) => invariant),
    judge: () => rule.findDifference(BOTH, 0)?.invariant,
  };
};

describe('orders hold', () => {
  test('is violated by a green after the lamps have shown the order, but not before', () => {
    const { order, show, violated } = setUp();
    order(BOTH, 'dark');
    show('green', 'dark');
    expect(violated()).toEqual([]);
    show('green');
    expect(violated()).toEqual(['orders hold']);
  });

  test.each([
    { by: 'an end that has seen it', holders: BOTH, value: 'normal', expected: [] },
    { by: 'a concurrent end', holders: ['n1'], value: 'normal', expected: ['orders hold'] },
    { by: 'another order', holders: BOTH, value: 'flash', expected: ['orders hold'] },
  ] as const)(
    'judges a green after an order was followed by $by',
    ({ holders, value, expected }) => {
      const { order, show, violated } = setUp();
      order([...holders], 'dark');
      show('dark');
      order(['n2'], value);
      show('green');
      expect(violated()).toEqual(expected);
    },
  );

  test.each([
    [9_000, ['orders hold']],
    [10_000, []],
  ])('judges a green %i ms into an order of 10 s', (ms, expected) => {
    const { order, show, wait, violated } = setUp();
    order(BOTH, 'flash', 10_000);
    show('flash');
    wait(ms);
    show('green');
    expect(violated()).toEqual(expected);
  });

  test.each([
    [true, ['orders hold']],
    [false, []],
  ])('binds an empty board only if it waits for its district (%s)', (isWaiting, expected) => {
    const { rule, order, show, violated } = setUp();
    order(BOTH, 'dark');
    show('dark');
    if (isWaiting) rule.waiting.set('n1', rule.ledger.heldBy(BOTH));
    rule.ledger.replace('n1');
    show('green');
    expect(violated()).toEqual(expected);
  });
});

describe('settings follow the rule', () => {
  test('is violated by an order that returns from a node that missed its end', () => {
    const { order, show, judge } = setUp();
    order(BOTH, 'dark');
    order(['n1'], 'normal');
    expect(judge()).toBeUndefined();
    show('dark');
    expect(judge()).toBe('settings follow the rule');
  });

  test('is violated by a timed order that returns after the lamps have shown its end', () => {
    const { order, show, wait, judge } = setUp();
    order(BOTH, 'dark', 10_000);
    show('dark');
    wait(11_000);
    expect(judge()).toBeUndefined();
    show('green', 'dark');
    expect(judge()).toBe('settings follow the rule');
  });

  test('is violated if flash wins against a concurrent dark order', () => {
    const { order, show, report, judge } = setUp();
    report.alarms = [{ alarm: 'mergeConflict' }];
    order(['n1'], 'dark');
    order(['n2'], 'flash');
    show('flash');
    expect(judge()).toBe('settings follow the rule');
    show('dark');
    expect(judge()).toBeUndefined();
  });

  test('is violated by signals that start no green', () => {
    expect(setUp().rule.findDifference(BOTH, 1)?.invariant).toBe('settings follow the rule');
  });

  test.each(['description', 'plan'] as const)('is violated by a %s that was replaced', (kind) => {
    const { set, report, judge } = setUp();
    for (const value of ['first', 'second']) {
      set(BOTH, kind === 'plan' ? { kind, value } : { kind, intersection: 'x1', value });
    }
    report[kind] = 'first';
    expect(judge()).toBe('settings follow the rule');
    report[kind] = 'second';
    expect(judge()).toBeUndefined();
  });
});

test('"conflicts raise an alarm" is violated by concurrent values without an urgent alarm', () => {
  const { order, show, report, judge } = setUp();
  order(['n1'], 'dark');
  order(['n2'], 'normal');
  show('dark');
  report.alarms = [{ alarm: 'nodeLost' }];
  expect(judge()).toBe('conflicts raise an alarm');
  order(BOTH, 'dark');
  expect(judge()).toBeUndefined();
});

describe('files are not commands', () => {
  test('is violated by a waiting board that shows green with a wrong file', () => {
    const { rule, report, show, violated } = setUp();
    rule.waiting.set('n1', new Set());
    show('green', 'red');
    expect(violated()).toEqual([]);
    report.description = 'wrong';
    show('green');
    expect(violated()).toEqual(['files are not commands']);
  });

  test('is violated by a green at an intersection whose files differed at a merge', () => {
    const { rule, judge } = setUp();
    rule.disputed.add('n1');
    expect(judge()).toBe('files are not commands');
  });
});

test('"unsigned commands are held back" is violated by an order that the district does not hold', () => {
  const { rule, order, show } = setUp();
  order(['n2'], 'dark');
  show('dark');
  expect(rule.findForeignOrder(['n1'])?.invariant).toBe('unsigned commands are held back');
  order(['n1'], 'dark');
  expect(rule.findForeignOrder(['n1'])).toBeUndefined();
});

test('"retired nodes show no green" is violated by a green of a retired node', () => {
  const { rule, show, violated } = setUp();
  rule.retired.add('n1');
  show('green');
  expect(violated()).toEqual(['retired nodes show no green']);
});

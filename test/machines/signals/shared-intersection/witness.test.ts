/** Tests the status that the nodes of a shared intersection report to operators. */
import { describe, expect, test } from 'vitest';
import { witnessMachine } from '../../../../machines/signals/shared-intersection/witness.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';
import { createDistrict } from '../../../../simulation/district/generated-district.ts';
import { MachineRunner, sent } from '../../machine-runner.ts';
import { isPlain } from '../../table.ts';
import { committed, crossing } from './four-node-intersection.ts';

type Runner = MachineRunner<typeof witnessMachine>;
const OFFSET_MS = 5_000;
const reply = { host: '127.0.0.1', port: 7000 };
const subscribe = (forMs = 60_000) =>
  ({ type: 'phases.ask', reply, forMs, from: 'o', group: 'g', incarnation: 1, bytes: 9 }) as const;
const shown = (lamps: Record<string, 'red' | 'green'>) => ({ type: 'lamps.shown', lamps }) as const;

/**
 * Creates a committed log entry in term 1 that schedules a stage to start at `atMs` on the node's
 * clock.
 */
const grant = (stage: string, atMs: number, more: { plan?: string; call?: string } = {}) => {
  const fromMs = atMs + OFFSET_MS;
  const untilMs = fromMs + 20_000;
  const groups = stage === 'ns' ? ['N', 'S'] : ['E', 'W'];
  const command: Command = {
    kind: 'right.grant',
    intersection: 'x1',
    term: 1,
    nowMs: fromMs - 1_000,
    present: [],
    last: { stage, fromMs, greenUntilMs: untilMs, plannedMs: untilMs, ...more },
    grants: groups.map((group) => ({ group, permissive: false, fromMs, untilMs })),
  };
  return committed(command);
};

const startNode = (): Runner => {
  const runner = new MachineRunner(
    witnessMachine,
    { id: 'n1n', intersection: crossing },
    { nowMs: 10_000 },
  );
  runner.send({
    type: 'timekeeper.synced',
    term: 1,
    offsetMs: OFFSET_MS,
    boundMs: 1,
    isOwn: false,
  });
  runner.send(shown({ N: 'red' }));
  return runner;
};
const startSubscribed = (): Runner => {
  const runner = startNode();
  runner.send(subscribe());
  return runner;
};
const reports = (emitted: Parameters<typeof sent>[0]) =>
  sent(emitted).map(({ message }) => message);

test('a node reports nothing unless it serves a shared intersection', () => {
  for (const intersection of [createDistrict(1).intersections[0] ?? null, null]) {
    const runner = new MachineRunner(witnessMachine, { id: 'n1', intersection });
    expect(runner.send(subscribe())).toEqual([]);
  }
});

describe('a subscribed operator', () => {
  test('immediately receives the current stage', () => {
    const runner = startNode();
    expect(reports(runner.send(subscribe()))).toEqual([
      {
        type: 'phases.tell',
        intersection: 'x1',
        moment: 'asked',
        mode: 'shared',
        reason: 'sharedIntersection',
      },
    ]);
    runner.send(grant('ns', 11_000, { plan: 'p' }));
    runner.pass(1_000);
    runner.send(shown({ N: 'green' }));
    expect(reports(runner.send(subscribe()))).toMatchObject([
      { moment: 'asked', stage: 'ns', plan: 'p' },
    ]);
  });

  test('receives the reason for the control mode when it changes, and on request', () => {
    const runner = startSubscribed();
    const changed = { type: 'mode.changed', mode: 'flash', reason: 'override' } as const;
    for (const event of [changed, subscribe()])
      expect(reports(runner.send(event))).toMatchObject([{ mode: 'shared', reason: 'override' }]);
  });

  test('also receives a `lit` report for a stage that starts at the time of subscription', () => {
    const runner = startSubscribed();
    runner.send(grant('ns', 12_000));
    runner.pass(2_000);
    runner.send(shown({ N: 'green' }));
    runner.send(grant('ns', 30_000, { plan: 'p' }));
    runner.pass(17_950);
    expect(reports(runner.send(subscribe()))).toMatchObject([
      { moment: 'lit', plan: 'p' },
      { moment: 'asked', plan: 'p' },
    ]);
    expect(reports(runner.pass(100))).toEqual([]);
  });

  test('is notified of plans and calls when they are committed', () => {
    const runner = startSubscribed();
    const call = { id: 'c', intersection: 'x1', group: 'E', forS: 9 };
    expect(reports(runner.send(committed({ kind: 'preempt.call', ...call })))).toMatchObject([
      { moment: 'taken', call: 'c' },
    ]);
    const elsewhere = { ...call, intersection: 'x2' };
    expect(runner.send(committed({ kind: 'preempt.call', ...elsewhere }))).toEqual([]);
    const splits = [{ stage: 'ns', splitS: 20 }];
    const intersections = [{ id: 'x1', offsetS: 0, splits }];
    const plan = { id: 'p', cycleS: 20, intersections };
    expect(reports(runner.send(committed({ kind: 'plan.adopt', plan })))).toMatchObject([
      { moment: 'taken', plan: 'p' },
    ]);
  });

  test('receives nothing after the subscription expires, and the node returns to `unwatched`', () => {
    const runner = startNode();
    runner.send(subscribe(1_000));
    runner.pass(1_001);
    runner.send(grant('ns', 12_000));
    runner.pass(1_000);
    expect(runner.send(shown({ N: 'green' }))).toEqual([]);
    expect(runner.value).toEqual({ present: 'unwatched' });
  });
});

describe('a stage', () => {
  test('is reported as lit once, when its start time has passed and the lamps show green', () => {
    const runner = startSubscribed();
    runner.send(grant('ns', 12_000, { plan: 'p', call: 'c' }));
    expect(reports(runner.pass(2_000))).toEqual([]);
    expect(reports(runner.send(shown({ N: 'green' })))).toMatchObject([
      { moment: 'lit', stage: 'ns', plan: 'p', call: 'c' },
    ]);
    runner.send(grant('ns', 12_000, { plan: 'p', call: 'c' }));
    expect(reports(runner.send(shown({ N: 'green', E: 'red' })))).toEqual([]);
  });

  test('that starts without a lamp change is reported at its start time', () => {
    const runner = startSubscribed();
    runner.send(grant('ns', 12_000));
    runner.pass(2_000);
    runner.send(shown({ N: 'green' }));
    runner.send(grant('ns', 30_000, { plan: 'p' }));
    expect(reports(runner.pass(17_000))).toEqual([]);
    expect(reports(runner.pass(1_000))).toMatchObject([{ moment: 'lit', stage: 'ns', plan: 'p' }]);
  });

  test('is reported again when it is extended for a transit vehicle', () => {
    const runner = startSubscribed();
    runner.send(grant('ns', 12_000));
    runner.pass(2_000);
    runner.send(shown({ N: 'green' }));
    expect(reports(runner.send(grant('ns', 12_000, { call: 't' })))).toMatchObject([
      { moment: 'lit', call: 't' },
    ]);
  });

  test('is not reported by a node that controls none of its signal groups', () => {
    const runner = startSubscribed();
    runner.send(grant('ew', 12_000));
    runner.pass(2_000);
    expect(reports(runner.send(shown({ E: 'green' })))).toEqual([]);
  });

  test('is not reported if no lamp shows it', () => {
    const runner = startSubscribed();
    runner.send(grant('ns', 12_000));
    runner.pass(2_000);
    expect(reports(runner.send({ type: 'lamps.lost', reason: 'it died' }))).toEqual([]);
    expect(reports(runner.pass(10_000))).toEqual([]);
  });
});

describe('a call for a signal group that is already green', () => {
  const lit = () => {
    const runner = startSubscribed();
    runner.send(grant('ns', 12_000, { call: 'c' }));
    runner.pass(2_000);
    runner.send(shown({ N: 'green' }));
    return runner;
  };
  const call = { intersection: 'x1', group: 'N', forS: 9 };

  test('is reported as served if it is a transit priority call or a renewed preemption', () => {
    const transit = committed({ kind: 'priority.call', id: 't', ...call });
    expect(reports(lit().send(transit))).toMatchObject([{ moment: 'taken' }, { moment: 'lit' }]);
    const renewal = committed({ kind: 'preempt.call', id: 'c', ...call });
    expect(reports(lit().send(renewal))).toMatchObject([{ moment: 'taken' }, { moment: 'lit' }]);
  });

  test('is not reported as served if it is a preemption for which the green is not held', () => {
    const other = committed({ kind: 'preempt.call', id: 'd', ...call });
    expect(reports(lit().send(other))).toMatchObject([{ moment: 'taken' }]);
  });
});

test('the context is plain JSON', () => {
  const runner = startSubscribed();
  runner.send(grant('ns', 12_000));
  expect(isPlain(runner.snapshot.context)).toBe(true);
});

/** Tests how a node of a shared intersection reports the demand at its cabinet. */
import { describe, expect, test } from 'vitest';
import { demandMachine } from '../../../../machines/signals/shared-intersection/demand.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';
import { createDistrict } from '../../../../simulation/district/generated-district.ts';
import { MachineRunner, only, sent } from '../../machine-runner.ts';
import { isPlain } from '../../table.ts';
import { committed, crossing, timing } from './four-node-intersection.ts';

const quiet: Intersection = {
  ...crossing,
  groups: crossing.groups.map((group) =>
    group.kind === 'pedestrian' ? { ...group, onCall: true } : group,
  ),
};
type Runner = MachineRunner<typeof demandMachine>;
const elected = (leader: string) => ({ type: 'election.elected', leader, term: 2 }) as const;
const press = (group: string) =>
  ({ type: 'lamps.input', input: 'call', group, active: true }) as const;
const input = (group: string, active = true) =>
  ({ type: 'lamps.input', input: 'preempt', group, active }) as const;
const shown = (lamps: Record<string, 'red' | 'green'>) => ({ type: 'lamps.shown', lamps }) as const;
const ready = { type: 'lamps.ready' } as const;
const lost = { type: 'lamps.lost', reason: 'it died' } as const;
const refused = { type: 'lamps.refused', reason: 'latched' } as const;

/**
 * Starts a node that is connected to its lamp driver and follows the leader, node n1e. The default
 * node, n1n, controls signal group N and the pedestrian crossing.
 */
const startNode = (id = 'n1n'): Runner => {
  const runner = new MachineRunner(
    demandMachine,
    { id, timing, intersection: quiet },
    { nowMs: 1_000 },
  );
  runner.send(elected('n1e'));
  runner.send(ready);
  return runner;
};
const demandReports = (emitted: readonly Emitted[]) =>
  sent(emitted).map(({ to, message }) => {
    const { calls, isDark } = message as unknown as { calls: string[]; isDark: boolean };
    return { to, calls, isDark };
  });
const commands = (emitted: readonly Emitted[]): Command[] =>
  only(emitted, 'replica.request').map(({ command }) => command);
const called = (group: string, id = `local:x1/${group}`) =>
  committed({ kind: 'preempt.call', id, intersection: 'x1', group, forS: 60 });

test('a node reports nothing unless it serves a shared intersection', () => {
  for (const intersection of [createDistrict(1).intersections[0] ?? null, null]) {
    const runner = new MachineRunner(demandMachine, { id: 'n1', timing, intersection });
    runner.send(elected('n2'));
    expect([
      ...runner.send(press('walk')),
      ...runner.send(input('NS')),
      ...runner.pass(9_000),
    ]).toEqual([]);
  }
});

describe('a pedestrian call', () => {
  test('is resent to the leader until the crossing is green, and is then withdrawn once', () => {
    const runner = startNode();
    expect(demandReports(runner.send(press('walk')))).toEqual([
      { to: 'n1e', calls: ['walk'], isDark: false },
    ]);
    expect(demandReports(runner.pass(3 * timing.retryMs))).toHaveLength(3);
    expect(demandReports(runner.send(shown({ walk: 'green' })))).toMatchObject([{ calls: [] }]);
    expect(runner.pass(10_000)).toEqual([]);
  });

  test('is sent to a new leader immediately', () => {
    const runner = startNode();
    runner.send(press('walk'));
    expect(demandReports(runner.send(elected('n1s')))).toMatchObject([
      { to: 'n1s', calls: ['walk'] },
    ]);
  });

  test('is delivered locally if the node is the leader', () => {
    const runner = startNode();
    runner.send(elected('n1n'));
    const emitted = runner.send(press('walk'));
    expect(demandReports(emitted)).toEqual([]);
    expect(only(emitted, 'demand.changed')).toMatchObject([
      { calls: ['walk'], intersection: 'x1' },
    ]);
  });

  test('is not reported for a signal group that is already green or is served without calls', () => {
    const runner = startNode();
    runner.send(shown({ walk: 'green' }));
    expect([...runner.send(press('walk')), ...runner.send(press('N'))]).toEqual([]);
  });

  test('for a crossing at another cabinet ends when the right of way is granted', () => {
    const runner = startNode('n1w');
    runner.send(press('walk'));
    const last = { stage: 'ns', fromMs: 0, greenUntilMs: 9_000, plannedMs: 9_000 };
    const right = { group: 'walk', permissive: false, fromMs: 0, untilMs: 12_000 };
    const grant = { kind: 'right.grant', intersection: 'x1', term: 1, nowMs: 0 } as const;
    runner.send(committed({ ...grant, present: [], last, grants: [right] }));
    expect(runner.snapshot.context.calls).toEqual([]);
  });
});

describe('unavailable lamps', () => {
  test('are reported if the driver does not reconnect promptly, until it reconnects', () => {
    const runner = startNode();
    expect(demandReports(runner.send(lost))).toEqual([]);
    expect(demandReports(runner.pass(timing.retryMs))).toMatchObject([{ to: 'n1e', isDark: true }]);
    expect(demandReports(runner.pass(timing.retryMs))).toHaveLength(1);
    expect(demandReports(runner.send(ready))).toMatchObject([{ isDark: false }]);
    expect(runner.pass(10_000)).toEqual([]);
  });

  test('are not reported after a single rejection that is followed by an accepted sequence', () => {
    const runner = startNode();
    runner.send(refused);
    runner.pass(timing.retryMs);
    runner.send({ type: 'lamps.accepted', ticket: 1 });
    expect(runner.pass(10_000)).toEqual([]);
  });

  test('are reported while a latched driver rejects sequences, and are retried one horizon later', () => {
    const runner = startNode();
    runner.send(refused);
    runner.pass(1_000);
    runner.send(refused);
    expect(demandReports(runner.pass(timing.heartbeatTimeoutMs - 1_000))).toMatchObject([
      { isDark: true },
    ]);
    const emitted = demandReports(runner.pass(timing.rightHorizonMs));
    expect(emitted.at(-1)).toMatchObject({ isDark: false });
    expect(runner.pass(10_000)).toEqual([]);
  });
});

describe('a preempt input', () => {
  test('is proposed immediately and retried until it is committed', () => {
    const runner = startNode();
    expect(commands(runner.send(input('N')))).toMatchObject([
      { kind: 'preempt.call', id: 'local:x1/N', intersection: 'x1', group: 'N', isLocal: true },
    ]);
    expect(commands(runner.pass(timing.retryMs))).toHaveLength(1);
    runner.send(called('N'));
    expect(commands(runner.pass(10_000))).toEqual([]);
  });

  test('is renewed before its call expires, as long as it is active', () => {
    const runner = startNode();
    const [first] = commands(runner.send(input('N')));
    const forMs = first?.kind === 'preempt.call' ? first.forS * 1000 : 0;
    runner.send(called('N'));
    expect(commands(runner.pass(forMs / 2))[0]).toEqual(first);
  });

  test('is cleared when it ends, with retries until the command is committed', () => {
    const runner = startNode();
    runner.send(input('N'));
    runner.send(called('N'));
    const clear = { kind: 'preempt.clear', id: 'local:x1/N' } as const;
    expect(commands(runner.send(input('N', false)))).toEqual([clear]);
    expect(commands(runner.pass(timing.retryMs))).toEqual([clear]);
    runner.send(committed(clear));
    expect(runner.pass(60_000)).toEqual([]);
  });

  test('stops retrying the clear command if its call has already expired', () => {
    const runner = startNode();
    runner.send(input('N'));
    runner.send(input('N', false));
    const problems = ['no active preemption with id local:x1/N'];
    const answer = { type: 'replica.answered', owner: 'demand', ticket: 2, problems } as const;
    runner.send({ ...answer, transient: true });
    expect(commands(runner.pass(timing.retryMs))).toHaveLength(1);
    runner.send({ ...answer, transient: false });
    expect(runner.pass(60_000)).toEqual([]);
  });

  test('ends when the driver is lost, and resumes when the driver reports it again', () => {
    const runner = startNode();
    runner.send(input('N'));
    runner.send(called('N'));
    runner.send(lost);
    expect(commands(runner.pass(timing.retryMs))).toMatchObject([{ kind: 'preempt.clear' }]);
    runner.send(ready);
    const resumed = commands(runner.send(input('N')));
    expect(resumed).toMatchObject([{ kind: 'preempt.call' }]);
  });

  test('for another node’s signal group is proposed only if that node does not propose it', () => {
    const runner = startNode('n1w');
    expect(commands(runner.send(input('N')))).toEqual([]);
    runner.send(called('N'));
    expect(commands(runner.pass(10_000))).toEqual([]);
    const apart = startNode('n1w');
    apart.send(input('N'));
    expect(commands(apart.pass(3 * timing.retryMs)).length).toBeGreaterThan(0);
  });
});

test('the context is plain JSON', () => {
  const runner = startNode();
  runner.send(input('N'));
  runner.send(press('walk'));
  expect(isPlain(runner.snapshot.context)).toBe(true);
});

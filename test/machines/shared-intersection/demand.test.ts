/** Tests how a node of a shared intersection reports the demand at its cabinet. */
import { describe, expect, test } from 'vitest';
import { demandMachine } from '../../../machines/shared-intersection/demand.ts';
import type { Emitted } from '../../../protocol/cluster/event.ts';
import type { Command } from '../../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { town } from '../../../simulation/district/town.ts';
import { only, Play, sent } from '../play.ts';
import { isPlain } from '../table.ts';
import { committed, crossing, timing } from './four-node-intersection.ts';

const quiet: Intersection = {
  ...crossing,
  groups: crossing.groups.map((group) =>
    group.kind === 'pedestrian' ? { ...group, onCall: true } : group,
  ),
};
type Playing = Play<typeof demandMachine>;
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
 * Starts a node with a connected lamp driver and the leader n1e. The default node, n1n, controls
 * signal group N and the crossing.
 */
const played = (id = 'n1n'): Playing => {
  const play = new Play(demandMachine, { id, timing, intersection: quiet }, { nowMs: 1_000 });
  play.hear(elected('n1e'));
  play.hear(ready);
  return play;
};
const words = (said: readonly Emitted[]) =>
  sent(said).map(({ to, message }) => {
    const { calls, isDark } = message as unknown as { calls: string[]; isDark: boolean };
    return { to, calls, isDark };
  });
const commands = (said: readonly Emitted[]): Command[] =>
  only(said, 'replica.request').map(({ command }) => command);
const called = (group: string, id = `local:x1/${group}`) =>
  committed({ kind: 'preempt.call', id, intersection: 'x1', group, forS: 60 });

test('a node reports nothing unless it serves a shared intersection', () => {
  for (const intersection of [town(1).intersections[0] ?? null, null]) {
    const play = new Play(demandMachine, { id: 'n1', timing, intersection });
    play.hear(elected('n2'));
    expect([...play.hear(press('walk')), ...play.hear(input('NS')), ...play.pass(9_000)]).toEqual(
      [],
    );
  }
});

describe('a pedestrian call', () => {
  test('is resent to the leader until the crossing is green, and is then withdrawn once', () => {
    const play = played();
    expect(words(play.hear(press('walk')))).toEqual([
      { to: 'n1e', calls: ['walk'], isDark: false },
    ]);
    expect(words(play.pass(3 * timing.retryMs))).toHaveLength(3);
    expect(words(play.hear(shown({ walk: 'green' })))).toMatchObject([{ calls: [] }]);
    expect(play.pass(10_000)).toEqual([]);
  });

  test('is sent to a new leader immediately', () => {
    const play = played();
    play.hear(press('walk'));
    expect(words(play.hear(elected('n1s')))).toMatchObject([{ to: 'n1s', calls: ['walk'] }]);
  });

  test('is delivered locally if the node is the leader', () => {
    const play = played();
    play.hear(elected('n1n'));
    const said = play.hear(press('walk'));
    expect(words(said)).toEqual([]);
    expect(only(said, 'demand.changed')).toMatchObject([{ calls: ['walk'], intersection: 'x1' }]);
  });

  test('is not reported for a signal group that is already green or is served without calls', () => {
    const play = played();
    play.hear(shown({ walk: 'green' }));
    expect([...play.hear(press('walk')), ...play.hear(press('N'))]).toEqual([]);
  });

  test('for a crossing at another cabinet ends when the right of way is granted', () => {
    const play = played('n1w');
    play.hear(press('walk'));
    const last = { stage: 'ns', fromMs: 0, greenUntilMs: 9_000, plannedMs: 9_000 };
    const right = { group: 'walk', permissive: false, fromMs: 0, untilMs: 12_000 };
    const grant = { kind: 'right.grant', intersection: 'x1', term: 1, nowMs: 0 } as const;
    play.hear(committed({ ...grant, present: [], last, grants: [right] }));
    expect(play.snapshot.context.calls).toEqual([]);
  });
});

describe('unavailable lamps', () => {
  test('are reported if the driver does not reconnect promptly, until it reconnects', () => {
    const play = played();
    expect(words(play.hear(lost))).toEqual([]);
    expect(words(play.pass(timing.retryMs))).toMatchObject([{ to: 'n1e', isDark: true }]);
    expect(words(play.pass(timing.retryMs))).toHaveLength(1);
    expect(words(play.hear(ready))).toMatchObject([{ isDark: false }]);
    expect(play.pass(10_000)).toEqual([]);
  });

  test('are not reported after a single rejection that is followed by an accepted sequence', () => {
    const play = played();
    play.hear(refused);
    play.pass(timing.retryMs);
    play.hear({ type: 'lamps.accepted', ticket: 1 });
    expect(play.pass(10_000)).toEqual([]);
  });

  test('are reported while a latched driver rejects sequences, and are retried one horizon later', () => {
    const play = played();
    play.hear(refused);
    play.pass(1_000);
    play.hear(refused);
    expect(words(play.pass(timing.heartbeatTimeoutMs - 1_000))).toMatchObject([{ isDark: true }]);
    const said = words(play.pass(timing.rightHorizonMs));
    expect(said.at(-1)).toMatchObject({ isDark: false });
    expect(play.pass(10_000)).toEqual([]);
  });
});

describe('a preempt input', () => {
  test('is proposed immediately and retried until it is committed', () => {
    const play = played();
    expect(commands(play.hear(input('N')))).toMatchObject([
      { kind: 'preempt.call', id: 'local:x1/N', intersection: 'x1', group: 'N', isLocal: true },
    ]);
    expect(commands(play.pass(timing.retryMs))).toHaveLength(1);
    play.hear(called('N'));
    expect(commands(play.pass(10_000))).toEqual([]);
  });

  test('is renewed before its call expires, as long as it is active', () => {
    const play = played();
    const [first] = commands(play.hear(input('N')));
    const forMs = first?.kind === 'preempt.call' ? first.forS * 1000 : 0;
    play.hear(called('N'));
    expect(commands(play.pass(forMs / 2))[0]).toEqual(first);
  });

  test('is cleared when it ends, with retries until the command is committed', () => {
    const play = played();
    play.hear(input('N'));
    play.hear(called('N'));
    const clear = { kind: 'preempt.clear', id: 'local:x1/N' } as const;
    expect(commands(play.hear(input('N', false)))).toEqual([clear]);
    expect(commands(play.pass(timing.retryMs))).toEqual([clear]);
    play.hear(committed(clear));
    expect(play.pass(60_000)).toEqual([]);
  });

  test('stops retrying the clear command if its call has already expired', () => {
    const play = played();
    play.hear(input('N'));
    play.hear(input('N', false));
    const problems = ['no active preemption with id local:x1/N'];
    const answer = { type: 'replica.answered', owner: 'demand', ticket: 2, problems } as const;
    play.hear({ ...answer, transient: true });
    expect(commands(play.pass(timing.retryMs))).toHaveLength(1);
    play.hear({ ...answer, transient: false });
    expect(play.pass(60_000)).toEqual([]);
  });

  test('ends when the driver is lost, and resumes when the driver reports it again', () => {
    const play = played();
    play.hear(input('N'));
    play.hear(called('N'));
    play.hear(lost);
    expect(commands(play.pass(timing.retryMs))).toMatchObject([{ kind: 'preempt.clear' }]);
    play.hear(ready);
    const again = commands(play.hear(input('N')));
    expect(again).toMatchObject([{ kind: 'preempt.call' }]);
  });

  test('for another node’s signal group is proposed only if that node does not propose it', () => {
    const play = played('n1w');
    expect(commands(play.hear(input('N')))).toEqual([]);
    play.hear(called('N'));
    expect(commands(play.pass(10_000))).toEqual([]);
    const apart = played('n1w');
    apart.hear(input('N'));
    expect(commands(apart.pass(3 * timing.retryMs)).length).toBeGreaterThan(0);
  });
});

test('the context is plain JSON', () => {
  const play = played();
  play.hear(input('N'));
  play.hear(press('walk'));
  expect(isPlain(play.snapshot.context)).toBe(true);
});

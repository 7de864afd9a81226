/** Tests how the leader maintains the schedule of shared intersections. */
import { describe, expect, test } from 'vitest';
import { apply } from '../../../../machines/district/replicated-state/apply-command.ts';
import { minLookaheadMs } from '../../../../machines/signals/shared-intersection/grant.ts';
import { scheduleMachine } from '../../../../machines/signals/shared-intersection/schedule.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { MachineRunner, only } from '../../machine-runner.ts';
import { isPlain } from '../../table.ts';
import {
  committed,
  crossing,
  NODES,
  replicatedState,
  restored,
  timescale,
  timing,
} from './four-node-intersection.ts';

const OFFSET_MS = 5_000;
const START_MS = 10_000;

type Runner = MachineRunner<typeof scheduleMachine>;
const timekeeping = (term = 2, related: { term: number; boundMs: number }[] = []) =>
  ({ type: 'timekeeper.kept', term, offsetMs: OFFSET_MS, related }) as const;
const present = (peer: string, sinceMs: number, term = 2) =>
  ({ type: 'timekeeper.present', peer, sinceMs, term }) as const;
const answered = (ticket: number, problems: string[]) =>
  ({ type: 'replica.answered', owner: 'schedule', ticket, problems, transient: false }) as const;
const joined = (peer: string) =>
  ({
    type: 'membership.joined',
    peer,
    peerIncarnation: 1,
    store: peer,
    host: '10.0.0.1',
    port: 6000,
  }) as const;

/**
 * Starts node n1n with the given replicated state and with the other nodes in its membership view.
 * The node has already completed the mandatory wait after joining a cluster.
 */
const startNode = (state: State = replicatedState()): Runner => {
  const runner = new MachineRunner(scheduleMachine, { id: 'n1n', timing }, { nowMs: START_MS });
  for (const peer of NODES.slice(1)) runner.send(joined(peer));
  runner.send({ type: 'holder.settled' });
  runner.send(restored(state));
  return runner;
};

const requests = (emitted: readonly Emitted[]) => only(emitted, 'replica.request');
const commandOf = (emitted: readonly Emitted[]): Command | undefined =>
  requests(emitted)[0]?.command;
const newest = (state: State = replicatedState()): State => ({
  ...state,
  timescales: [timescale(2, START_MS + OFFSET_MS)],
});

/**
 * Starts a leader whose clock defines cluster time. The other nodes of the intersection have
 * already confirmed to the leader that they are active.
 */
const scheduling = (state = newest()): Runner => {
  const runner = startNode(state);
  runner.send(timekeeping());
  for (const peer of NODES.slice(1)) runner.send(present(peer, START_MS + OFFSET_MS));
  return runner;
};

describe('a leader', () => {
  test('a new leader proposes its clock as the time base, with a bound on the offset from the previous leader’s clock', () => {
    const runner = startNode();
    const related = [
      { term: 7, boundMs: 1 },
      { term: 1, boundMs: 3 },
    ];
    expect(commandOf(runner.send(timekeeping(8, related)))).toMatchObject({
      kind: 'timescale.open',
      term: 8,
      startMs: START_MS + OFFSET_MS,
      to: { term: 1, boundMs: 3 },
    });
  });

  test('a new leader increases the clock offset bound by the drift that accumulates before its proposal', () => {
    const runner = new MachineRunner(scheduleMachine, { id: 'n1n', timing }, { nowMs: START_MS });
    runner.send(timekeeping(8, [{ term: 1, boundMs: 3 }]));
    runner.pass(10_000);
    const emitted = runner.send(restored(replicatedState()));
    const grownMs = (10_000 * 2 * timing.clockDriftPpmMax) / 1e6;
    expect(commandOf(emitted)).toMatchObject({ to: { term: 1, boundMs: 3 + grownMs } });
  });

  test('does not relate its timescale to a timescale for which it has no bound', () => {
    expect(commandOf(startNode().send(timekeeping(8)))).not.toHaveProperty('to');
  });

  test('starts granting as soon as its timescale is committed', () => {
    const runner = startNode();
    const open = commandOf(runner.send(timekeeping()));
    if (!open) throw new Error('expected a timescale.open command');
    runner.send(committed(open));
    for (const peer of NODES.slice(1)) runner.send(present(peer, START_MS + OFFSET_MS));
    const emitted = runner.pass(timing.retryMs);
    expect(commandOf(emitted)).toMatchObject({ kind: 'right.grant', term: 2, intersection: 'x1' });
  });

  test('sends a request once, and retries it if there is no response', () => {
    const runner = scheduling();
    expect(requests(runner.pass(timing.retryMs))).toHaveLength(1);
    expect(requests(runner.pass(timing.retryMs))).toHaveLength(0);
    expect(requests(runner.pass(timing.retryMs))).toHaveLength(1);
  });

  test('recomputes a rejected request and retries it at the next step', () => {
    const runner = scheduling();
    const [first] = requests(runner.pass(timing.retryMs));
    runner.send(answered(first?.ticket ?? 0, ['no']));
    const [second] = requests(runner.pass(timing.retryMs));
    expect(second?.ticket).toBe((first?.ticket ?? 0) + 1);
    expect(second?.command).not.toEqual(first?.command);
  });

  test('proposes the next grant immediately after a commit, until the schedule is far enough ahead', () => {
    const splits = [
      { stage: 'ns', splitS: 13 },
      { stage: 'ew', splitS: 11 },
    ];
    const plan = { id: 'short', cycleS: 24, intersections: [{ id: 'x1', offsetS: 0, splits }] };
    const runner = scheduling({ ...newest(), plan });
    let command = commandOf(runner.pass(timing.retryMs));
    let grants = 0;
    let aheadMs = 0;
    for (; command?.kind === 'right.grant' && grants < 50; grants += 1) {
      aheadMs = command.last.greenUntilMs - command.nowMs;
      command = commandOf(runner.send(committed(command)));
    }
    expect(grants).toBeGreaterThan(1);
    expect(grants).toBeLessThan(50);
    expect(aheadMs).toBeGreaterThanOrEqual(minLookaheadMs(crossing, timing) + timing.retryMs);
  });

  test('keeps the schedule far enough ahead throughout a five-minute run', () => {
    const runner = scheduling();
    let untilMs = 0;
    for (let k = 0; k < 500; k += 1) {
      let emitted = runner.pass(timing.retryMs);
      for (let command = commandOf(emitted); command; command = commandOf(emitted)) {
        if (command.kind === 'right.grant') untilMs = command.last.greenUntilMs;
        emitted = runner.send(committed(command));
      }
      const groupMs = runner.nowMs + OFFSET_MS;
      for (const peer of NODES.slice(1)) runner.send(present(peer, groupMs - 100));
      expect(untilMs - groupMs).toBeGreaterThan(timing.heartbeatTimeoutMs);
    }
  });
});

describe('presence', () => {
  test('a leader uses only membership confirmations from its current term', () => {
    const runner = startNode(newest());
    runner.send(timekeeping());
    for (const peer of NODES.slice(1)) runner.send(present(peer, START_MS + OFFSET_MS, 1));
    expect(requests(runner.pass(timing.retryMs))).toEqual([]);
  });

  test('an outdated membership confirmation does not overwrite a newer one', () => {
    const runner = scheduling();
    runner.send(present('n1e', 3));
    const command = commandOf(runner.pass(timing.retryMs));
    expect(command).toMatchObject({
      present: expect.arrayContaining([{ node: 'n1e', sinceMs: START_MS + OFFSET_MS }]),
    });
  });

  test('a leader does not count itself as a confirmed member until its waiting period has ended', () => {
    const runner = new MachineRunner(scheduleMachine, { id: 'n1n', timing }, { nowMs: START_MS });
    for (const peer of NODES.slice(1)) runner.send(joined(peer));
    runner.send(restored(newest()));
    runner.send(timekeeping());
    for (const peer of ['n1e', 'n1s']) runner.send(present(peer, START_MS + OFFSET_MS));
    expect(requests(runner.pass(timing.retryMs))).toEqual([]);
    runner.send(present('n1w', START_MS + OFFSET_MS));
    expect(requests(runner.pass(timing.retryMs))).toHaveLength(1);
  });

  test('a node that has left the membership view is granted nothing', () => {
    const runner = scheduling();
    runner.send({ type: 'membership.left', peer: 'n1w', how: 'goodbye', reason: 'bye' });
    const command = commandOf(runner.pass(timing.retryMs));
    const groups = command?.kind === 'right.grant' ? command.grants.map(({ group }) => group) : [];
    expect(groups).toEqual(['E']);
  });
});

describe('leadership', () => {
  test.each([
    ['another node is elected', { type: 'election.elected', leader: 'n1e', term: 3 }],
    ['it loses leadership', { type: 'election.lost', reason: 'no response', term: 2 }],
    ['its clock jumps', { type: 'clock.jumped', byMs: 9_000 }],
  ] as const)('a leader stops proposing when %s', (_, event) => {
    const runner = scheduling();
    runner.send(event as Parameters<Runner['send']>[0]);
    expect(runner.value).toBe('following');
    expect(requests(runner.pass(5_000))).toEqual([]);
  });

  test('a leader keeps scheduling when it is notified of its own election', () => {
    const runner = scheduling();
    runner.send({ type: 'election.elected', leader: 'n1n', term: 2 });
    expect(runner.value).toBe('scheduling');
  });

  test('a follower proposes nothing, but tracks the committed state', () => {
    const runner = startNode();
    const state = apply(newest(), { kind: 'right.enter', node: 'n1e', incarnation: 2 });
    runner.send(restored(newest()));
    runner.send(committed({ kind: 'right.enter', node: 'n1e', incarnation: 2 }));
    expect(requests(runner.pass(5_000))).toEqual([]);
    expect(runner.snapshot.context.state).toEqual(state);
  });
});

test('a leader opens no timescale if the district has no shared intersection', () => {
  const runner = new MachineRunner(scheduleMachine, { id: 'n1n', timing }, { nowMs: START_MS });
  expect(requests(runner.send(timekeeping()))).toEqual([]);
  expect(requests(runner.pass(5_000))).toEqual([]);
  expect(runner.value).toBe('idle');
});

test('the context is plain JSON', () => {
  const runner = scheduling();
  runner.pass(timing.retryMs);
  expect(isPlain(runner.snapshot.context)).toBe(true);
});

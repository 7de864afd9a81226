/**
 * Tests when a leader may serve reads from its local state. See Ongaro's dissertation ("thesis"),
 * sections 6.4 (read-only queries without a log entry) and 6.4.1 (leases), and the Raft paper,
 * section 5.4.1 (a new leader has all committed entries).
 */
import { describe, expect, test } from 'vitest';
import { leaseMachine } from '../../../../machines/cluster/consensus/lease.ts';
import { MachineRunner, only, sent, typesOf } from '../../machine-runner.ts';
import { isPlain, prove, type Row, runSteps, sends } from '../../table.ts';
import {
  advanced,
  ask,
  committed,
  configured,
  elected,
  grant,
  LEADING,
  LEASE_HELD,
  LEASE_WAIT_MS,
  leaseMs,
  lost,
  read,
  refused,
  renew,
  renewed,
  retryMs,
  startLease,
  stopping,
  timing,
  voter,
  voters,
  WAKES,
} from './lease-fixtures.ts';

const rows = (...table: Row<typeof leaseMachine>[]) => prove(() => startLease(), table);

describe('a node that is not the leader', () => {
  rows(
    {
      proves: 'rejects a read if no leader is known',
      when: ask(),
      emits: [refused('no leader is known')],
      state: 'following',
    },
    {
      proves: 'rejects a read and identifies the leader, so that the client can retry there',
      given: [advanced(3), elected('a', 3)],
      when: ask(),
      emits: [refused('the leader is a')],
    },
    {
      proves: 'does not report the leader of an earlier term',
      given: [advanced(3), elected('a', 3), advanced(4)],
      when: ask(),
      emits: [refused('no leader is known')],
    },
    {
      proves: 'does not report a leader that it has lost',
      given: [advanced(3), elected('a', 3), lost(3)],
      when: ask(),
      emits: [refused('no leader is known')],
    },
  );
});

describe('a voter', () => {
  rows(
    {
      proves: 'grants a renewal in its current term (thesis 6.4)',
      given: [advanced(3)],
      when: renew('a', 3, 9),
      emits: [sends('a', { type: 'lease.grant', term: 3, round: 9, store: 'sb' })],
    },
    {
      proves:
        'does not grant a renewal for an older term, because it may have voted since (thesis 6.4.1)',
      given: [advanced(3), advanced(4)],
      when: renew('a', 3),
      emits: [],
    },
    {
      proves: 'does not grant a renewal for a term that it has not entered',
      given: [advanced(3)],
      when: renew('a', 4),
      emits: [],
    },
    {
      proves: 'does not grant a renewal after its removal from the voter set',
      given: [advanced(3), configured([voter('a'), voter('c')])],
      when: renew('a', 3),
      emits: [],
    },
    {
      proves: 'does not grant a renewal if only its lost store is in the voter set',
      given: [advanced(3), configured([voter('a'), voter('b', 'former')])],
      when: renew('a', 3),
      emits: [],
    },
    {
      proves: 'still grants renewals while stopping, because it remains a voter until it has left',
      given: [advanced(3), elected('a', 3), stopping],
      when: renew('a', 3),
      emits: [sends('a', { type: 'lease.grant', term: 3 })],
    },
  );
});

describe('a new leader', () => {
  rows(
    {
      proves: 'serves no read before an entry of its own term is committed (thesis 6.4, step 1)',
      given: [advanced(3), elected('b', 3), committed(7, 2), 2 * leaseMs],
      when: ask(),
      emits: [refused('no entry of the current term is committed yet')],
      state: { leading: 'quiet' },
    },
    {
      proves:
        'rejects reads and starts no renewal while a previous lease may be valid (thesis 6.4.1)',
      given: [advanced(3), elected('b', 3), committed(7, 3), Math.floor(LEASE_WAIT_MS)],
      when: ask(),
      emits: [refused('the lease of a previous leader may not have expired yet')],
      state: { leading: 'quiet' },
    },
    {
      proves: 'waits for previous leases to expire after every election',
      given: [...LEASE_HELD, advanced(4), elected('b', 4), committed(8, 4)],
      when: ask(),
      emits: [refused(/previous leader/)],
    },
    {
      proves: 'starts a renewal round once all previous leases must have expired',
      given: LEADING,
      when: ask(),
      emits: [WAKES, renewed(3, 1)],
      state: { leading: 'renewing' },
    },
  );

  test('waits for the lease duration plus the maximum relative clock drift', () => {
    const drift = timing.clockDriftPpmMax / 1e6;
    // Worst case: the previous leader's clock runs as slow as the drift bound allows, and the new
    // leader's clock runs as fast as it allows.
    expect(LEASE_WAIT_MS / (1 + drift)).toBeGreaterThanOrEqual(
      (leaseMs / (1 - drift)) * (1 - 1e-12),
    );
    expect(LEASE_WAIT_MS).toBeLessThan(leaseMs * 1.01);
  });
});

describe('a renewal round', () => {
  rows(
    {
      proves:
        'succeeds with a majority that includes the leader, and serves the pending reads (thesis 6.4, step 3)',
      given: [...LEADING, ask(1), ask(2)],
      when: grant('a', 3, 1),
      emits: [read(7, 1), read(7, 2)],
      state: { leading: 'quiet' },
    },
    {
      proves: 'serves reads with the commit index at the time of its completion',
      given: [...LEADING, ask(), committed(8, 3)],
      when: grant('a', 3, 1),
      emits: [read(8)],
    },
    {
      proves: 'succeeds immediately if the leader is the only voter',
      given: [configured([voter('b')]), ...LEADING],
      when: ask(),
      emits: [WAKES, renewed(3, 1), read(7)],
    },
    {
      proves: 'does not count a duplicate grant',
      given: [configured([...voters, voter('d'), voter('e')]), ...LEADING, ask(), grant('a', 3, 1)],
      when: grant('a', 3, 1),
      emits: [],
    },
    {
      proves: 'does not count a grant for a different round',
      given: [...LEADING, ask()],
      when: grant('a', 3, 2),
      emits: [],
    },
    {
      proves: 'does not count a grant from a different term',
      given: [...LEADING, ask()],
      when: grant('a', 2, 1),
      emits: [],
    },
    {
      proves: 'does not count a grant from a voter with a different store',
      given: [...LEADING, ask()],
      when: grant('a', 3, 1, 'another'),
      emits: [],
    },
    {
      proves: 'does not count a grant from a learner',
      given: [...LEADING, ask()],
      when: grant('x', 3, 1),
      emits: [],
    },
    {
      proves: 'does not count the leader if the leader is not a voter (thesis 4.2.2)',
      given: [configured([voter('a'), voter('c')]), ...LEADING, ask()],
      when: grant('a', 3, 1),
      emits: [],
    },
    {
      proves: 'requires a majority of the voter set that is active when the grant arrives',
      given: [...LEADING, ask(), configured([...voters, voter('d')])],
      when: grant('a', 3, 1),
      emits: [],
      state: { leading: 'renewing' },
    },
    {
      proves: 'discards grants from nodes that are no longer voters',
      given: [
        configured([...voters, voter('d')]),
        ...LEADING,
        ask(),
        grant('a', 3, 1),
        configured([voter('b'), voter('c'), voter('d')]),
      ],
      when: grant('a', 3, 1),
      emits: [],
      state: { leading: 'renewing' },
    },
    {
      proves: 'is retried with a new round number if there is no response within retryMs',
      given: [...LEADING, ask()],
      when: retryMs,
      emits: [WAKES, renewed(3, 2)],
      state: { leading: 'renewing' },
    },
    {
      proves: 'is attempted three times, after which the pending reads fail with a transient error',
      given: [...LEADING, ask(1), ask(2), 2 * retryMs],
      when: retryMs,
      emits: [refused(/no response from a majority/, 1), refused(/no response from a majority/, 2)],
      state: { leading: 'quiet' },
    },
    {
      proves: 'starts with a new round number and retry count after a failed round',
      given: [...LEADING, ask(), 3 * retryMs],
      when: ask(),
      emits: [WAKES, renewed(3, 4)],
    },
  );

  test('does not succeed if the grant arrives after the lease would have expired', () => {
    const late = new MachineRunner(
      leaseMachine,
      { id: 'b', store: 'sb', timing },
      { lateMs: () => 9_999 },
    );
    runSteps(late, [configured(), ...LEADING, ask()]);
    late.pass(leaseMs - 1);
    expect(late.send(grant('x', 3, 1))).toEqual([]);
    late.pass(1);
    expect(late.send(grant('a', 3, 1))).toEqual([]);
    expect(late.value).toEqual({ leading: 'renewing' });
  });

  test('limits the number of pending reads', () => {
    const runner = startLease([configured(), ...LEADING]);
    for (let ticket = 1; ticket <= 64; ticket += 1) {
      expect(only(runner.send(ask(ticket)), 'lease.answered')).toEqual([]);
    }
    expect(runner.send(ask(65))).toMatchObject([refused('too many reads are waiting', 65)]);
    expect(only(runner.send(grant('c', 3, 1)), 'lease.answered')).toHaveLength(64);
  });
});

describe('a lease', () => {
  rows(
    {
      proves: 'serves a read immediately, without sending any message (thesis 6.4.1)',
      given: [...LEASE_HELD, committed(9, 3), leaseMs - 1],
      when: ask(2),
      emits: [read(9, 2)],
    },
    {
      proves: 'is measured from the start of its round, not from its completion',
      given: [...LEADING, ask(), retryMs - 1, grant('a', 3, 1), leaseMs - (retryMs - 1)],
      when: ask(2),
      emits: [WAKES, renewed(3, 2)],
    },
    {
      proves: 'is measured from the retry if the round was retried',
      given: [...LEADING, ask(), retryMs, grant('a', 3, 2), leaseMs - 1],
      when: ask(2),
      emits: [read(7, 2)],
    },
    {
      proves: 'is renewed with a new round number after it expires',
      given: [...LEASE_HELD, leaseMs],
      when: ask(2),
      emits: [WAKES, renewed(3, 2)],
    },
    {
      proves: 'is renewed only for reads, so an idle leader sends nothing',
      given: LEASE_HELD,
      when: 60_000,
      emits: [],
    },
    {
      proves: 'ends when the leader steps down',
      given: [...LEASE_HELD, lost(3)],
      when: ask(2),
      emits: [refused('no leader is known', 2)],
      state: 'following',
      context: { untilMs: null },
    },
    {
      proves: 'ends when the term changes',
      given: [...LEASE_HELD, advanced(4)],
      when: ask(2),
      emits: [refused('no leader is known', 2)],
      context: { untilMs: null },
    },
    {
      proves: 'ends when another node becomes leader',
      given: [...LEASE_HELD, elected('c', 4)],
      when: ask(2),
      emits: [refused('the leader is c', 2)],
    },
    {
      proves: 'ends when the leader is asked to stop, before it hands over (thesis 3.10)',
      given: [...LEASE_HELD, stopping],
      when: ask(2),
      emits: [refused('no leader is known', 2)],
      state: 'stopping',
      context: { untilMs: null },
    },
    {
      proves: 'is not reacquired by a stopping node, even if the node is re-elected',
      given: [...LEASE_HELD, stopping, advanced(4), elected('b', 4), committed(8, 4), 2 * leaseMs],
      when: ask(2),
      emits: [refused('no leader is known', 2)],
    },
  );

  test.each([
    ['steps down', lost(3)],
    ['enters a newer term', advanced(4)],
    ['stops', stopping],
  ] as const)('request fails all pending reads if the leader %s', (_, step) => {
    const runner = startLease([configured(), ...LEADING, ask(1), ask(2)]);
    expect(runner.send(step)).toMatchObject([
      refused('this node is no longer the leader', 1),
      refused('this node is no longer the leader', 2),
    ]);
    expect(typesOf(runner.send(grant('a', 3, 1)))).toEqual([]);
    expect(sent(runner.pass(60_000))).toEqual([]);
  });

  test('requires a committed entry of the current term after a snapshot is restored', () => {
    const state = { voters: [], members: [] };
    const runner = startLease([configured(), advanced(3), elected('b', 3), 2 * leaseMs]);
    runner.send({ type: 'replica.restored', index: 9, term: 2, state });
    expect(runner.send(ask())).toMatchObject([refused(/no entry of the current term/)]);
    runner.send(committed(10, 3));
    runSteps(runner, [ask(2)]);
    expect(runner.send(grant('c', 3, 1))).toMatchObject([read(10, 2)]);
  });

  test('machine has a context that is plain JSON', () => {
    for (const steps of [[], LEADING, LEASE_HELD, [...LEASE_HELD, stopping]]) {
      expect(isPlain(startLease([configured(), ...steps]).snapshot.context)).toBe(true);
    }
  });
});

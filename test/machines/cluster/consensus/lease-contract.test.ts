/**
 * Tests that, after a change of the cluster configuration (`contract`), a new leader waits for the
 * longest lease that any configuration allowed.
 */
import { describe, expect, test } from 'vitest';
import { formerLeaseMs } from '../../../../machines/cluster/consensus/lease.ts';
import type { Timing } from '../../../../protocol/cluster/timing.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';
import {
  advanced,
  ask,
  committed,
  configured,
  elected,
  grant,
  LEADING,
  type LeaseStep,
  leaseMs,
  read,
  refused,
  renewed,
  startLease,
  timing,
  voters,
} from './lease-fixtures.ts';

describe('after a change of the cluster configuration, a leader', () => {
  const longer = { ...timing, leaseMs: leaseMs + 200 };
  const drifting = { ...longer, clockDriftPpmMax: timing.clockDriftPpmMax - 1 };
  const LONGEST_WAIT_MS = formerLeaseMs(longer);
  const prepared = { kind: 'contract.prepare' as const, from: longer, to: timing };
  const learned = (command: Command) => ({
    type: 'replica.committed' as const,
    index: 6,
    term: 2,
    command,
  });
  const contract = { version: 2, timing, former: [], longest: longer };
  const snapshot = { voters, members: [], contract };
  const changed = (to: Timing) => ({
    type: 'contract.changed' as const,
    timing: to,
    former: [],
    changes: [],
  });
  const election: readonly LeaseStep[] = [advanced(3), elected('b', 3)];

  test.each<[string, readonly LeaseStep[]]>([
    [
      'a new leader rejects reads until the longest read lease has expired, if it applied the change before its election',
      [learned(prepared), ...election, committed(7, 3)],
    ],
    [
      'a new leader rejects reads until the longest read lease has expired, if it applies the change together with its own first entry',
      [...election, learned(prepared), committed(7, 3)],
    ],
    [
      'a new leader rejects reads until the longest read lease has expired, if it restored the change from a snapshot',
      [
        { type: 'replica.restored', index: 6, term: 2, state: snapshot },
        ...election,
        committed(7, 3),
      ],
    ],
    [
      'a new leader rejects reads until the longest read lease has expired, with the highest drift rate, even if the longest lease had a lower one',
      [...election, learned({ ...prepared, from: drifting }), committed(7, 3)],
    ],
    [
      'a new leader rejects reads until the longest read lease has expired, regardless of the active configuration',
      [...election, learned(prepared), committed(7, 3), changed(timing)],
    ],
  ])('%s', (_, steps) => {
    const runner = startLease([configured(), ...steps, Math.floor(LONGEST_WAIT_MS)]);
    expect(runner.send(ask())).toMatchObject([refused(/previous leader/)]);
    runner.pass(2);
    expect(runner.send(ask(2))).toMatchObject([{ type: 'clock.wake' }, renewed(3, 1)]);
  });

  test('uses the lease duration of the active configuration for its own lease', () => {
    const steps = [configured(), ...LEADING, changed(longer), ask(), grant('a', 3, 1)];
    const runner = startLease([...steps, leaseMs + 199]);
    expect(runner.send(ask(2))).toMatchObject([read(7, 2)]);
    runner.pass(1);
    expect(runner.send(ask(3))).toMatchObject([{ type: 'clock.wake' }, renewed(3, 2)]);
  });
});

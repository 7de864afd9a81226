/**
 * Tests that, after a change of the cluster configuration (`contract`), a new leader waits for the
 * longest lease that any configuration allowed.
 */
import { describe, expect, test } from 'vitest';
import { formerLeaseMs } from '../../../machines/consensus/lease.ts';
import type { Command } from '../../../protocol/cluster/log-commands.ts';
import type { Timing } from '../../../protocol/district/timing.ts';
import {
  advanced,
  ask,
  committed,
  configured,
  elected,
  grant,
  type LeaseStep,
  leaseMs,
  OFFICE,
  played,
  read,
  refused,
  renewed,
  timing,
  voters,
} from './lease-words.ts';

describe('after a change of the cluster configuration, a leader', () => {
  const longer = { ...timing, leaseMs: leaseMs + 200 };
  const drifting = { ...longer, clockDriftPpmMax: timing.clockDriftPpmMax - 1 };
  const BAR_LONG_MS = formerLeaseMs(longer);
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
  const office: readonly LeaseStep[] = [advanced(3), elected('b', 3)];

  test.each<[string, readonly LeaseStep[]]>([
    [
      'if it applied the change before its election',
      [learned(prepared), ...office, committed(7, 3)],
    ],
    [
      'if it applies the change together with its own first entry',
      [...office, learned(prepared), committed(7, 3)],
    ],
    [
      'if it restored the change from a snapshot',
      [
        { type: 'replica.restored', index: 6, term: 2, state: snapshot },
        ...office,
        committed(7, 3),
      ],
    ],
    [
      'with the highest drift rate, even if the longest lease had a lower one',
      [...office, learned({ ...prepared, from: drifting }), committed(7, 3)],
    ],
    [
      'regardless of the active configuration',
      [...office, learned(prepared), committed(7, 3), changed(timing)],
    ],
  ])('rejects reads until the longest lease has expired, %s', (_, steps) => {
    const play = played([configured(), ...steps, Math.floor(BAR_LONG_MS)]);
    expect(play.hear(ask())).toMatchObject([refused(/previous leader/)]);
    play.pass(2);
    expect(play.hear(ask(2))).toMatchObject([{ type: 'clock.wake' }, renewed(3, 1)]);
  });

  test('uses the lease duration of the active configuration for its own lease', () => {
    const steps = [configured(), ...OFFICE, changed(longer), ask(), grant('a', 3, 1)];
    const play = played([...steps, leaseMs + 199]);
    expect(play.hear(ask(2))).toMatchObject([read(7, 2)]);
    play.pass(1);
    expect(play.hear(ask(3))).toMatchObject([{ type: 'clock.wake' }, renewed(3, 2)]);
  });
});

/** How a node learns the age of a call. `test/simulation/orders` has the runs of whole districts. */

import { expect, test } from 'vitest';
import { createInitialContext } from '../../../../machines/cluster/consensus/replica-setup.ts';
import { recordReceiptTimes } from '../../../../machines/cluster/consensus/replica-state.ts';
import {
  applyReport,
  type CountedCall,
} from '../../../../machines/district/orders/counted-calls.ts';
import { findRenewal } from '../../../../machines/district/proposals/leader-rules.ts';
import { districtStateMachine } from '../../../../machines/district/state-machine.ts';
import type { Log } from '../../../../protocol/cluster/stored-log.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';

const command = {
  kind: 'preempt.call',
  id: 'fire',
  intersection: 'x',
  group: 'p',
  forS: 30,
} as const;
const header = { from: 'n1', group: 'g', incarnation: 1, bytes: 100, at: 1_000 };
const logOf = (...commands: Command[]): Log<Command> => ({
  offset: 4,
  offsetTerm: 2,
  entries: commands.map((one) => ({ term: 2, command: one })),
});
const unknown: CountedCall = {
  command,
  index: 5,
  waitsSince: 0,
  countdown: null,
  status: 'unconfirmed',
};

test.each([
  ['is new', { term: 2, commit: 4, had: logOf() }, true],
  ['is already committed', { term: 2, commit: 5, had: logOf() }, false],
  ['stems from an earlier term', { term: 3, commit: 4, had: logOf() }, false],
  ['was in its stored log', { term: 2, commit: 4, had: logOf(command) }, false],
])(
  'a follower that receives a call which %s (%j) knows its age: %s',
  (_, { had, ...rest }, isKnown) => {
    const log = logOf(command);
    const prepare = {
      type: 'replica.prepare',
      prevIndex: 4,
      prevTerm: 2,
      ...rest,
      ...header,
    } as const;
    const stored = { base: null, first: 1, entries: [] };
    const replica = createInitialContext({ id: 'b', store: 'sb', timing: lan(), stored });
    const next = recordReceiptTimes(
      districtStateMachine,
      { ...replica, log: had },
      { ...replica, log },
      { ...prepare, entries: [...log.entries] },
    );
    expect(next.appendTimes).toEqual(isKnown ? [{ index: 5, term: 2, at: 1_000 }] : undefined);
  },
);

test.each([
  ['the call itself', 5, [command], 0],
  ['another call', 5, [command, { ...command, id: 'other' }], 0],
  ['a renewal', 5, [command, command], 1],
  ['entries that were compacted', 3, [], 1],
])('an expiry that follows %s (index %i)', (_, unlessRenewedAfter, commands, problems) => {
  const clear = { kind: 'preempt.clear', id: 'fire', unlessRenewedAfter } as const;
  expect(findRenewal(logOf(...commands), clear)).toHaveLength(problems);
});

test.each([
  ['the same entry', { index: 5, commit: 5 }, 9_000],
  ['a snapshot that the node has reached', { index: 7, commit: 9 }, 9_000],
  ['a renewal that the node lacks', { index: 8, commit: 9 }, undefined],
  ['the call that was renewed', { index: 2, commit: 4 }, undefined],
])('a report about %s %j sets the end to %s', (_, { index, commit }, endsAt) => {
  const calls = [{ kind: 'preemption' as const, id: 'fire', index, leftMs: 8_000 }];
  const tell = { type: 'calls.tell' as const, sentMs: 990, commit, calls, ...header };
  const [call] = applyReport([unknown], tell, { commit: 7, isFromLeader: true });
  expect(call?.countdown?.endsAt).toBe(endsAt);
});

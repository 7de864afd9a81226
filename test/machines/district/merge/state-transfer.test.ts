/**
 * Tests the mirror of the stored log, and state transfers to leaders of earlier releases that fail.
 */
import { expect, test } from 'vitest';
import { LOG_END, logKey } from '../../../../machines/cluster/consensus/log.ts';
import type { StoredLog } from '../../../../machines/cluster/consensus/replica-state.ts';
import { applyLogWrite } from '../../../../machines/cluster/consensus/stored-log.ts';
import { mergeMachine } from '../../../../machines/district/merge/merge.ts';
import { initialState } from '../../../../machines/district/replicated-state/apply-command.ts';
import type { Command } from '../../../../protocol/cluster/log-commands.ts';
import { lan } from '../../../../protocol/district/timing.ts';
import { applyWrite, type Disk, recover } from '../../../../simulation/model-checker/disk-model.ts';
import { MachineRunner, receivedFrom } from '../../machine-runner.ts';
import { prove } from '../../table.ts';

const dark: Command = { kind: 'order.give', intersection: 'x', order: 'dark', allowsAbsent: true };
const end: Command = { kind: 'order.end', intersection: 'x' };

test('the copy of the stored log follows appends, truncations and snapshots', () => {
  const append = (from: number, ...terms: number[]) => ({
    puts: terms.map((term, k) => ({ key: logKey(from + k), value: { term, command: end } })),
    removes: [{ from: logKey(from), until: LOG_END }],
  });
  const snapshot = (index: number, until: string) => ({
    puts: [{ key: 'base', value: { index, term: 2, state: initialState([]) } }],
    removes: [{ from: logKey(0), until }],
  });
  let disk: Disk = {};
  let log: StoredLog = recover(disk).log;
  for (const writes of [
    [append(1, 1, 1, 1)],
    [append(3, 2, 2)],
    [snapshot(3, logKey(2))],
    [snapshot(9, LOG_END), append(10, 3)],
  ]) {
    disk = writes.reduce(applyWrite, disk);
    log = writes.reduce(applyLogWrite, log);
    expect(log).toEqual(recover(disk).log);
  }
});

const [group, address] = ['1.5.a.0', { host: 'h', port: 1 }];
const asking = () => {
  const log = { base: null, first: 1, entries: [{ term: 1, command: dark }] };
  const node = { id: 'b', district: 'town', timing: lan(), intersection: 'x' };
  const runner = new MachineRunner(mergeMachine, {
    ...node,
    stored: { log },
    handoverBytesMax: 50,
  });
  runner.send({ type: 'wire.opened', ...address });
  runner.send({ type: 'genesis.formed', group: '1.1.b.0' });
  runner.send({
    type: 'membership.sighted',
    peer: 'a',
    store: 's',
    group,
    phase: 'member',
    leader: 'a',
    ...address,
  });
  return runner;
};

prove(asking, [
  {
    proves: 'a node with an order stays apart from a leader of an earlier release',
    when: { ...receivedFrom('a', { type: 'merge.welcome', district: 'town' }), group },
    emits: [
      { type: 'merge.blocked', reason: expect.stringContaining('upgrade') },
      { type: 'clock.wake' },
    ],
  },
  {
    proves:
      'a node stays apart if its state transfer does not fit in the one message that release 0.3.0 expects',
    when: {
      ...receivedFrom('a', { type: 'merge.invite', district: 'town', store: 's', reply: address }),
      group,
    },
    emits: [
      { type: 'merge.blocked', reason: expect.stringContaining('upgrade') },
      { type: 'clock.wake' },
    ],
  },
]);

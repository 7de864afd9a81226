/** Tests the copy of the stored log, from which a state transfer is built. */
import { expect, test } from 'vitest';
import { LOG_END, logKey } from '../../../../machines/cluster/consensus/log.ts';
import { applyLogWrite } from '../../../../machines/cluster/consensus/stored-log.ts';
import { initialState } from '../../../../machines/district/replicated-state/apply-command.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';
import type { StoredLog } from '../../../../protocol/district/log/stored-log.ts';
import { applyWrite, type Disk, recover } from '../../../../simulation/model-checker/disk-model.ts';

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

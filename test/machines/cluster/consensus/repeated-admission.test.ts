/** The leader appends a repeated admission only if its node would otherwise wait for ever. */
import { expect, test } from 'vitest';
import { findRepeatedAdmission } from '../../../../machines/cluster/consensus/replica-leader.ts';
import {
  apply,
  initialState,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';
import { admitting, opening, voters } from './replica-fixtures.ts';

const admit = admitting('z');
const dismiss: Command = { kind: 'district.dismiss', node: 'z' };

test.each<[string, Command[], number, number, number | undefined]>([
  ['a first admission is appended', [opening('a')], 0, 0, undefined],
  ['an entry that the node has yet to apply is found', [opening('a'), admit], 0, 1, 2],
  ['an entry that the node has applied is appended again', [admit], 0, 1, undefined],
  ['a dismissed node is admitted again', [admit, dismiss], 0, 0, undefined],
  ['the entry after a dismissal is found', [admit, dismiss, admit], 0, 2, 3],
  ['another store is admitted', [admitting('z', 'old')], 0, 0, undefined],
  ['a compacted entry is found in the snapshot', [admit, opening('a')], 2, 0, 2],
])('%s', (_, commands, offset, applied, index) => {
  const state = commands.reduce(apply, initialState(voters));
  const log = {
    offset,
    offsetTerm: 1,
    entries: commands.slice(offset).map((command) => ({ term: 1, command })),
  };
  expect(findRepeatedAdmission(log, state, admit, applied)).toBe(index);
});

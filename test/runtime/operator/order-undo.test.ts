/** The commands that restore the orders which a command has ended. */
import { expect, test } from 'vitest';
import { initialState } from '../../../machines/district/replicated-state/apply-command.ts';
import { formatCommand } from '../../../protocol/suggested-command.ts';
import { listUndoCommands } from '../../../runtime/district/operator/order-undo.ts';

test("keep the authors, so that a restored timed order suspends the crew's again", () => {
  const dark = { intersection: 'x1', order: 'dark' as const, by: { user: 'crew' } };
  const flash = {
    intersection: 'x1',
    order: 'flash' as const,
    by: { user: 'ann lee' },
    untilMs: 23_000,
    suspended: [dark],
  };
  const state = { ...initialState([]), orders: [flash] };
  const undo = listUndoCommands(state, { kind: 'order.end', intersection: 'x1' }, 0);
  expect(undo.map((one) => formatCommand(one))).toEqual([
    'greenwave order x1 dark --by crew',
    'greenwave order x1 flash --for 23s --by "ann lee"',
  ]);
});

test("keep a sensor's name as one argument", () => {
  const order = { intersection: 'x1', order: 'sensor', of: 'people walk', on: true } as const;
  const undo = listUndoCommands(initialState([]), { kind: 'order.give', ...order }, 0);
  expect(undo.map((one) => formatCommand(one))).toEqual([
    'greenwave order x1 sensor "people walk" normal',
  ]);
});

test.for([
  ['another author', 'ann', undefined, true],
  ['another author, for longer', 'ann', 90_000, true],
  ['the same author', 'crew', undefined, false],
] as const)('restore a timed dark so that a flash by %s does not return', (row) => {
  const [, user, untilMs, needsReplacement] = row;
  const dark = {
    intersection: 'x1',
    order: 'dark',
    by: { user: 'crew' },
    untilMs: 60_000,
  } as const;
  const flash = { intersection: 'x1', order: 'flash', by: { user } } as const;
  const command = { kind: 'order.give', ...flash, ...(untilMs && { untilMs }) } as const;
  const undo = listUndoCommands({ ...initialState([]), orders: [dark] }, command, 0);
  expect(undo.map((one) => formatCommand(one))).toEqual([
    ...(needsReplacement ? ['greenwave order x1 dark --by crew'] : []),
    'greenwave order x1 dark --for 60s --by crew',
  ]);
});

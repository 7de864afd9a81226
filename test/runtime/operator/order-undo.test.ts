/** The commands that restore the orders which a command has ended. */
import { expect, test } from 'vitest';
import { initialState } from '../../../machines/replicated-state/apply-command.ts';
import { listUndoCommands } from '../../../runtime/operator/order-undo.ts';
import { quoteArgument } from '../../../runtime/operator/quote-argument.ts';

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
  expect(listUndoCommands(state, { kind: 'order.end', intersection: 'x1' }, 0)).toEqual([
    'order x1 dark --by crew',
    'order x1 flash --for 23s --by "ann lee"',
  ]);
});

test("keep another user's text as text in a shell", () => {
  expect(quoteArgument('a"$(b)`c`')).toBe('"a\\"\\$(b)\\`c\\`"');
});

/** Runs a part of the matrix of commands and faults. The sweep runs all of it. */
import { describe, test } from 'vitest';
import { checkInterrupts, checkRow, checkUndo } from './matrix.ts';

describe('commands tell the truth', { tags: ['posix'] }, () => {
  test.each([
    ['the commands that leave no order', 'nodeDead'],
    ['the commands that leave no order', 'latched'],
    ['the commands that need no green', 'cutOff'],
    ['dark', 'driverDead'],
    ['flash, clear and retire', 'noMajority'],
  ] as const)('%s while %s', checkRow);

  test('after Ctrl-C', () => checkInterrupts('healthy'));

  test('about how to undo an order', () => checkUndo('dark', 'underFlash'));
});

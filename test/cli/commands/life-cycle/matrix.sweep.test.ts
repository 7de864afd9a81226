/** Runs every command during every fault, and interrupts it in each state of its statechart. */
import { describe, test } from 'vitest';
import { checkInterrupts, checkRow, checkUndo, FAULTS, type FaultName, ROWS } from './matrix.ts';

const faults = Object.keys(FAULTS) as FaultName[];
const rows = Object.keys(ROWS) as (keyof typeof ROWS)[];

describe('commands tell the truth', { tags: ['posix'] }, () => {
  test.each(rows.flatMap((row) => faults.map((fault) => [row, fault] as const)))(
    '%s while %s',
    checkRow,
  );

  test.each(faults)('after Ctrl-C while %s', checkInterrupts);

  test.each([
    ['plan', 'healthy'],
    ['stage', 'nodeDead'],
    ['normal', 'latched'],
    ['dark', 'underFlash'],
  ] as const)('about how to undo %s while %s', checkUndo);
});

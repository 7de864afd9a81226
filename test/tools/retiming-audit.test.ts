/** An independent audit accepts what `retime` writes, and the lamps show the written timing. */

import { expect, test } from 'vitest';
import { auditRetiming } from '../../tools/synchro/retiming-audit.ts';
import { corridor, editCorridor } from '../studies/scenario/corridor-fixture.ts';

test.each([
  ['Yellow,2,,3,,3.5,,4,,3.5', '[Phases] 2 Yellow was changed'],
  ['DontWalk,2,,11,,9,,11,,17', '[Phases] 2 DontWalk was changed'],
  ['Start,2,,10,,91,,10,,91', 'controller 2: phase 4 has 29 s, but needs 29.5 s'],
  ['MaxGreen,2,,64.5,,6,,64.5,,34.5', 'controller 2: MaxGreen of phase 4 does not match its split'],
  ['End,2,,80,,10,,79,,10', 'controller 2: the rings differ at barrier 1'],
  ['End,2,,80,,9,,80,,9', 'controller 2: the splits do not add up to the cycle'],
  ['Start,1,90,1,,50,90,0,,50', 'controller 1: phase 2 does not follow its predecessor'],
  ['BRP,1,111,112,211,222,121,122,221,212', 'controller 1: phase 4 has another ring or barrier'],
  [
    'BRP,2,112,111,211,212,121,122,221,222',
    'controller 2: phase 2 changes its place beside a permitted left turn',
  ],
])('the audit notices %s', (row, problem) => {
  expect(auditRetiming(corridor, editCorridor(row)).problems).toContain(problem);
});

test('a split below its minimum may stay, but not shrink', () => {
  const longWalk = 'Walk,2,,7,,30,,7,,30';
  const before = editCorridor(longWalk);
  expect(auditRetiming(before, before).problems).toEqual([]);
  const { problems } = auditRetiming(before, editCorridor(longWalk, 'Start,2,,10,,81,,10,,81'));
  expect(problems).toContain('controller 2: phase 4 has 39 s, but needs 40 s');
});

/**
 * Removes one timing rule at a time from the lamp driver, and shows that a case of
 * `timing-cases.ts` detects it. Each rule is removed once from the validation of sequences and once
 * from the switching of lamps. In the second case, the driver's safety checker must latch.
 */
import { expect, test } from 'vitest';
import type * as Drivers from '../../cabinet/driver.ts';
import { copyOf, type Sabotage } from '../simulation/model-checker/sabotaged-copy.ts';
import { findDeviations, TIMING_CASES } from './timing-cases.ts';

const edit = (file: string, replace: string, by: string): Sabotage => ({
  file: `cabinet/rules/${file}.ts`,
  replace,
  by,
});
const ACCEPTED = /^answer: accepted/;

test.each<[string, Sabotage, keyof typeof TIMING_CASES, RegExp]>([
  [
    'does not validate intergreens',
    edit('check-timing', 'if (intergreenMs === undefined) return undefined;', 'return undefined;'),
    'rejects a green within a stated intergreen',
    ACCEPTED,
  ],
  [
    'does not wait for an intergreen',
    edit('green-start', 'atMs + waitMs', 'atMs'),
    'measures an intergreen from an amber that was late',
    /^latched: .*less than the intergreen/,
  ],
  [
    'ignores the matrix at start-up',
    edit('timing-rules', 'rules.longestIntergreenMs(group.id)', '0'),
    'keeps the longest intergreen before and after an override',
    /^latched: .*less than the intergreen/,
  ],
  [
    'does not validate the minimum red',
    edit('check-sequence', 'minRedMs === 0 ||', 'true ||'),
    'rejects a red below the minimum',
    ACCEPTED,
  ],
  [
    'does not wait for the minimum red',
    edit('green-start', 'durationsOf(group).minRedMs', '0'),
    'measures the minimum red from a red that was late',
    /^latched: .*red lasted/,
  ],
  [
    'does not validate flashing green',
    edit('check-sequence', 'flashingGreenMs > 0 &&', 'false &&'),
    'rejects a green that ends without flashing',
    ACCEPTED,
  ],
  [
    'does not complete a flashing green',
    edit('green-end', 'sinceMs + flashingGreenMs', 'sinceMs'),
    'completes a flashing green that started late',
    /^latched: .*flashing green lasted/,
  ],
  [
    'does not validate yellow traps',
    edit('check-timing', "priority !== 'yielding' ||", 'true ||'),
    'rejects a yellow trap',
    ACCEPTED,
  ],
  [
    'does not hold a permissive turn',
    edit('green-end', 'return safeEnds;', 'return new Map(ends);'),
    'holds a permissive turn while a late oncoming green completes its minimum',
    /^latched: .*yellow trap/,
  ],
  [
    'does not validate the leading interval',
    edit('check-timing', '!hasOneCommander ||', 'true ||'),
    'rejects a turn within the leading interval',
    ACCEPTED,
  ],
  [
    'does not wait for the leading interval',
    edit('green-start', ' + leadMs', ''),
    'measures the leading interval from a walk that was late',
    /^latched: .*less than the leading interval/,
  ],
  [
    'starts a walk during a turn',
    edit('green-start', 'id === crossing &&', 'false &&'),
    'skips a walk during the turn of another node',
    /^latched: .*is already green/,
  ],
])('a lamp driver that %s is detected', async (_, sabotage, name, deviation) => {
  const copy = copyOf(sabotage);
  const { createDriver } = (await copy.load('cabinet/driver.ts')) as typeof Drivers;
  expect(findDeviations(TIMING_CASES[name], createDriver)[0]).toMatch(deviation);
});

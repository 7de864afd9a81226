/**
 * A candidate replaces the existing programs only if it is clearly better and does no other harm.
 */
import { expect, test } from 'vitest';
import { createRiskCounts } from '../../../studies/drive/summary/risk-counts.ts';
import {
  findObjection,
  type JudgedRun,
  type LimitedRisk,
} from '../../../studies/retime-sumo/verdict.ts';

const toRuns = (delaysS: number[], fields: Partial<JudgedRun> = {}): JudgedRun[] =>
  delaysS.map((meanDelayS) => ({
    vehicles: 100,
    meanDelayS,
    people: 100,
    meanPeopleDelayS: 20,
    teleports: 0,
    collisions: 0,
    ...fields,
  }));

const withRisk = (risk: LimitedRisk, delaysS: number[]) =>
  toRuns(delaysS, { riskCounts: { ...createRiskCounts(), [risk]: 1 } });

const EXISTING = toRuns([50, 60, 70, 80, 90]);
const LOWER = [48, 57, 68, 77, 88];

test('a small gain on every seed counts, although the seeds differ by more', () => {
  expect(findObjection(EXISTING, toRuns(LOWER))).toBeUndefined();
});

test.each([
  ['a lower mean that may be chance', toRuns([40, 65, 60, 85, 85]), 'does not clearly lower'],
  ['the same delay', EXISTING, 'does not clearly lower'],
  ['a larger loss for pedestrians', toRuns(LOWER, { meanPeopleDelayS: 25 }), 'pedestrians'],
  ['more teleports', toRuns(LOWER, { teleports: 3 }), 'teleported'],
  ['more collisions', toRuns(LOWER, { collisions: 1 }), 'collisions'],
  ['more drivers in the dilemma zone', withRisk('dilemmaDrivers', LOWER), 'dilemma zone'],
  ['more caught changes', withRisk('caughtChanges', LOWER), 'catch a turn'],
  ['more stranded turns and no gain', withRisk('strandedTurns', [50, 60, 70, 80, 90]), 'stranded'],
])('a candidate with %s is rejected', (_, runs, objection) => {
  expect(findObjection(EXISTING, runs)).toContain(objection);
});

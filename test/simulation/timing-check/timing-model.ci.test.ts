/**
 * Runs a part of `greenwave check timing`.
 */
import { expect, test } from 'vitest';
import { checkIntersection, checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { Control } from '../../../protocol/district/district.ts';
import { isVerified } from '../../../simulation/model-checker/run-model.ts';
import { createSetup } from '../../../simulation/timing-check/setup.ts';
import { SITES } from '../../../simulation/timing-check/sites.ts';
import * as timing from '../../../simulation/timing-check/timing-model.ts';
import { sampled } from '../../size.ts';
import { checkPart, type SiteName } from './partial-check.ts';

test.each(Object.values(SITES))('the $name and its plans are valid', (site) => {
  const { intersection, plan, nextPlan } = createSetup(site, {
    control: 'coordinated',
    hasFallback: false,
  });
  expect(checkIntersection(intersection)).toEqual([]);
  expect([plan, nextPlan].flatMap((one) => checkPlan(one, [intersection]))).toEqual([]);
});

test.each(
  sampled<[SiteName, Control]>(3, [
    ['crossing', 'adaptive'],
    ['shuttle', 'coordinated'],
    ['tJunction', 'actuated'],
    ['crossroads', 'fixed'],
  ]),
)('no pair of disturbances breaks a rule at the %s under %s control', (site, control) => {
  const result = checkPart(timing, site, control);
  expect(result.diagram).toBeUndefined();
  expect(isVerified(result), JSON.stringify(result.sometimes)).toBe(true);
});

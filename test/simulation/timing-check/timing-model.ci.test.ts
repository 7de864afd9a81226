/**
 * Runs a part of `greenwave check timing`, and shows that the check detects each sequence fault.
 */
import { expect, test } from 'vitest';
import { checkIntersection, checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { Control } from '../../../protocol/district/district.ts';
import { processClock } from '../../../runtime/process-clock.ts';
import { isVerified } from '../../../simulation/model-checker/run-model.ts';
import { createSetup } from '../../../simulation/timing-check/setup.ts';
import { SITES } from '../../../simulation/timing-check/sites.ts';
import * as timing from '../../../simulation/timing-check/timing-model.ts';
import { copyOf, type Sabotage } from '../model-checker/sabotaged-copy.ts';

type SiteName = keyof typeof SITES;

const TIMEOUT_MS = 180_000;

const checkPart = (
  { createTimingModel, runTimingModel }: typeof timing,
  site: SiteName,
  control: Control,
) => {
  const scope = {
    site: SITES[site],
    controls: [control],
    offsetsMs: [100],
    followingChanges: 0,
  };
  return runTimingModel(createTimingModel(scope), { clock: processClock }, () => {});
};

test.each(Object.values(SITES))('the $name and its plans are valid', (site) => {
  const { intersection, plan, nextPlan } = createSetup(site, {
    control: 'coordinated',
    hasFallback: false,
  });
  expect(checkIntersection(intersection)).toEqual([]);
  expect([plan, nextPlan].flatMap((one) => checkPlan(one, [intersection]))).toEqual([]);
});

test.each<[SiteName, Control]>([
  ['crossing', 'adaptive'],
  ['shuttle', 'coordinated'],
  ['tJunction', 'actuated'],
  ['crossroads', 'fixed'],
])(
  'no pair of disturbances breaks a rule at the %s under %s control',
  (site, control) => {
    const result = checkPart(timing, site, control);
    expect(result.diagram).toBeUndefined();
    expect(isVerified(result), JSON.stringify(result.sometimes)).toBe(true);
  },
  TIMEOUT_MS,
);

const edit = (file: string, replace: string, by: string): Sabotage => ({ file, replace, by });

test.each<[string, Sabotage, SiteName, RegExp]>([
  [
    'an order turns red-amber back to red',
    edit('cabinet/green-cut.ts', 'if (!isSteadyGreen(lamp)) return', 'return'),
    'crossing',
    /from redAmber to red/,
  ],
  [
    'both ends of a shuttle flash amber',
    edit('cabinet/flash-patterns.ts', 'flash !== undefined', 'false'),
    'shuttle',
    /conflicting flash|latched.*flashingAmber/,
  ],
  [
    'flashing amber changes straight to red',
    edit('cabinet/flasher.ts', ": lamp === 'flashingAmber';", ': false;'),
    'crossroads',
    /from flashingAmber to/,
  ],
  [
    'a turn is trapped on the way into flash',
    edit('cabinet/green-cut.ts', 'vehicles.some(isPermissive)', 'false'),
    'tJunction',
    /^yellow trap/,
  ],
  [
    'a turn is trapped in left-hand traffic',
    edit('protocol/district/signal-rules.ts', 'turnsRightAcross(turn, oncoming)', 'false'),
    'tJunction',
    /^yellow trap/,
  ],
  [
    'groups that yield to each other get no clearance',
    {
      ...edit('protocol/district/queries.ts', ' && isExempt', ''),
      also: edit('machines/intersection-model/transition.ts', ' && !losesPriority', ''),
    },
    'crossroads',
    /^no clearance: north to south/,
  ],
])(
  'the check fails if %s',
  async (_, sabotage, site, violation) => {
    const copy = copyOf(sabotage);
    const faulty = (await copy.load('simulation/timing-check/timing-model.ts')) as typeof timing;
    expect(checkPart(faulty, site, 'fixed').wrong).toMatch(violation);
  },
  TIMEOUT_MS,
);

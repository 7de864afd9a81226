/** Tests the rules that hold without being stated, in the controller and in the safety checker. */
import { expect, test } from 'vitest';
import { ownProgramOf } from '../../../../machines/signals/signal-control/plans/own-program.ts';
import type { Lamp, Lamps } from '../../../../protocol/cabinet/lamp.ts';
import { createSafetyChecker } from '../../../../protocol/cabinet/lamp-safety-checker.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { opposingPairsOf } from '../../../../protocol/district/signal-rules.ts';
import { DisturbedRun } from '../../../../simulation/timing-check/disturbed-run.ts';
import { findBrokenRules, listGreens } from '../../../../simulation/timing-check/rules-oracle.ts';
import { createSetup } from '../../../../simulation/timing-check/setup.ts';
import { SITES, type Site } from '../../../../simulation/timing-check/sites.ts';

const { crossing, shuttle, tJunction, crossroads } = SITES;

test.each<[string, Site, Lamps[]]>([
  ['from redAmber to red', crossing, [{ road: 'redAmber' }, { road: 'red' }]],
  [
    'yellow trap',
    tJunction,
    [{ west: 'greenPermissive', east: 'green' }, {}, {}, { west: 'amber' }, {}],
  ],
  [
    'became permissive without amber',
    crossroads,
    [{ north: 'green' }, { north: 'greenPermissive', south: 'greenPermissive' }],
  ],
])(
  'the safety checker reports "%s", unless it checks only stated rules',
  (message, { intersection }, seconds) => {
    const findViolations = (options: { statedRulesOnly?: boolean }) => {
      const checker = createSafetyChecker([intersection], options);
      let lamps: Lamps = Object.fromEntries(intersection.groups.map(({ id }) => [id, 'red']));
      for (const [second, changed] of [lamps, ...seconds].entries()) {
        lamps = { ...lamps, ...changed };
        checker.see({ t: second * 1000, intersection: intersection.id, lamps });
      }
      return checker.verdict().unsafe.map((violation) => violation.message);
    };
    expect(findViolations({})).toEqual([expect.stringContaining(message)]);
    expect(findViolations({ statedRulesOnly: true })).toEqual([]);
  },
);

test.each<[Lamp, boolean, boolean]>([
  ['amber', false, true],
  ['amber', true, false],
  ['greenPermissive', false, true],
  ['greenPermissive', true, true],
])(
  'the oracle judges a start as a protected green turns %s (in one stage: %s, broken: %s)',
  (north, runsBeside, isBroken) => {
    const { groups, stages } = crossroads.intersection;
    const beside = runsBeside ? [{ id: 'both', green: ['north'], permissive: ['south'] }] : [];
    const intersection = { ...crossroads.intersection, stages: [...stages, ...beside] };
    const red: Lamps = Object.fromEntries(groups.map(({ id }) => [id, 'red']));
    const changes: { atMs: number; lamps: Lamps }[] = [
      { atMs: 0, lamps: { ...red, north: 'green' } },
      { atMs: 20_000, lamps: { ...red, north, south: 'greenPermissive' } },
    ];
    const options = { toleranceMs: 0, allowsAcceptedTraps: false };
    const broken = findBrokenRules(intersection, changes, options);
    expect(broken.includes('no clearance: north to south at 20.00 s')).toBe(isBroken);
  },
);

test('a right turn is guarded against the traffic that it crosses, not the traffic that it joins', () => {
  const yields: Intersection['yields'] = [
    ['west', 'east'],
    ['side', 'west'],
  ];
  expect(opposingPairsOf({ ...tJunction.intersection, yields })).toEqual([['west', 'east']]);
});

test.each(['shutdown', 'changeover'])(
  'an announced green runs for its minimum before a %s',
  (cause) => {
    const run = new DisturbedRun(
      createSetup(shuttle, { control: 'fixed', hasFallback: false }),
      [],
    );
    const { driver, clock, changes } = run.bench;
    run.runUntil(() => driver.lamps()['up'] === 'redAmber');
    run.bench.crashNode();
    if (cause === 'shutdown') driver.stop(() => {});
    else driver.load(shuttle.intersection);
    clock.run(clock.now() + 20_000);
    expect(listGreens(changes, 'up').map(({ fromMs, untilMs }) => untilMs - fromMs)).toEqual([
      3000,
    ]);
  },
);

test.each([
  [10, false],
  [13, true],
])(
  'a timetable whose oncoming green starts at %d s, after protection ends at 10 s, runs unchanged: %s',
  (fromS, runsUnchanged) => {
    const greens = {
      north: [
        { fromS: 0, untilS: 10 },
        { fromS: 10, untilS: 20, permissive: true },
      ],
      south: [{ fromS, untilS: 20, permissive: true }],
    };
    const programs = [
      {
        id: '0',
        offsetS: 0,
        steps: [{ stage: 'side', greenS: 20 }],
        timetable: { cycleS: 30, greens },
      },
    ];
    expect(ownProgramOf({ ...crossroads.intersection, programs }) !== null).toBe(runsUnchanged);
  },
);

test('an order for a pedestrian stage whose walk has ended repeats the walk', () => {
  const setup = createSetup(crossing, { control: 'coordinated', hasFallback: false });
  const run = new DisturbedRun(setup, [
    { kind: 'plan change', atMs: 17_500 },
    { kind: 'stage', atMs: 19_300 },
  ]);
  expect(run.finish()).toEqual([]);
});

/** An external controller selects the stages, but cannot break a timing rule. */
import { expect, test } from 'vitest';
import { seeded } from '../../../transport/seeded-random.ts';
import { findViolations, SensedIntersection } from './sensed-intersection.ts';
import { junction, traffic } from './traffic-estimates.ts';

/** Returns the durations for which a signal group showed a lamp, except for the last one. */
const listDurationsS = ({ shown }: SensedIntersection, group: string, lamp: string): number[] =>
  shown
    .filter(({ lamps }, k) => lamps[group] !== shown[k - 1]?.lamps[group])
    .flatMap(({ t, lamps }, k, changes) => {
      const end = changes[k + 1];
      return end && lamps[group] === lamp ? [(end.t - t) / 1000] : [];
    });

test('the requested stage runs although the planner would serve the other street', () => {
  const site = new SensedIntersection().drive(45, () =>
    traffic([0, 0], [], { requestedStage: 'B' }),
  );
  expect(site.stages).toEqual(['A', 'B']);
  expect(site.modes.at(-1)).toBe('external');
});

test.each([
  ['without a request', {}],
  ['with an unknown stage', { requestedStage: 'Z' }],
])('the planner resumes at the first frame %s', (_, request) => {
  const site = new SensedIntersection().drive(30, () =>
    traffic([0, 0], [], { requestedStage: 'B' }),
  );
  site.drive(1, () => traffic([0, 0], [], request)).drive(1, () => undefined);
  expect(site.shown.at(-1)?.lamps['b']).toBe('amber');
  site.drive(5, () => traffic([0, 0], [], request));
  expect([site.stages.at(-1), site.modes.at(-1)]).toEqual(['A', 'adaptive']);
});

test('a request for one stage for ever cannot exceed the waiting limit', () => {
  const site = new SensedIntersection('adaptive', { ...junction, maxWaitS: 40 });
  site.drive(150, () => traffic([], [], { requestedStage: 'A' }));
  const redsS = listDurationsS(site, 'b', 'red').slice(1);
  expect(redsS.length).toBeGreaterThan(1);
  for (const redS of redsS) expect(redS).toSatisfy((s: number) => s > 30 && s <= 40);
});

test('a requested green ends at its maximum only while other traffic waits', () => {
  const holdA = (b: number[]) =>
    new SensedIntersection().drive(70, () => traffic([0], b, { requestedStage: 'A' }));
  expect(holdA([]).stages).toEqual(['A']);
  expect(listDurationsS(holdA([0]), 'a', 'green')[0]).toSatisfy((s: number) => s >= 50 && s < 52);
});

test('requests that change at random break no minimum green or intergreen', () => {
  const random = seeded(1);
  const site = new SensedIntersection().drive(200, () =>
    traffic([], [], { requestedStage: random() < 0.5 ? 'A' : 'B' }),
  );
  expect(site.stages.length).toBeGreaterThan(10);
  expect(findViolations(site)).toEqual([]);
});

test('an intersection whose control is not adaptive ignores requests', () => {
  const site = new SensedIntersection('actuated');
  site.drive(40, () => traffic([0], [], { requestedStage: 'B' }));
  expect(site.stages).toEqual(['A']);
});

/** The order and the wording of the obstacles that commands and `status` name. */
import { expect, test } from 'vitest';
import { findObstacles, type Report } from '../../../runtime/district/operator/obstacles.ts';

const site = { id: 's1', nodes: ['a', 'b'], hasFallbackCycle: false };

const findAfter = (lostForMs: number) => {
  const alarms = [{ alarm: 'nodeLost', about: 'b', sinceMs: 0 }];
  const preemption = { id: 's1/NS', group: 'NS' };
  const report: Report = { at: 0, wallMs: lostForMs, alarms, preemption };
  return findObstacles({ nowMs: 0, reports: new Map([['a', report]]), leader: 'a' }, site);
};

test('a lost node of a shared intersection precedes the preemption that another node serves', () => {
  expect(findAfter(0).map(({ kind }) => kind)).toEqual(['nodeLost', 'preemption']);
});

test.each([
  [30_000, false],
  [30_001, true],
])('a node that has been lost for %i ms needs a person: %s', (ms, needsPerson) => {
  const remedy = expect.stringMatching(/^Check the network first/);
  expect(findAfter(ms)[0]).toMatchObject({ needsPerson, remedy });
});

test.each([
  [900, /^a cannot reach b/],
  [1_100, /^b of s1 has just responded/],
])('a node that is lost at 1000 ms, and has reported at %i ms, is described as %s', (at, cause) => {
  const alarms = [{ alarm: 'nodeLost', about: 'b', sinceMs: 1_000 }];
  const reports = new Map<string, Report>([
    ['a', { at: 2_000, wallMs: 2_000, alarms }],
    ['b', { at, alarms: [] }],
  ]);
  expect(findObstacles({ nowMs: 2_000, reports, leader: 'a' }, site)[0]?.cause).toMatch(cause);
});

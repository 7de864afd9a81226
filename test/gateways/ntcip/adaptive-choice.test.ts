/** Steering asks the rules of adaptive control, and so serves a queue that its detectors count. */
import { expect, test } from 'vitest';
import { createPhaseMap } from '../../../gateways/ntcip/controller/phase-map.ts';
import { createStatusLayout } from '../../../gateways/ntcip/controller/status.ts';
import { chooseAdaptiveStage } from '../../../gateways/ntcip/steering/adaptive-choice.ts';
import { VirtualController } from '../../../gateways/ntcip/virtual-controller/controller.ts';
import { defaultDatabase } from '../../../gateways/ntcip/virtual-controller/database.ts';
import { describeController } from '../../../tools/ntcip/virtual-cabinet.ts';
import { traffic } from '../../machines/signals/signal-control/traffic-estimates.ts';

const { configuration, intersection } = await describeController(
  new VirtualController(defaultDatabase()),
);
const map = createPhaseMap(intersection, configuration);
const empty = createStatusLayout(configuration, { hasControls: false }).decode(() => undefined, {
  atMs: 0,
  oldestMs: 0,
});
const maximumS = intersection.groups.find(({ id }) => id === 'phase1')?.maxGreenS ?? 0;

const queue = (lane: string, group: string, length: number) => ({
  lane,
  isDischarging: group === 'phase1',
  vehicles: Array.from({ length }, () => ({ groups: [group], etaS: 0, waitedS: 60 })),
});
const lanes = [
  queue('left', 'phase1', 5),
  ...['phase2', 'phase6'].flatMap((group) =>
    [0, 1, 2].map((k) => queue(`${group} ${k}`, group, 12)),
  ),
];
/** The stop-line detectors are free, so steering's own hold has ended. */
const gaps = ['phase1', 'phase5'].map((group) => ({ groups: [group], gapS: 2 }));

test.each([
  ['keeps its arrow while its queue leaves', { greenS: 8, advanceGroups: ['phase1'] }, true],
  ['loses it at the maximum', { greenS: maximumS, advanceGroups: ['phase1'] }, false],
  ['loses it without an advance detector', { greenS: 8, advanceGroups: [] }, false],
])('a turn %s', (_, { greenS, advanceGroups }, isKept) => {
  const stage = map.stages.find(({ id }) => id === '1+5');
  const chosen = chooseAdaptiveStage(
    {
      intersection,
      map,
      advanceGroups,
      plan: null,
      status: { ...empty, atMs: greenS * 1000, greens: [1, 5] },
      expected: traffic([], [], { sensing: 'loops', lanes, gaps }),
      target: stage ? { stage, sinceMs: 0 } : null,
      greenSinceMs: { 1: 0, 5: 0 },
      walkSinceMs: {},
      callSinceMs: { 2: 0, 6: 0 },
      pedCallSinceMs: {},
    },
    { hasNewEstimate: true },
  );
  expect(chosen?.phases.includes(1)).toBe(isKept);
});

const limitS = map.phases.find(({ number }) => number === 4)?.maxGreenS ?? 0;
const allowing = intersection.groups.map((one) => ({ ...one, assumedMaxGreenS: one.maxGreenS }));

test.each([
  ['goes on before the controller’s maximum', limitS - 1, intersection.groups, true],
  ['ends at that maximum', limitS, intersection.groups, false],
  ['goes on after it if the file allows that', limitS, allowing, true],
])('a busy green %s, counted from the conflicting call', (_, calledS, groups, isKept) => {
  const stage = map.stages.find(({ id }) => id === '4+8');
  const busy = ['phase4', 'phase8'];
  const chosen = chooseAdaptiveStage(
    {
      intersection: { ...intersection, groups },
      map,
      advanceGroups: [],
      plan: null,
      status: { ...empty, atMs: (5 + calledS) * 1000, greens: [4, 8] },
      expected: traffic([], [], {
        sensing: 'loops',
        lanes: busy.map((group) => queue(group, group, 12)),
        gaps: busy.map((group) => ({ groups: [group], gapS: 0 })),
      }),
      target: stage ? { stage, sinceMs: 0 } : null,
      greenSinceMs: { 4: 0, 8: 0 },
      walkSinceMs: {},
      callSinceMs: { 2: 5000 },
      pedCallSinceMs: {},
    },
    { hasNewEstimate: true },
  );
  expect(chosen?.phases.includes(4)).toBe(isKept);
});

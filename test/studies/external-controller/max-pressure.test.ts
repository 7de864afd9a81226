/** Max-pressure control follows Varaiya (2013): a queue counts less the queue that it joins. */
import { expect, test } from 'vitest';
import type {
  ControllerLayout,
  IntersectionState,
} from '../../../studies/external-controller/controller-protocol.ts';
import { createMaxPressure } from '../../../studies/external-controller/max-pressure.ts';

const stages = ['a', 'b'].map((group) => ({
  id: group.toUpperCase(),
  green: [group],
  permissive: [],
}));
const layout: ControllerLayout = {
  type: 'layout',
  version: 1,
  seed: 1,
  intersections: ['x', 'y'].map((id) => ({ id, groups: [], lanes: [], stages, maxWaitS: 180 })),
  links: [{ from: 'x', to: 'y', lengthM: 100, speedMps: 10, fromGroups: ['b'], toGroups: ['b'] }],
};

const inStageA = (greenS: number, counts: Record<string, number>): IntersectionState => ({
  stage: 'A',
  greenS,
  lamps: {},
  queues: Object.entries(counts).map(([group, vehicles]) => ({
    lane: group,
    group,
    vehicles,
    stopped: 0,
  })),
  readings: [],
  people: [],
});

test.each([
  ['the longer queue wins', 10, { a: 3, b: 5 }, {}, 'B'],
  ['a downstream queue reduces the pressure', 10, { a: 3, b: 5 }, { b: 4 }, 'A'],
  ['a queue on another street does not', 10, { a: 3, b: 5 }, { a: 4 }, 'B'],
  ['the current stage wins a tie', 10, { a: 5, b: 5 }, {}, 'A'],
  ['a stage runs for a whole period', 8, { b: 5 }, {}, 'A'],
])('%s', (_, greenS, here, downstream, wanted) => {
  const intersections = { x: inStageA(greenS, here), y: inStageA(0, downstream) };
  const decide = createMaxPressure(layout);
  expect(decide({ type: 'step', step: 1, timeS: 60, intersections })['x']).toBe(wanted);
});

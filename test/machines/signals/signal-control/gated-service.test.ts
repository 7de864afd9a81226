/** A protected green serves the queue that stood when it began, on an invented junction. */
import { expect, test } from 'vitest';
import type { TrafficView } from '../../../../machines/signals/signal-control/planner/planner-input.ts';
import type { TrafficEstimate } from '../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Stage } from '../../../../protocol/district/district.ts';
import { crossing, fromStages, vehicles } from './dual-ring.ts';
import { decideAfter } from './green-decision.ts';
import { traffic } from './traffic-estimates.ts';

const movements = [{ link: 0, from: 'L', to: 'out', direction: 'l' }];
const intersection = fromStages(
  [vehicles('left', { movements }), vehicles('main'), crossing('walk')],
  {
    stages: ['left', 'main+walk'],
  },
);

const overlapping = {
  ...intersection,
  opposing: [],
  stages: [...intersection.stages, { id: 'permitted', green: [], permissive: ['left'] }],
};

interface Situation {
  /** `L` is a turn lane. */
  readonly lane?: 'L' | 'T';
  readonly greenS?: number;
  readonly waitedS?: number;
  readonly isDischarging?: boolean;
  readonly estimate?: Partial<TrafficEstimate>;
  readonly view?: Partial<TrafficView>;
}

/** Five turns have an arrow, while four lanes of twelve vehicles each wait. */
const endsArrow = (situation: Situation): boolean => {
  const { lane = 'L', greenS = 8, waitedS = 45, isDischarging = true } = situation;
  const queue = (group: string, length: number, waitedS: number) =>
    Array.from({ length }, () => ({ groups: [group], etaS: 0, waitedS }));
  const lanes = [
    { lane, isDischarging, vehicles: queue('left', 5, waitedS) },
    ...[...'0123'].map((k) => ({ lane: `M${k}`, vehicles: queue('main', 12, 60) })),
  ];
  const stage = intersection.stages[0] as Stage;
  const expected = traffic([], [], { lanes, ...situation.estimate });
  const view = { intersection, stage, expected, walks: [], ...situation.view };
  return decideAfter(greenS, view).change !== null;
};

test.each([
  ['for longer queues', {}],
  ['on a lane with through traffic', { lane: 'T' }],
  ['for a pedestrian who waits', { view: { walks: ['walk'] } }],
  ['for the long wait of a vehicle', { estimate: { overdue: ['main'] } }],
] satisfies [string, Situation][])('an arrow does not cut its queue off %s', (_, situation) => {
  expect(endsArrow(situation)).toBe(false);
});

test.each([
  ['its first vehicle came during the green', { waitedS: 5 }],
  ['its queue does not move', { isDischarging: false }],
  ['it has reached its maximum', { greenS: 40 }],
  ['a pedestrian has waited too long', { estimate: { overdue: ['walk'] } }],
  ['a pedestrian waits, and it is no turn lane', { lane: 'T', view: { walks: ['walk'] } }],
  ['it is that of an overlap without oncoming traffic', { view: { intersection: overlapping } }],
  ['a bus calls', { view: { transit: [{ group: 'main', etaS: 3 }] } }],
  ['the main street has priority', { view: { mainStreet: ['main'] } }],
  ['an external controller asks for it', { estimate: { requestedStage: 'main+walk' } }],
] satisfies [string, Situation][])('the arrow ends if %s', (_, situation) => {
  expect(endsArrow(situation)).toBe(true);
});

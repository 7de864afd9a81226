/** What the `arrivals` machine presumes on a left-turn lane whose loop counts nothing. */
import { expect, test } from 'vitest';
import { arrivalsMachine } from '../../../../machines/signals/vehicle-detection/arrivals.ts';
import type { LoopReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import { MachineRunner } from '../../machine-runner.ts';
import { fromStages, vehicles } from '../signal-control/dual-ring.ts';

const PERMISSIVE = 'oncoming+(left)';
const DIRECTIONS = { left: 'l', oncoming: 's' };
const STEP_S = 5;

/** Returns the estimate for the turn after a permissive green with steady oncoming traffic. */
const estimateTurn = (stages: string[], durationS: number) => {
  const intersection = fromStages(
    Object.entries(DIRECTIONS).map(([id, direction], link) =>
      vehicles(id, { movements: [{ link, from: id, to: 'out_0', direction }] }),
    ),
    { stages },
    { yields: [['left', 'oncoming']], opposing: [['left', 'oncoming']] },
  );
  const readLoop = (id: string, passed: number, gapS: number): LoopReading => ({
    kind: 'loop',
    loop: id,
    place: 'stopLine',
    lanes: [id],
    groups: [id],
    distanceM: 2,
    occupancy: passed / 10,
    passed,
    gapS,
  });
  const runner = new MachineRunner(arrivalsMachine, { id: 'n1', intersection, links: [] });
  runner.send({ type: 'lamps.shown', lamps: { left: 'greenPermissive', oncoming: 'green' } });
  for (let atS = 0; atS < durationS; atS += STEP_S) {
    runner.pass(STEP_S * 1000);
    const readings = [readLoop('left', 0, atS), readLoop('oncoming', 1, 1)];
    runner.send({ type: 'sensors.read', sensing: 'loops', stepS: STEP_S, readings });
  }
  const expected = runner.emitted
    .map(({ event }) => event)
    .findLast((event) => event.type === 'arrivals.expected');
  return {
    hasQueue: expected?.lanes.some(({ lane }) => lane === 'left'),
    barred: expected?.barred,
  };
};

test('a turn behind a silent loop has a queue that only its arrow serves', () => {
  expect(estimateTurn([PERMISSIVE, 'left'], 960)).toEqual({ hasQueue: true, barred: ['left'] });
});

test.each([
  ['in the first 15 minutes', [PERMISSIVE, 'left'], 840],
  ['if it has no arrow', [PERMISSIVE], 960],
])('its permissive green serves it %s', (_, stages, durationS) => {
  expect(estimateTurn(stages, durationS)).toEqual({ hasQueue: false, barred: [] });
});

/** A fast approach counts as busy unless working sensors measure each of its lanes. */
import { expect, test } from 'vitest';
import { initialTransition } from 'xstate';
import { UNMEASURED_APPROACH_VPH } from '../../../../../machines/signals/intersection-model/tuning.ts';
import { arrivalsMachine } from '../../../../../machines/signals/vehicle-detection/arrivals.ts';
import { completeEstimate } from '../../../../../machines/signals/vehicle-detection/estimate-completion.ts';
import { observeTraffic } from '../../../../../machines/signals/vehicle-detection/observation.ts';
import type { LoopReading } from '../../../../../protocol/cabinet/sensor-readings.ts';
import { fromStages, vehicles } from '../../signal-control/dual-ring.ts';

const LANES = { north: ['n0', 'n1'], south: ['s0'] };
const ALL = ['n0', 'n1', 's0'];
const intersection = {
  ...fromStages(
    [
      ...Object.entries(LANES).map(([id, lanes]) =>
        vehicles(id, {
          speedMps: 20,
          movements: lanes.map((from, link) => ({ link, from, to: 'out', direction: 's' })),
        }),
      ),
      vehicles('side'),
    ],
    { stages: ['north+south', 'side'] },
  ),
  lanes: ALL.map((id) => ({ id, speedMps: 20 })),
};

interface Street {
  readonly stopLine?: readonly string[];
  readonly advance?: readonly string[];
  /** The defect of one loop, and the second at which it begins. */
  readonly defect?: readonly [loop: string, kind: 'off' | 'on' | 'failed', fromS: number];
}

/** Returns the estimate after some seconds in which each lane has a vehicle every 10 s. */
const estimateAfter = (seconds: number, { stopLine = ALL, advance = [], defect }: Street) => {
  const input = { id: 'n1', intersection, links: [] };
  let { context } = initialTransition(arrivalsMachine, input)[0];
  for (let s = 0; ; s += 1) {
    const loops = [
      ...stopLine.map((lane) => ({ lane, loop: lane, place: 'stopLine', distanceM: 0 }) as const),
      ...advance.map(
        (lane) => ({ lane, loop: `${lane} far`, place: 'advance', distanceM: 120 }) as const,
      ),
    ];
    const readings: LoopReading[] = [];
    const failed = [];
    for (const { lane, ...loop } of loops) {
      const kind = defect?.[0] === loop.loop && s >= defect[2] ? defect[1] : undefined;
      const place = { lanes: [lane], groups: [lane === 's0' ? 'south' : 'north'] };
      const passed = Number(!kind && s % 10 === 5);
      const occupancy = kind === 'on' ? 1 : 0.3 * passed;
      if (kind === 'failed')
        failed.push({ sensor: loop.loop, fault: 'noActivity' as const, ...place });
      else readings.push({ kind: 'loop', ...loop, ...place, passed, occupancy, gapS: 0 });
    }
    const main = s % 100 < 50 ? 'green' : 'red';
    context = { ...context, lamps: { north: main, south: main, side: 'red' } };
    const frame = { sensing: 'loops', stepS: 1, readings, failed } as const;
    const observation = observeTraffic(intersection, context, {
      type: 'sensors.read',
      at: s * 1000,
      ...frame,
    });
    const { estimate, state } = completeEstimate(context, observation);
    if (s === seconds) return estimate;
    context = {
      ...context,
      ...observation.state,
      ...state,
      sensors: observation.diagnosis.sensors,
    };
  }
};

test.each<[string, number, Street, string[]]>([
  ['working loops on every lane', 900, {}, []],
  ['no detectors on the main street', 900, { stopLine: [] }, ['north', 'south']],
  ['none in one direction', 900, { stopLine: LANES.north }, ['south']],
  ['a lane without a detector beside a measured one', 900, { stopLine: ['n0', 's0'] }, ['north']],
  ['the first minutes after start-up', 200, {}, ['north', 'south']],
  ['a loop that has never detected a vehicle', 900, { defect: ['n1', 'off', 0] }, ['north']],
  [
    'a loop whose source has just reported a failure',
    601,
    { defect: ['s0', 'failed', 600] },
    ['south'],
  ],
  ['a loop that has been silent for one minute', 660, { defect: ['s0', 'off', 600] }, []],
  [
    'a busy loop that has been silent for two minutes',
    730,
    { defect: ['s0', 'off', 600] },
    ['south'],
  ],
  ['a loop that has been stuck on for two minutes', 720, { defect: ['s0', 'on', 600] }, ['south']],
  ['advance loops that have detected their first vehicles', 20, { advance: ALL }, []],
  [
    'an advance loop that is stuck on from the start',
    20,
    { advance: ALL, defect: ['s0 far', 'on', 0] },
    ['south'],
  ],
  [
    'an advance loop that falls silent',
    730,
    { advance: ALL, defect: ['n1 far', 'off', 600] },
    ['north'],
  ],
  [
    'an advance loop that has long failed',
    1500,
    { advance: ALL, defect: ['n1 far', 'off', 600] },
    ['north'],
  ],
])('with %s, the unmeasured groups after %i s count as busy', (_, seconds, street, expected) => {
  const { dilemma } = estimateAfter(seconds, street);
  const busy = dilemma?.groups.filter(({ perS }) => perS >= UNMEASURED_APPROACH_VPH / 3600) ?? [];
  expect(dilemma?.unmeasured ?? []).toEqual(expected);
  expect(busy.map(({ group }) => group)).toEqual(expected);
});

test('an advance loop does not cover the dilemma zone of the next lane', () => {
  const { dilemma } = estimateAfter(900, { advance: ['n0', 's0'] });
  expect(dilemma?.groups.map(({ group }) => group)).toEqual(['north']);
});

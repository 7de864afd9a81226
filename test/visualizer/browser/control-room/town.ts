/** Three coordinated signals in a row, with the shortest times that real lamps accept. */
import type { DistrictFile, Intersection } from '../../../../protocol/district/district.ts';
import { relaxedTiming } from '../../../e2e/crossroads.ts';

export const CABINETS = [1, 2, 3];
/** The network is isolated, so any port is free. */
const PORT = 5007;

const group = (id: string, number: number) =>
  ({
    id,
    number,
    kind: 'vehicle',
    minGreenS: 2,
    maxGreenS: 12,
    amberS: 3,
    redClearanceS: 1,
    flash: 'red',
  }) as const;

const signal = (k: number): Intersection => ({
  id: `x${k}`,
  node: `n${k}`,
  position: [300 * k, 0],
  control: 'coordinated',
  groups: [group('EW', 2), group('NS', 4)],
  conflicts: [['NS', 'EW']],
  yields: [],
  stages: [
    { id: 'ew', green: ['EW'] },
    { id: 'ns', green: ['NS'] },
  ],
});

const link = (from: number, to: number) => ({
  from: `x${from}`,
  to: `x${to}`,
  lengthM: 300,
  speedMps: 14,
  fromGroups: ['EW'],
  toGroups: ['EW'],
});

const plan = (id: string, mainS: number) => ({
  id,
  cycleS: mainS + 6,
  intersections: CABINETS.map((k) => ({
    id: `x${k}`,
    offsetS: 0,
    splits: [
      { stage: 'ew', splitS: mainS },
      { stage: 'ns', splitS: 6 },
    ],
  })),
});

export const town: DistrictFile = {
  name: 'town',
  discovery: { port: PORT },
  timeZone: 'UTC',
  expect: CABINETS.length,
  timing: relaxedTiming,
  intersections: CABINETS.map(signal),
  links: CABINETS.slice(1).flatMap((k) => [link(k - 1, k), link(k, k - 1)]),
  plans: [plan('AM', 10), plan('night', 8)],
  timetable: {
    week: [1, 1, 1, 1, 1, 1, 1],
    tables: [{ number: 1, switches: [{ minute: 0, plan: 'AM' }] }],
  },
};

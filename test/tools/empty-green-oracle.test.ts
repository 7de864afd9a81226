/** Tests what the oracle for empty greens counts, and what it excuses. */
import { expect, test } from 'vitest';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { EmptyGreenOracle, type Observation } from '../../tools/bench/empty-greens/oracle.ts';
import { junction } from '../machines/signals/signal-control/traffic-estimates.ts';

const IDS = ['main', 'side', 'walk', 'bypass'];
const intersection: Intersection = {
  ...junction,
  groups: IDS.map((id, link) => ({
    ...(junction.groups[0] as Group),
    id,
    kind: id === 'walk' ? 'pedestrian' : 'vehicle',
    minGreenS: 6,
    movements: [{ link, from: id, to: `${id} exit` }],
  })),
  conflicts: [
    ['main', 'side'],
    ['walk', 'side'],
  ],
  stages: [
    { id: 'a', green: ['main', 'walk', 'bypass'] },
    { id: 'b', green: ['side', 'bypass'] },
  ],
};
const car = (group: string, distanceM: number, speedMps = 0) => ({
  vehicle: `${group} ${distanceM}`,
  intersection: intersection.id,
  group,
  link: IDS.indexOf(group),
  distanceM,
  speedMps,
});
const QUEUE = [car('side', 1), car('side', 8)];
const LAMPS = { main: 'green', side: 'red', walk: 'red', bypass: 'green' } as const;
const beside = (...others: ReturnType<typeof car>[]) => ({ vehicles: [...QUEUE, ...others] });

type Change = (timeS: number) => Partial<Observation>;

/** Two cars wait for 20 s at red. */
const observe = async (change: Change) => {
  const oracle = new EmptyGreenOracle(intersection);
  for (let timeS = 1; timeS <= 20; timeS += 1) {
    await oracle.observe({
      timeS,
      stepS: 1,
      lamps: LAMPS,
      isHeldByPlanner: true,
      vehicles: QUEUE,
      pedestrians: [],
      hasRoom: async () => true,
      ...change(timeS),
    });
  }
  return oracle.periods;
};

test('a period costs its duration for each vehicle of the queue', async () => {
  expect(await observe(() => ({}))).toMatchObject([
    { group: 'side', fromS: 0, durationS: 20, lostS: 40 },
  ]);
});

test.each<[string, number[], Change]>([
  ['a vehicle 6 s before the green', [20], () => beside(car('main', 60, 10))],
  ['a vehicle 5 s before the green', [], () => beside(car('main', 50, 10))],
  ['traffic on a compatible green', [20], () => beside(car('bypass', 10, 10))],
  ['a vehicle that stands at green', [20], () => beside(car('main', 1))],
  ['one vehicle that crosses', [8, 11], (timeS) => (timeS < 9 ? beside(car('main', 1)) : {})],
  ['a full exit', [], () => ({ hasRoom: async (lane) => lane !== 'side exit' })],
  ['a stop far upstream', [], () => ({ vehicles: [car('side', 80)] })],
  ['a waiting pedestrian', [20], () => ({ vehicles: [], pedestrians: ['walk'] })],
  ['a walk that rests', [14], () => ({ lamps: { ...LAMPS, walk: 'green' } })],
  ['a pedestrian clearance', [], () => ({ lamps: { ...LAMPS, walk: 'amber' } })],
  ['a higher rule now and then', [10], (timeS) => ({ isHeldByPlanner: timeS % 2 === 0 })],
])('with %s, the periods last %j s', async (_, durationsS, change) => {
  expect((await observe(change)).map(({ durationS }) => durationS)).toEqual(durationsS);
});

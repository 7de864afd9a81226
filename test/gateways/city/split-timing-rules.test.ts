/** Tests that the signal timing rules of a city file reach the nodes of its districts unchanged. */
import { expect, test } from 'vitest';
import { splitCity } from '../../../gateways/city/split/split-city.ts';
import { encode } from '../../../protocol/cluster/codec.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { decode } from '../../../protocol/district/events/codec.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { junction } from '../../protocol/district/junction.ts';

const opposing: [string, string][] = [['left', 'main']];
const intersection = junction(
  { intergreensS: { main: { side: 6 } }, opposing, yellowTraps: opposing, maxWaitS: 90 },
  {
    main: { flashingGreenS: 4, minRedS: 2, passageS: 1, speedMps: 14, preemptRanks: { local: 1 } },
    left: { head: 'flashingYellowArrow', skipWhenEmpty: true },
    walk: { head: 'steadyRed', leadingIntervalS: 3, restInWalk: true, crossingLengthM: 9 },
  },
);
const splits = ['A', 'B'].map((stage) => ({ stage, splitS: 20 }));
const plan: Plan = {
  id: 'p',
  cycleS: 80,
  intersections: [
    { id: 'x', cycleS: 40, coordinated: ['main'], fixedForceOffs: ['side'], offsetS: 0, splits },
  ],
};

test('the timing rules survive splitting, the removal of numbers and the wire format', () => {
  const other = junction({ id: 'y', node: 'n2', position: [500, 0] });
  const city = {
    name: 'city',
    intersections: [{ ...intersection, name: 'X' }, other],
    plans: [plan],
  };
  const file = splitCity(city, 1).districts.find((one) => one.intersections[0]?.id === 'x');
  const checked = checkDistrict(file);
  const district = 'district' in checked ? checked.district : undefined;
  expect(district?.intersections).toEqual([intersection]);
  expect(district?.plans).toEqual([plan]);
  const message: Message = {
    type: 'replica.prepare',
    term: 1,
    prevIndex: 0,
    prevTerm: 0,
    commit: 0,
    entries: [
      {
        term: 1,
        command: { kind: 'district.admit', node: 'n1', store: 's', links: [], intersection },
      },
      { term: 1, command: { kind: 'plan.adopt', plan } },
    ],
  };
  const sender = { id: 'n1', group: 'g', incarnation: 1, counter: 1, timestamp: 1 };
  expect(decode(encode(message, sender))).toMatchObject({ message });
});

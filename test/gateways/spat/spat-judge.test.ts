/** Breaks each part of the promise on purpose. */
import { expect, it } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import { SpatJudge } from '../../../tools/bench/spat/spat-judge.ts';

type Message = [eventState: number, minEndTime: number, maxEndTime: number];

it.each<[string[], Lamp, Message[]]>([
  [
    [],
    'green',
    [
      [6, 30, 90],
      [6, 52, 52],
    ],
  ],
  [['state'], 'red', [[6, 50, 50]]],
  [['early'], 'green', [[6, 53, 90]]],
  [['late'], 'green', [[6, 30, 47]]],
  [
    ['earlierMin'],
    'green',
    [
      [6, 40, 90],
      [6, 39, 90],
    ],
  ],
  [
    ['laterMax'],
    'green',
    [
      [6, 40, 90],
      [6, 40, 36_001],
    ],
  ],
  [['unknown'], 'amber', [[8, 49, 50]]],
])('finds %j if a %s that ends after 5 s is sent as %j', (kinds, lamp, messages) => {
  const judge = new SpatJudge();
  judge.show(0, { g: lamp });
  for (const [eventState, minEndTime, maxEndTime] of messages) {
    judge.receive(1000, { group: 'g', eventState, minEndTime, maxEndTime }, { mustKnow: false });
  }
  judge.show(5000, { g: 'dark' });
  expect(judge.violations.map(({ kind }) => kind)).toEqual(kinds);
});

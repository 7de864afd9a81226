/** Tests which clock the leader's time base follows when the hosts' clocks have no majority. */
import { expect, test } from 'vitest';
import {
  type TimeBase,
  voteOnTimeBase,
} from '../../../../machines/district/time-base/time-base-vote.ts';

const clock = (seconds: number | null) =>
  seconds === null ? null : { aheadMs: seconds * 1000, zoneMs: 0 };
const none: TimeBase = { local: null, isConfirmed: false, takenFrom: null };
const inherited = { ...none, local: clock(100) };

/** Each row lists successive readings in seconds: the leader's clock, and then those of its peers. */
test.each<[string, TimeBase, (number | null)[][], number]>([
  ['follows its own clock while it is alone', none, [[100], [900]], 900],
  [
    'follows its own clock beside one that is unset',
    none,
    [
      [100, null],
      [900, null],
    ],
    900,
  ],
  [
    'ignores a peer that disagrees with its own clock',
    none,
    [
      [100, 500],
      [100, 700],
    ],
    100,
  ],
  [
    'follows a peer while its own clock is unset',
    none,
    [
      [null, 100],
      [null, 900],
    ],
    900,
  ],
  [
    'stays with that peer when its own clock is set',
    none,
    [
      [null, 100],
      [500, 100],
    ],
    100,
  ],
  [
    'follows the clock that shows an inherited time',
    inherited,
    [
      [500, 100],
      [500, 900],
    ],
    900,
  ],
  ['keeps an inherited time that no clock shows', inherited, [[500], [900]], 100],
  ['keeps a time that a majority has confirmed', none, [[100, 100], [900]], 100],
])('a leader of two members %s', (_, before, series, expectedS) => {
  const after = series.reduce(
    (base, [ownS = null, ...peersS]) =>
      voteOnTimeBase(base, {
        host: clock(ownS),
        peers: Object.fromEntries(peersS.map((one, k) => [`n${k + 2}`, clock(one)])),
        memberCount: 2,
      }),
    before,
  );
  expect(after.local).toEqual(clock(expectedS));
});

/** The search makes no trade whose cost the analysis cannot judge. */

import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { computeReservesS } from '../../../machines/signals/timing-search/search/split-reserves.ts';
import { assert } from '../../../protocol/assert.ts';
import { externalData } from '../../external-data.ts';
import { retimeWith, street } from './street-fixture.ts';

const measureReserveS = (text: string, { signal = '1', phase = 3, cycleS = 120 } = {}) => {
  const [study] = retimeWith(text, { signals: [signal], analyseOnly: true }).retiming.signals;
  assert(study !== undefined, 'the signal is analysed');
  const { signal: own } = study;
  const reservesS = computeReservesS(own, { cycleS, overflowing: new Set(), isForced: false });
  return reservesS[own.timing.phases.findIndex(({ number }) => number === phase)];
};

test('the arrow of a permitted left turn serves all of it, without the gaps', () => {
  // 109 veh/h need 7.4 s of 120 s at 1,770 veh/h, and the change takes 4 s.
  expect(measureReserveS(street(1, 'Volume,1,100,140,50,70,140,60,80,900,40,60,600,60'))).toBe(12);
});

test('the overlap arrow of a right turn serves all of it, without the gaps on red', () => {
  const text = street(
    1,
    'Lanes,1,1,1,0,1,1,1,1,2,0,1,2,0',
    'Shared,1,0,2,,0,0,,0,2,,0,2,',
    'Phase1,1,3,8,,7,4,5,5,2,,1,6,',
    'PermPhase1,1,8,,,4,,4,2,,,6,,',
    'Volume,1,60,140,50,70,140,170,20,900,40,60,600,60',
  );
  // 185 veh/h need 14 s of 120 s at 1,583 veh/h, and the change takes 4 s.
  expect(measureReserveS(text, { phase: 5 })).toBe(19);
});

// 65 veh/h are 2.2 vehicles in 120 s. Each takes 2.03 s, and the change takes 4 s.
test.each([
  [60, 120, 13],
  [60, 60, 11],
  [200, 120, 15],
  [200, 240, 26],
])(
  'a protected turn of %i veh/h keeps, in a cycle of %i s, time for two more vehicles, up to its present share',
  (volumeVph, cycleS, reserveS) => {
    const volumes = `Volume,1,${volumeVph},140,50,70,140,60,80,900,40,60,600,60`;
    expect(measureReserveS(street(1, 'PermPhase1,1,', volumes), { cycleS })).toBe(reserveS);
  },
);

test('no green of an approach is shortened if its queue overflows, today or with the new timing', () => {
  const retimeWithBay = (storageFt: number) => {
    const text = street(
      1,
      `Storage,1,${storageFt}`,
      'Volume,1,60,100,50,60,100,60,80,1300,40,60,600,60',
    );
    const [signal] = retimeWith(text, { cycles: { minS: 120, maxS: 120 } }).signals;
    const bay = signal?.laneGroups.find(({ column }) => column === 'NBL');
    assert(signal !== undefined && bay !== undefined, 'the signal has a northbound bay');
    const own = signal.phases.filter(({ number }) => [3, 8].includes(number));
    return { bay, isShortened: own.some(({ splitS }) => splitS.after < splitS.before) };
  };
  const { bay, isShortened } = retimeWithBay(1000);
  expect(isShortened).toBe(true);
  expect(bay.after.queue95M).toBeGreaterThan(bay.before.queue95M);
  const betweenFt = (bay.before.queue95M + bay.after.queue95M) / 2 / 0.3048;
  expect(retimeWithBay(30)).toMatchObject({
    bay: { before: { overflowsBay: true } },
    isShortened: false,
  });
  expect(retimeWithBay(betweenFt)).toMatchObject({
    bay: { before: { overflowsBay: false } },
    isShortened: false,
  });
});

const TEMPE = externalData('field/tempe/UTDF.csv');

test.runIf(existsSync(TEMPE))(
  'offsets that move the delay of a platoon to the next signal are not proposed',
  () => {
    // On Rural Road North, such offsets have a predicted gain of 9 %, and add 3 % in SUMO.
    const { signals } = retimeWith(readFileSync(TEMPE, 'utf8'), { signals: ['93', '82', '76'] });
    expect(signals.map(({ kept }) => kept?.code)).toEqual(Array(3).fill('no-clear-gain'));
  },
);

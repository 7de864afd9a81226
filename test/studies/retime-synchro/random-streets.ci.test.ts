/** Without `--cycle`, the search is about as good as with any single cycle that keeps the rules. */
import { expect, test } from 'vitest';
import { computeReservesS } from '../../../machines/signals/timing-search/search/split-reserves.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { describeOutcome } from '../../../studies/retime-synchro/output/finding.ts';
import { generateRandomStreet, SEARCH_SEEDS } from '../../../tools/synchro/random-street.ts';
import { sized } from '../../size.ts';
import { listLosses } from './progression-losses.ts';
import { retime, retimeWith } from './street-fixture.ts';

const CYCLES_S = Array.from({ length: 15 }, (_, k) => 60 + 5 * k);

/** The reserves yield to a cycle that the user demands, but bind the default search. */
const keepsReserves = ({ retiming }: ReturnType<typeof retime>): boolean =>
  retiming.signals.every((signal) => {
    const { cycleS, phases } = signal.timing.after;
    const reservesS = computeReservesS(signal.signal, {
      cycleS,
      isForced: false,
      overflowing: new Set(),
    });
    return phases.every(({ splitS }, k) => splitS >= (reservesS[k] ?? 0));
  });

test.each(SEARCH_SEEDS.slice(0, sized(1, Infinity)))(
  'on street %i, the default is within 3 per cent of five sampled cycles',
  (seed) => {
    const text = generateRandomStreet(seed);
    const result = retimeWith(text, {});
    const { before = 0, after = 0 } = result.delayS ?? {};
    const allowedS = createRandom(seed, 'cycles')
      .shuffle(CYCLES_S)
      .slice(0, 5)
      .map((minS) => retime(text, { minS }))
      .filter((one) => listLosses(one).length === 0 && one.lostCoordination.length === 0)
      .filter(keepsReserves)
      .filter((one) => !describeOutcome(one).match(/(dilemma zone|turns) rise/))
      .flatMap(({ delayS }) => delayS?.after ?? []);
    const bestS = Math.min(before, ...allowedS);
    console.log(
      `street ${seed}: ${(100 * (after / bestS - 1)).toFixed(1)} % against the best of ${allowedS.length} allowed cycles`,
    );
    expect(listLosses(result)).toEqual([]);
    expect(after).toBeLessThanOrEqual(bestS > 0.95 * before ? before : 1.03 * bestS);
  },
);

/** The queue of a movement is the number of its overdue vehicles. */
import { expect, test } from 'vitest';
import { sampleQueues } from '../../../../studies/drive/results/movement-delay.ts';

test('each sample counts the vehicles that are due and have not passed', () => {
  // Many waits begin or end exactly at a sample, and some end before they begin.
  const waits = Array.from({ length: 500 }, (_, k) => {
    const fromS = ((k * 37) % 701) / 2;
    return { fromS, toS: fromS + ((k * 13) % 47) - 8 };
  });
  const countAt = (atS: number) =>
    waits.filter(({ fromS, toS }) => fromS <= atS && atS < toS).length;
  expect(sampleQueues(waits, { measuredFromS: 20, endS: 323 })).toEqual(
    Array.from({ length: 60 }, (_, k) => countAt(20 + 5 * k)),
  );
});

test('a longer run does not read the waits more often', () => {
  const countReads = (endS: number) => {
    let reads = 0;
    const wait = {
      toS: 30,
      get fromS() {
        reads += 1;
        return 10;
      },
    };
    sampleQueues([wait], { measuredFromS: 0, endS });
    return reads;
  };
  expect(countReads(86_400)).toBe(countReads(60));
});

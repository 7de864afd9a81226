/**
 * Merges what several processes of a cabinet have written into one log, in order of time. Each has
 * written its own events nearly in that order: why a green ended is known some seconds later.
 */
import type { CabinetEvent } from './cabinet-event.ts';
import type { CabinetRecord } from './records.ts';

/** How much later than others an event may be written. In milliseconds. */
export const LATE_MS_MAX = 20_000;
/** How much is merged at once. In milliseconds. */
const SLICE_MS = 5 * 60_000;

type Records = AsyncIterator<CabinetRecord>;

interface Head {
  readonly records: Records;
  readonly next: CabinetRecord;
  readonly fromMs: number;
}

const headOf = async (records: Records): Promise<Head[]> => {
  const { done, value: next } = await records.next();
  return done ? [] : [{ records, next, fromMs: Math.min(...next.events.map(({ at }) => at)) }];
};

/** Yields events in order of time, some minutes at once. */
export async function* mergeRecords(
  writers: readonly AsyncIterable<CabinetRecord>[],
): AsyncGenerator<CabinetEvent[]> {
  const iterators = writers.map((records) => records[Symbol.asyncIterator]());
  try {
    yield* merged(iterators);
  } finally {
    for (const records of iterators) await records.return?.();
  }
}

async function* merged(iterators: readonly Records[]): AsyncGenerator<CabinetEvent[]> {
  let heads = (await Promise.all(iterators.map(headOf))).flat();
  let waiting: CabinetEvent[] = [];
  while (heads.length > 0) {
    const end = Math.min(...heads.map(({ fromMs }) => fromMs)) + SLICE_MS;
    const later: Head[] = [];
    for (const head of heads) {
      let present: Head | undefined = head;
      while (present && present.fromMs < end) {
        waiting.push(...present.next.events);
        [present] = await headOf(present.records);
      }
      if (present) later.push(present);
    }
    heads = later;
    waiting.sort(inOrder);
    const unsettled = waiting.findIndex(({ at }) => at >= end - LATE_MS_MAX);
    const count = heads.length === 0 || unsettled < 0 ? waiting.length : unsettled;
    yield waiting.slice(0, count);
    waiting = waiting.slice(count);
  }
}

const inOrder = (one: CabinetEvent, other: CabinetEvent): number =>
  one.at - other.at || one.code - other.code || one.parameter - other.parameter;

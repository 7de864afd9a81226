/**
 * Merges the records of a cabinet's processes into one chronological log. Each process writes its
 * events only approximately in order, because a phase termination reason can be known a few
 * seconds late.
 */
import type { CabinetEvent } from './cabinet-event.ts';
import type { CabinetRecord } from './records.ts';

/** Maximum time, in milliseconds, by which an event may be written out of chronological order. */
export const LATE_MS_MAX = 20_000;
/** The length of the time window that is merged in each batch, in milliseconds. */
const SLICE_MS = 5 * 60_000;

type Records = AsyncIterator<CabinetRecord>;

interface Head {
  readonly records: Records;
  readonly next: CabinetRecord;
  readonly fromMs: number;
}

const readHead = async (records: Records): Promise<Head[]> => {
  const { done, value: next } = await records.next();
  return done ? [] : [{ records, next, fromMs: Math.min(...next.events.map(({ at }) => at)) }];
};

/** Yields the events in chronological order, in batches of a few minutes. */
export async function* mergeRecords(
  writers: readonly AsyncIterable<CabinetRecord>[],
): AsyncGenerator<CabinetEvent[]> {
  const iterators = writers.map((records) => records[Symbol.asyncIterator]());
  try {
    yield* mergeIterators(iterators);
  } finally {
    for (const records of iterators) await records.return?.();
  }
}

async function* mergeIterators(iterators: readonly Records[]): AsyncGenerator<CabinetEvent[]> {
  let heads = (await Promise.all(iterators.map(readHead))).flat();
  let pending: CabinetEvent[] = [];
  while (heads.length > 0) {
    const end = Math.min(...heads.map(({ fromMs }) => fromMs)) + SLICE_MS;
    const later: Head[] = [];
    for (const head of heads) {
      let current: Head | undefined = head;
      while (current && current.fromMs < end) {
        pending.push(...current.next.events);
        [current] = await readHead(current.records);
      }
      if (current) later.push(current);
    }
    heads = later;
    pending.sort(compareCabinetEvents);
    const unsettled = pending.findIndex(({ at }) => at >= end - LATE_MS_MAX);
    const count = heads.length === 0 || unsettled < 0 ? pending.length : unsettled;
    yield pending.slice(0, count);
    pending = pending.slice(count);
  }
}

export const compareCabinetEvents = (one: CabinetEvent, other: CabinetEvent): number =>
  one.at - other.at || one.code - other.code || one.parameter - other.parameter;

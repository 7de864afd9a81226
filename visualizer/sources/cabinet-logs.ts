/**
 * Fetches the event logs of a live district's intersections through the page's server. The past and
 * the present use the same requests: a view that follows the present asks only for what is new.
 */
import { type Signal, signal } from '@preact/signals';
import type { CabinetEvent } from '../../formats/event-log/recording/cabinet-event.ts';
import { decodeExcerpt, type ExcerptHeader } from '../../formats/event-log/recording/excerpt.ts';
import {
  compareCabinetEvents,
  LATE_MS_MAX,
} from '../../formats/event-log/recording/merge-records.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { ExcerptRequest } from '../../protocol/district/events/event-log-messages.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { TimeRange } from '../../simulation/traffic/lamp-strip.ts';
import { type ConvertedLog, convertLog } from '../model/event-log/logged-journal.ts';
import type { ServiceClient } from './source.ts';

/** The events of this time before a period show its first lamps and calls. */
const LOOK_BACK_MS = 5 * 60_000;
/** A cabinet writes its events every 2 s, so its log says nothing yet about the last moments. */
const WRITE_DELAY_MS = 2_200;
/** A log that follows the present is fetched afresh once it has grown by this much. */
const GROWTH_MS_MAX = 15 * 60_000;
/** A larger difference between the clocks of a cabinet and the browser is reported. */
const CLOCK_ERROR_MS_MAX = 3_000;

export type LogQuerier = Pick<ServiceClient, 'query'>;

export interface FetchedLog {
  readonly header: ExcerptHeader;
  readonly events: readonly CabinetEvent[];
  /** How far the cabinet's clock is ahead of the browser's at least, or 0 if they agree. */
  readonly clockErrorMs: number;
}

/** Merges chronological lists of events, without duplicates. */
const unite = (lists: readonly (readonly CabinetEvent[])[]): CabinetEvent[] =>
  lists
    .flat()
    .sort(compareCabinetEvents)
    .filter((event, k, all) => k === 0 || compareCabinetEvents(all[k - 1] ?? event, event) !== 0);

/** Fetches a period from all nodes of an intersection. Rejects if one of them fails. */
export const fetchLog = async (
  service: LogQuerier,
  intersection: Intersection,
  request: ExcerptRequest & { readonly signal?: AbortSignal | undefined },
): Promise<FetchedLog> => {
  const [fromMs, toMs] = [Math.floor(request.fromMs), Math.ceil(request.toMs)];
  const isSequel = request.isSequel === true;
  const startMs = Date.now();
  const excerpts = await Promise.all(
    nodesOf(intersection).map(async (node) => {
      const query = { kind: 'eventLog', node, fromMs, toMs, isSequel } as const;
      return decodeExcerpt(await service.query(query, request.signal));
    }),
  );
  const [header = { nowMs: startMs }] = excerpts
    .map((one) => one.header)
    .sort((a, b) => a.nowMs - b.nowMs);
  const errorMs = header.nowMs - Math.min(Math.max(header.nowMs, startMs), Date.now());
  return {
    header,
    events: unite(excerpts.map(({ events }) => events)),
    clockErrorMs: Math.abs(errorMs) > CLOCK_ERROR_MS_MAX ? errorMs : 0,
  };
};

export interface LogStatus {
  /** What has been fetched so far. */
  readonly log?: ConvertedLog;
  /** Why the last request failed. */
  readonly problem?: string;
  readonly clockErrorMs?: number;
}

export class CabinetLogs {
  /** An intersection has no entry until its first request has ended. */
  readonly statuses: Signal<ReadonlyMap<string, LogStatus>> = signal(new Map());
  readonly #service: LogQuerier;

  constructor(service: LogQuerier) {
    this.#service = service;
  }

  /** Makes the log of an intersection cover `range`, as far as the cabinet has it. Never rejects. */
  async load(intersection: Intersection, range: TimeRange, signal?: AbortSignal): Promise<void> {
    const { log } = this.statuses.peek().get(intersection.id) ?? {};
    const has = log?.signal.range;
    const isUsable =
      has !== undefined &&
      range.fromMs >= has.fromMs &&
      range.fromMs <= Math.min(has.toMs, has.fromMs + GROWTH_MS_MAX);
    if (isUsable && range.toMs <= has.toMs) return;
    const status = await this.#fetch(intersection, range, isUsable ? log : undefined, signal).catch(
      ({ message }: Error): LogStatus => ({ ...(log && { log }), problem: message }),
    );
    if (signal?.aborted) return;
    this.statuses.value = new Map(this.statuses.peek()).set(intersection.id, status);
  }

  async #fetch(
    intersection: Intersection,
    { fromMs, toMs }: TimeRange,
    earlier: ConvertedLog | undefined,
    signal: AbortSignal | undefined,
  ): Promise<LogStatus> {
    const has = earlier?.signal.range;
    const { header, events, clockErrorMs } = await fetchLog(this.#service, intersection, {
      // An event can be written late, such as the reason for the end of a green.
      fromMs: has ? has.toMs - LATE_MS_MAX : fromMs - LOOK_BACK_MS,
      toMs,
      isSequel: has !== undefined,
      signal,
    });
    const startMs = has?.fromMs ?? fromMs;
    const endMs = Math.max(startMs, Math.min(toMs, header.nowMs - WRITE_DELAY_MS));
    const log = convertLog({
      intersection,
      groups: new Map(header.groups),
      preemptions: new Map(header.preemptions),
      detectors: header.detectors ?? [],
      ...earlier?.signal,
      events: unite([earlier?.signal.events ?? [], events]).filter(({ at }) => at <= endMs),
      range: { fromMs: startMs, toMs: endMs },
    });
    return { log, clockErrorMs };
  }
}

export const listLogs = (statuses: ReadonlyMap<string, LogStatus>): Map<string, ConvertedLog> =>
  new Map([...statuses].flatMap(([id, { log }]) => (log ? [[id, log] as const] : [])));

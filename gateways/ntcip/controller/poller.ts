/**
 * Polls a controller ten times a second, or as often as its agent allows (`request-window.ts`). Polls
 * may overlap, so a long link or a lost answer leaves no gap. An answer that a later one has
 * overtaken is dropped.
 */
import type { Clock } from '../../../actors/bus/clock.ts';
import { ObjectReader, type ReadResult } from './object-reader.ts';
import { RequestWindow } from './request-window.ts';
import type { Failure, Session } from './session.ts';
import type { Status, StatusLayout } from './status.ts';

export const POLL_INTERVAL_MS = 100;
const OUTSTANDING_POLLS_MAX = 6;
/** An object that has never changed is part of at least every tenth poll. */
const SLOW_POLLS = 10;

const NO_LAMPS: Failure = { error: 'noSuchName', message: 'no NTCIP 1202 phase status' };

export interface PollerOptions {
  readonly session: Pick<Session, 'get'>;
  readonly batchSize: number;
  readonly layout: StatusLayout;
  readonly clock: Clock;
  readonly onStatus: (status: Status) => void;
  /** Called for each completed poll, with its duration. */
  readonly onPoll: (durationMs: number, failure: Failure | undefined) => void;
  /** Called at every poll interval, whether or not the controller answers. */
  readonly onTick: () => void;
}

/** Starts polling, and returns a function that stops it. */
export const startPolling = (options: PollerOptions): (() => void) => {
  const { layout, clock } = options;
  const window = new RequestWindow(options.session, clock);
  const reader = new ObjectReader(window, options.batchSize);
  const latest = new Map<string, { value: number | undefined; sentMs: number }>();
  const allOids = [...layout.oids, ...layout.slowOids];
  /** The slow objects that have not changed yet, in the order of their turns. */
  let idle = layout.slowOids;
  let [outstanding, isStopped] = [0, false];
  let [dueMs, lastSentMs, lastAtMs] = [clock.now(), -Infinity, -Infinity];
  let timer: unknown;

  /** The idle objects take turns, and fill whatever room the last request has. */
  const selectOids = (): readonly string[] => {
    const regular = allOids.filter((oid) => !idle.includes(oid) || !latest.has(oid));
    const requests = Math.ceil((regular.length + idle.length / SLOW_POLLS) / reader.batchSize);
    const turn = idle.slice(0, requests * reader.batchSize - regular.length);
    idle = [...idle.slice(turn.length), ...turn];
    return [...new Set([...regular, ...turn])];
  };

  const receive = ({ values, failure }: ReadResult, sentMs: number) => {
    outstanding -= 1;
    if (isStopped) return;
    const durationMs = clock.now() - sentMs;
    const hasLamps = layout.lampOids.every((oid) => typeof values.get(oid) === 'number');
    options.onPoll(durationMs, failure ?? (hasLamps ? undefined : NO_LAMPS));
    for (const [oid, value] of values) {
      if (sentMs < (latest.get(oid)?.sentMs ?? sentMs)) continue;
      if ((latest.get(oid)?.value ?? value) !== value) idle = idle.filter((one) => one !== oid);
      latest.set(oid, { value: typeof value === 'number' ? value : undefined, sentMs });
    }
    const oldestMs = Math.min(...layout.oids.map((oid) => latest.get(oid)?.sentMs ?? -Infinity));
    if (!hasLamps || sentMs < lastSentMs || latest.size < allOids.length) return;
    lastSentMs = sentMs;
    lastAtMs = Math.max(lastAtMs, failure ? sentMs : sentMs + durationMs / 2);
    options.onStatus(layout.decode((oid) => latest.get(oid)?.value, { atMs: lastAtMs, oldestMs }));
  };

  const tick = () => {
    const sentMs = clock.now();
    dueMs = Math.max(dueMs + POLL_INTERVAL_MS, sentMs + POLL_INTERVAL_MS / 2);
    timer = clock.setTimeout(tick, dueMs - sentMs);
    options.onTick();
    if (outstanding >= OUTSTANDING_POLLS_MAX || window.isBusy) return;
    outstanding += 1;
    void reader.read(selectOids()).then((result) => receive(result, sentMs));
  };

  timer = clock.setTimeout(tick, 0);
  return () => {
    isStopped = true;
    clock.clearTimeout(timer);
  };
};

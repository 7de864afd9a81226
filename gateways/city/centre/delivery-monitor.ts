/**
 * Decides whether the messages of one district reach the control centre, and raises an alarm if
 * they do not. A district whose summaries arrive looks healthy, but its events and logs take other
 * paths, so each path has its own alarm.
 *
 * This module reads no clock. All times are monotonic, except those inside a summary.
 */
import type { Summary } from '../messages.ts';

/**
 * A district is considered unresponsive if it sends no status summary for this long, which is three
 * publishing intervals.
 */
export const UNRESPONSIVE_AFTER_MS = 35_000;

/** A failure must outlast this much of continued summaries, so that a restart raises no alarm. */
const FAILURE_DELAY_MS = 10_000;
/** A gateway whose oldest queued event is older than this cannot store events. */
const BACKLOG_MS_MAX = 10_000;
/** A source is reported after this long without progress. */
const SOURCE_ALARM_DELAY_MS = 40_000;

export type DeliveryAlarmKind =
  /** No summary arrives. */
  | 'districtUnresponsive'
  /** The gateway cannot write to the district's server. */
  | 'eventsNotStored'
  /** The control centre cannot read the district's streams. */
  | 'streamsUnreachable'
  /** The hub's source for the district's logs makes no progress. */
  | 'logsNotCopied';

/** Why a poll failed, or the last sequence number of the district's stream of logs and events. */
export type PollResult = { readonly error: string } | { readonly lastSequence: number };

/** Called with the description when an alarm is raised, and with undefined when it ends. */
export type AlarmListener = (alarm: DeliveryAlarmKind, text: string | undefined) => void;

export class DeliveryMonitor {
  readonly #onAlarm: AlarmListener;
  readonly #active = new Set<DeliveryAlarmKind>();
  /** The arrival of the last summary, or the start of monitoring. */
  #summaryMs: number;
  /** The start of the running poll, and the value of `#summaryMs` at that time. */
  #poll = { startMs: 0, summaryMs: 0 };
  #storageFailureMs: number | undefined;
  #pollFailureMs: number | undefined;
  /** The start and the result of the last successful poll. */
  #lastPoll: { startMs: number; lastSequence: number } | undefined;
  /** The sequence numbers of the last event and log chunk that the hub copied, and when. */
  readonly #copied = new Map<'event' | 'log', number>();
  #copyMs: number | undefined;
  /** Set while the hub lacks the district's last message and copies nothing. */
  #stall: { sinceMs: number; hasNewMessage: boolean } | undefined;

  constructor(nowMs: number, onAlarm: AlarmListener) {
    this.#summaryMs = nowMs;
    this.#onAlarm = onAlarm;
  }

  /** Raises the alarm for a district that sends no summaries. Call this every second. */
  checkSummaryAge(nowMs: number): void {
    if (nowMs - this.#summaryMs <= UNRESPONSIVE_AFTER_MS) return;
    this.#set(
      'districtUnresponsive',
      `no status for ${UNRESPONSIVE_AFTER_MS / 1000} s; check the district’s gateway, ` +
        'and the connection and login of its NATS server to the hub',
    );
  }

  /** Records a summary that arrived directly, and not from a stream. */
  recordSummary({ storageError, atMs, toldMs }: Summary, nowMs: number): void {
    this.#summaryMs = nowMs;
    this.#set('districtUnresponsive', undefined);
    if (storageError === undefined && atMs - toldMs <= BACKLOG_MS_MAX) {
      this.#storageFailureMs = undefined;
      this.#set('eventsNotStored', undefined);
      return;
    }
    this.#storageFailureMs ??= nowMs;
    if (nowMs - this.#storageFailureMs < FAILURE_DELAY_MS) return;
    this.#set(
      'eventsNotStored',
      `the gateway cannot store events (${storageError ?? 'they stay in its queue'}); ` +
        'check the disk and the log of the district’s NATS server',
    );
  }

  /** Records that the hub has copied the message with this sequence number in the district. */
  recordCopy(kind: 'event' | 'log', sequence: number, nowMs: number): void {
    this.#copied.set(kind, sequence);
    this.#copyMs = nowMs;
    this.#stall = undefined;
    this.#set('logsNotCopied', undefined);
  }

  recordPollStart(nowMs: number): void {
    this.#poll = { startMs: nowMs, summaryMs: this.#summaryMs };
  }

  recordPoll(result: PollResult, nowMs: number): void {
    if ('error' in result) {
      this.#pollFailureMs ??= this.#poll.startMs;
      // A link that is down delays the logs too, and raises only `districtUnresponsive`.
      if (this.#stall) this.#stall.sinceMs = nowMs;
      if (this.#poll.summaryMs - this.#pollFailureMs >= FAILURE_DELAY_MS)
        this.#set('streamsUnreachable', `events do not reach the control centre: ${result.error}`);
      return;
    }
    this.#pollFailureMs = undefined;
    this.#set('streamsUnreachable', undefined);
    this.#checkSource(result.lastSequence, nowMs);
  }

  #checkSource(lastSequence: number, nowMs: number): void {
    const before = this.#lastPoll;
    this.#lastPoll = { startMs: this.#poll.startMs, lastSequence };
    if (!before || lastSequence === 0 || [...this.#copied.values()].includes(lastSequence)) return;
    const hasNewMessage = lastSequence !== before.lastSequence;
    // Without any copy, the message of a quiet district may just have expired on the hub.
    const isStalled = this.#copyMs === undefined ? hasNewMessage : this.#copyMs < before.startMs;
    if (!this.#stall) {
      // The first finding proves nothing, because the message may be on its way.
      if (isStalled) this.#stall = { sinceMs: nowMs, hasNewMessage: false };
      return;
    }
    // The source may have skipped that message, so only a new one proves a failure.
    this.#stall.hasNewMessage ||= hasNewMessage;
    if (this.#stall.hasNewMessage && nowMs - this.#stall.sinceMs >= SOURCE_ALARM_DELAY_MS) {
      this.#set(
        'logsNotCopied',
        'the hub does not copy the district’s event logs, and events arrive late; ' +
          'check the log of the hub, and see docs/operate/cities.md#faults',
      );
    }
  }

  #set(alarm: DeliveryAlarmKind, text: string | undefined): void {
    if (this.#active.has(alarm) === (text !== undefined)) return;
    if (text === undefined) this.#active.delete(alarm);
    else this.#active.add(alarm);
    this.#onAlarm(alarm, text);
  }
}

/**
 * Answers the machines' requests for the time of day. It reads the host's clock and time zone rules,
 * which machines cannot, and leaves the choice of a time to `machines/district/time-base/timebase.ts`.
 */
import { utcAheadOf } from '../../../machines/district/time-base/local-time.ts';
import {
  CLOCK_TOLERANCE_MS,
  DATE_MS_MAX,
  type LocalClock,
} from '../../../protocol/cluster/time-base.ts';
import type { BusEvent, Fact, FactOf } from '../../../protocol/district/events/event.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { Clock } from '../../bus/clock.ts';
import type { ClockReader } from '../../io/wake-up-timers.ts';
import { createLocalTimeConverter, type LocalTime } from './local-time.ts';
import type { MajorityClock } from './majority-clock.ts';
import {
  findClockChange,
  findZoneMs,
  readScheduleTime,
  readUtc,
  type ScheduleTime,
} from './schedule-time.ts';

/** How long a change of the UTC offset is reported, so that every sample interval sees it. */
const ZONE_CHANGE_MS = 600_000;
/** Readings are rounded, so that a clock that has not moved gives the same one. */
const RESOLUTION_MS = 10;

export interface HostTimeOptions {
  readonly district: Pick<District, 'timeZone'>;
  readonly clock: Clock;
  readonly wall: () => number;
  /** Replaces the minutes since midnight. */
  readonly minute?: () => number;
}

export class HostTime implements ClockReader {
  readonly requests = ['clock.ask', 'clock.sampleRequested'];
  readonly #options: HostTimeOptions;
  readonly #majorityClock: MajorityClock;
  readonly #toLocalTime: (wallMs: number) => LocalTime;
  /** The local time that the node uses. */
  #local: LocalClock | undefined;

  constructor(options: HostTimeOptions, majorityClock: MajorityClock) {
    this.#options = options;
    this.#majorityClock = majorityClock;
    // The host's time zone must not be applied to a time of day that the caller provides.
    this.#toLocalTime = createLocalTimeConverter(
      options.district.timeZone ?? (options.minute && 'UTC'),
    );
  }

  onEvent(event: BusEvent): void {
    if (event.type === 'timebase.changed') this.#local = event.local;
  }

  answer(request: BusEvent): Fact {
    return request.type === 'clock.sampleRequested' ? this.sample(request) : this.tell();
  }

  /** Answers `clock.ask`. Plans are selected by the same local time in which their cycles count. */
  tell(): Fact {
    const { clock, wall, minute } = this.#options;
    const { wallMs, isUnconfirmed } = this.#majorityClock.read();
    const local = this.#local;
    const utcMs = local ? clock.now() + utcAheadOf(local) : wallMs;
    const time = this.#readScheduleTime(utcMs);
    const isOwnTime = Math.abs(utcMs - wall()) <= CLOCK_TOLERANCE_MS;
    return {
      type: 'clock.told',
      minute: minute && isOwnTime ? minute() : time.minute,
      ...time.days,
      wallMs,
      ...(isUnconfirmed && { isUnconfirmed }),
    };
  }

  /** Answers `clock.sampleRequested`. */
  sample({ utcAheadMs, suspendedMs = 0 }: FactOf<'clock.sampleRequested'>): Fact {
    const { clock, wall } = this.#options;
    const host = this.#toLocalClock(wall());
    const agreed = this.#majorityClock.read();
    const district = agreed.isUnconfirmed ? undefined : this.#toLocalClock(agreed.wallMs);
    const zoneChange =
      utcAheadMs !== undefined && this.#findZoneChange(clock.now() + utcAheadMs, suspendedMs);
    return {
      type: 'clock.sampled',
      ...(host && { host }),
      ...(district && { district }),
      ...(zoneChange && { zoneChange }),
    };
  }

  #toLocalClock(wallMs: number): LocalClock | undefined {
    const { clock } = this.#options;
    const steps = Math.floor((wallMs - clock.now()) / RESOLUTION_MS + 0.5);
    if (wallMs > DATE_MS_MAX || !this.#majorityClock.isSet(wallMs)) return undefined;
    const zoneMs = findZoneMs(this.#toLocalTime, wallMs);
    return { aheadMs: steps * RESOLUTION_MS + zoneMs, zoneMs };
  }

  #findZoneChange(utcMs: number, suspendedMs: number) {
    const sinceMs = utcMs - ZONE_CHANGE_MS - Math.max(0, suspendedMs);
    const fromMs = findZoneMs(this.#toLocalTime, sinceMs);
    const toMs = findZoneMs(this.#toLocalTime, utcMs);
    return fromMs === toMs ? undefined : { fromMs, toMs };
  }

  #readScheduleTime(utcMs: number): ScheduleTime {
    const { clock } = this.#options;
    const local = this.#local;
    const change = findClockChange(this.#toLocalTime, utcMs);
    // The time base follows a change a moment later. A host in another zone has other changes.
    const isOwnChange = local && change && [change.fromMs, change.toMs].includes(local.zoneMs);
    return local && !isOwnChange
      ? readScheduleTime(readUtc, clock.now() + local.aheadMs)
      : readScheduleTime(this.#toLocalTime, utcMs);
  }
}

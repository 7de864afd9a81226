/**
 * A node's list of active alarms, and of those that ended recently. Its owners decide when an alarm
 * begins and ends, and the list reports each change once.
 */
import {
  ALARMS_MAX,
  type Alarm,
  type AlarmChange,
  applyAlarmChange,
  type Cause,
  type DistrictAlarm,
  ENDED_ALARMS_MAX,
  type EndedAlarm,
  isSameCause,
  REASON_CHARS_MAX,
} from '../../protocol/alarms.ts';

export interface AlarmTrackerOptions {
  readonly node: string;
  /** Returns the time in milliseconds since the Unix epoch. */
  readonly wall: () => number;
  /** Called whenever an alarm is raised, gets a new cause, or is acknowledged or cleared. */
  readonly onChange: (change: AlarmChange) => void;
}

const truncateReason = (reason: string): string =>
  reason.length > REASON_CHARS_MAX ? `${reason.slice(0, REASON_CHARS_MAX - 1)}…` : reason;

export class AlarmTracker<Kind extends string = string> {
  readonly #options: AlarmTrackerOptions;
  #alarms: readonly DistrictAlarm[] = [];
  #ended: readonly EndedAlarm[] = [];

  constructor(options: AlarmTrackerOptions) {
    this.#options = options;
  }

  /** The active alarms, without the copy that `standing` makes. */
  get active(): readonly Alarm[] {
    return this.#alarms;
  }

  /** Returns the active alarms, oldest first. */
  standing(): Alarm[] {
    return this.#alarms.map(({ node: _, ...alarm }) => alarm);
  }

  /** Returns the most recent alarms that have ended, oldest first. */
  ended(): EndedAlarm[] {
    return [...this.#ended];
  }

  /**
   * Raises an alarm, or replaces the reason of the active one, which keeps its start time. A new
   * reason with the same cause is not reported as a change.
   */
  raise(alarm: Kind, reason?: string, about?: string, cause?: Cause): void {
    const active = this.#alarms.find((one) => one.alarm === alarm && one.about === about);
    if (active ? reason === undefined : this.#alarms.length >= ALARMS_MAX) return;
    const fields = {
      ...(reason !== undefined && { reason: truncateReason(reason) }),
      ...cause,
    };
    if (active && isSameCause(active, fields)) {
      this.#alarms = this.#alarms.with(this.#alarms.indexOf(active), { ...active, ...fields });
    } else this.#applyChange({ standing: 'raised', alarm, ...toAboutField(about), ...fields });
  }

  end(alarm: Kind, about?: string): void {
    const found = this.#alarms.find((one) => one.alarm === alarm && one.about === about);
    if (!found) return;
    const { node: _, ...active } = found;
    const ended = { ...active, untilMs: this.#options.wall() };
    this.#ended = [...this.#ended.slice(1 - ENDED_ALARMS_MAX), ended];
    this.#applyChange({ standing: 'ended', alarm, ...toAboutField(about) });
  }

  /**
   * Acknowledges the active alarms of the given intersection, sensor or node: all of them, or those
   * of one kind. Returns true if any alarm matches.
   */
  acknowledge(about: string, by: string, kind?: string): boolean {
    const matching = this.#alarms.filter(
      (active) =>
        (active.about ?? active.node) === about && (kind ?? active.alarm) === active.alarm,
    );
    for (const { alarm, about: subject, by: previousOperator } of matching) {
      if (previousOperator !== by)
        this.#applyChange({ standing: 'acknowledged', alarm, ...toAboutField(subject), by });
    }
    return matching.length > 0;
  }

  #applyChange(fields: Omit<AlarmChange, 'node'>): void {
    const { node, wall, onChange } = this.#options;
    const change = { node, ...fields };
    this.#alarms = applyAlarmChange(this.#alarms, change, wall());
    onChange(change);
  }
}

const toAboutField = (about: string | undefined) => (about === undefined ? {} : { about });

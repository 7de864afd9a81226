/**
 * Maintains a node's list of active alarms from the events on its bus. The tracker only observes,
 * and costs one comparison per event while no alarm is active.
 *
 * An alarm is cleared when the node observes that its cause is gone. Alarms never expire, because
 * the list would then omit faults that still exist.
 */
import {
  ALARMS_MAX,
  type Alarm,
  type AlarmChange,
  type AlarmKind,
  applyAlarmChange,
  type DistrictAlarm,
  ENDED_ALARMS_MAX,
  type EndedAlarm,
  isSameCause,
  REASON_CHARS_MAX,
} from '../../protocol/alarms.ts';
import { isOutOfService, type Lamps } from '../../protocol/cabinet/lamp.ts';
import { LATCHED_PREFIX, parseRefusalCode } from '../../protocol/cabinet/latch-refusal.ts';
import { CROSSING_SENSOR_PREFIX } from '../../protocol/cabinet/sensor-readings.ts';
import type { BusEvent } from '../../protocol/cluster/event.ts';
import { formatOverride } from '../../protocol/cluster/order-text.ts';

export interface AlarmTrackerOptions {
  readonly node: string;
  /** The id of the intersection that the node controls. */
  readonly intersection: string | undefined;
  /** Returns the time in milliseconds since the Unix epoch. */
  readonly wall: () => number;
  /** Called whenever an alarm is raised, gets a new cause, or is acknowledged or cleared. */
  readonly onChange: (change: AlarmChange) => void;
}

export class AlarmTracker {
  readonly #options: AlarmTrackerOptions;
  #alarms: readonly DistrictAlarm[] = [];
  #ended: readonly EndedAlarm[] = [];

  constructor(options: AlarmTrackerOptions) {
    this.#options = options;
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
   * Raises an alarm, or replaces the reason of the active one, which keeps its start time. A reason
   * that differs only in its figures is not reported as a change.
   */
  raise(alarm: AlarmKind, reason?: string, about?: string): void {
    const active = this.#alarms.find((one) => one.alarm === alarm && one.about === about);
    if (active ? reason === undefined : this.#alarms.length >= ALARMS_MAX) return;
    const reasonField = reason === undefined ? {} : { reason: reason.slice(0, REASON_CHARS_MAX) };
    if (active && isSameCause(active.reason, reasonField.reason)) {
      this.#alarms = this.#alarms.with(this.#alarms.indexOf(active), { ...active, ...reasonField });
    } else this.#applyChange({ standing: 'raised', alarm, ...toAboutField(about), ...reasonField });
  }

  end(alarm: AlarmKind, about?: string): void {
    const active = this.standing().find((one) => one.alarm === alarm && one.about === about);
    if (!active) return;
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

  /** Raises or clears alarms in response to a bus event. */
  onEvent = (event: BusEvent): void => {
    const { node, intersection } = this.#options;
    switch (event.type) {
      case 'lamps.refused':
        // A custom `LampPort` may forward the lamp driver's error message without an error code.
        if (event.reason.startsWith(LATCHED_PREFIX)) {
          this.raise('lampsLatched', event.reason.slice(LATCHED_PREFIX.length), intersection);
        } else if (event.code === 'latched') this.raise('lampsLatched', event.reason, intersection);
        return;
      case 'lamps.shown':
        if (this.#alarms.length > 0 && !isFlashing(event.lamps)) {
          this.end('lampsLatched', intersection);
        }
        return;
      case 'lamps.lost':
        if (event.code !== undefined) {
          this.end('lampsLost', intersection);
          this.raise('lampsMismatched', event.reason, intersection);
        } else this.raise('lampsLost', event.reason, intersection);
        return;
      case 'lamps.ready':
        this.end('lampsMismatched', intersection);
        this.end('lampsLost', intersection);
        return;
      case 'fallback.checked':
        if (event.reason === undefined) this.end('fallbackUnavailable', intersection);
        // A latch has an alarm of its own.
        else if (parseRefusalCode(event.reason) !== 'latched')
          this.raise('fallbackUnavailable', event.reason, intersection);
        return;
      case 'sensors.failed':
        this.raise('sensorFailed', event.reason ?? event.fault, event.sensor);
        return;
      case 'sensors.restored':
        this.end('sensorFailed', event.sensor);
        return;
      case 'arrivals.lost':
        this.raise('sensorsSilent', event.reason, intersection);
        return;
      case 'sensors.read':
        // A source with only push buttons and preemption contacts produces no traffic estimate.
        if (
          this.#alarms.length > 0 &&
          event.failed?.every(
            ({ sensor, lanes }) => lanes.length === 0 || sensor.startsWith(CROSSING_SENSOR_PREFIX),
          )
        )
          this.end('sensorsSilent', intersection);
        return;
      case 'arrivals.expected':
        if (this.#alarms.length > 0) this.end('sensorsSilent', intersection);
        return;
      case 'membership.left':
        if (event.how === 'failed') {
          this.raise('nodeLost', `${event.reason}; check the network and its host`, event.peer);
        } else this.end('nodeLost', event.peer);
        return;
      case 'membership.joined':
        this.end('nodeLost', event.peer);
        return;
      case 'replica.committed':
        // Clear the node-lost alarm of a peer that has been removed from the district. While this
        // node was down, the failed peer may have restarted and left gracefully.
        if (event.command.kind === 'district.dismiss') this.end('nodeLost', event.command.node);
        return;
      case 'orders.doubted':
        if (event.orders.length === 0) this.end('orderExpiryInDoubt', intersection);
        else {
          const orders = event.orders.map(formatOverride).join(', ');
          const reason = `the clock disagrees with the time counted for ${orders}; check the clock, then end or renew the order`;
          this.raise('orderExpiryInDoubt', reason, intersection);
        }
        return;
      case 'storage.stalled':
        this.raise('storeFailed', event.reason);
        return;
      case 'storage.resumed':
        this.end('storeFailed');
        return;
      case 'replica.diverged':
        if (event.leaders.length === 0) this.end('entriesLost');
        return;
      case 'progress.stalled':
        this.raise('leaderStalled', event.reason, node);
        return;
      case 'timekeeper.synced':
        if (this.#alarms.length > 0) this.end('leaderStalled', node);
        return;
      case 'progress.unreachable':
        this.raise('nodeUnreachable', event.reason, event.peer);
        return;
      case 'progress.cleared':
        this.end('nodeUnreachable', event.peer);
        return;
      case 'election.lost':
        this.raise('leaderless', event.reason);
        return;
      case 'election.elected':
        this.end('leaderless');
        return;
      case 'replica.refused':
        // When committed log entries are lost, the leader emits this event too. Only the follower
        // that detected the loss raises the alarm.
        if (event.code === 'entriesLost' && event.peer !== node) {
          this.raise('entriesLost', event.reason);
        }
        return;
    }
  };

  #applyChange(fields: Omit<AlarmChange, 'node'>): void {
    const { node, wall, onChange } = this.#options;
    const change = { node, ...fields };
    this.#alarms = applyAlarmChange(this.#alarms, change, wall());
    onChange(change);
  }
}

const toAboutField = (about: string | undefined) => (about === undefined ? {} : { about });

const isFlashing = (lamps: Lamps): boolean => Object.values(lamps).every(isOutOfService);

/**
 * Records when the detectors of one intersection last detected a vehicle, for the checker of the
 * waiting limit. It reads the detectors' own reports, and not the node's opinion of them.
 */
import type { Emitted } from '../events/event.ts';
import { SILENT_DETECTOR_S } from '../signal-rules.ts';
import { type DetectionState, type ListedDetector, readDetector } from './activity-lines.ts';

export class DetectorHistory {
  /** The detectors, each with the time of its first report. */
  readonly #detectors = new Map<string, { groups: readonly string[]; listedAt: number }>();
  /** The last time at which each detector was occupied. */
  readonly #detectedAt = new Map<string, number>();
  readonly #failures = new Map<string, { groups: readonly string[]; t: number }>();
  #occupied: string[] = [];
  /** The last time at which the node lost all readings. */
  #lostAt = Number.NEGATIVE_INFINITY;

  /** False while nothing is known about the detectors, apart from their alarms. */
  #isVisible: boolean;

  constructor({ seesFrames }: { readonly seesFrames: boolean }) {
    this.#isVisible = seesFrames;
  }

  /** Takes an `activity` line, which has only the fields that have changed. */
  seeActivity({ detectors, occupied = this.#occupied }: DetectionState, t: number): void {
    this.#isVisible ||= detectors !== undefined;
    for (const detector of detectors ?? []) this.#list(detector, t);
    for (const id of [...this.#occupied, ...occupied]) this.#detectedAt.set(id, t);
    this.#occupied = occupied;
  }

  /** Takes an event of the node. Only a simulation sees the sensor frames themselves. */
  seeEvent(event: Emitted, t: number): void {
    switch (event.type) {
      case 'sensors.read':
        for (const { isOccupied, ...detector } of event.readings.flatMap(readDetector)) {
          this.#list(detector, t);
          if (isOccupied) this.#detectedAt.set(detector.id, t);
        }
        return;
      case 'sensors.failed':
        this.#failures.set(event.sensor, { groups: event.groups, t });
        return;
      case 'sensors.restored':
        this.#failures.delete(event.sensor);
        return;
      case 'arrivals.lost':
        this.#lostAt = t;
        this.#detectors.clear();
        return;
      // A restarted node reports no recovery of earlier failures.
      case 'wire.opened':
        this.#failures.clear();
        return;
      default:
    }
  }

  /**
   * Returns the time from which a signal group must be served without a call: since it has no
   * detector, or one that has failed, has seen nothing yet, or has been silent for too long.
   */
  findUnmonitoredSince(group: string): number {
    const own = [...this.#detectors].filter(([, { groups }]) => groups.includes(group));
    const silences = own.map(([id, { listedAt }]) => {
      if (this.#occupied.includes(id)) return Number.POSITIVE_INFINITY;
      const t = this.#detectedAt.get(id);
      return t === undefined ? listedAt : t + SILENT_DETECTOR_S * 1000;
    });
    const failures = [...this.#failures.values()].flatMap(({ groups, t }) =>
      groups.includes(group) ? [t] : [],
    );
    if (!this.#isVisible) return Math.min(...failures);
    return Math.min(...(own.length > 0 ? silences : [this.#lostAt]), ...failures);
  }

  /** A tracked vehicle names only its own signal group, but its lane may have several. */
  #list({ id, groups }: ListedDetector, t: number): void {
    const { groups: known = [], listedAt = t } = this.#detectors.get(id) ?? {};
    this.#detectors.set(id, { groups: [...new Set([...known, ...groups])], listedAt });
  }
}

/**
 * Writes a node's detectors, calls, holds and forecast to its journal, for the web UI. The sensor
 * frames themselves are too large to journal. Nothing here affects the lamps.
 */

import { isCallActive } from '../../../machines/district/orders/active-calls.ts';
import type { Context as Phases } from '../../../machines/signals/signal-control/phases.ts';
import { listHolds } from '../../../machines/signals/signal-control/phases-reasons.ts';
import { crossingSensor } from '../../../machines/signals/vehicle-detection/readings/sensor-diagnostics.ts';
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import {
  createChangeFilter,
  type DetectorReading,
  LISTED_DETECTORS_MAX,
  type ListedCall,
  type ListedDetector,
  readDetector,
} from '../../../protocol/district/journal/activity-lines.ts';
import { intersectionOf } from '../../../protocol/district/queries.ts';
import type { Hold } from '../../../protocol/district/status/green-reasons.ts';
import type { NodeBus, NodeEnvironment } from '../node-bus.ts';
import { computeNodeForecast } from './node-forecast.ts';

/** All changes within this interval produce one line, after the machines have handled them. */
const BATCH_INTERVAL_MS = 100;

/**
 * Forecasts are journalled only in districts up to this size. One takes tens of milliseconds at a
 * large intersection, and a simulation or `greenwave up` runs all nodes on one host.
 */
const FORECAST_INTERSECTIONS_MAX = 12;

/** Starts writing `activity` lines. Does nothing on a node without an intersection. */
export const attachActivityJournal = (
  wiring: NodeBus,
  options: NodeEnvironment,
  listLeaseHolds: () => Hold[],
): void => {
  const { id: node, clock, wall } = options;
  const intersection = intersectionOf(options.district, node);
  if (!intersection) return;
  const detection = new Detection(
    intersection.groups.flatMap(({ id, kind }) => (kind === 'pedestrian' ? [id] : [])),
  );
  const selectChanges = createChangeFilter();
  const hasForecasts = options.district.intersections.length <= FORECAST_INTERSECTIONS_MAX;
  let isForecastStale = false;
  let timer: unknown;

  const write = () => {
    timer = undefined;
    const phases = wiring.stateOf('phases')?.context;
    const changes = {
      ...selectChanges({
        detectors: detection.listDetectors(),
        occupied: detection.occupied,
        calls: detection.listCalls(phases, clock.now()),
        holds: [...(phases ? listHolds(phases) : []), ...listLeaseHolds()],
      }),
      ...(isForecastStale && { forecast: computeNodeForecast(wiring.stateOf, clock.now()) ?? [] }),
    };
    isForecastStale = false;
    if (Object.keys(changes).length === 0) return;
    const line = { t: wall(), node, kind: 'activity', intersection: intersection.id } as const;
    wiring.writeJournal({ ...line, ...changes });
  };

  wiring.watch((emitted) => {
    // The bus also carries requests such as `lamps.show`, which the listener's type omits.
    const event = emitted as BusEvent;
    const isLampEvent = event.type.startsWith('lamps.') || event.type === 'phases.changed';
    isForecastStale ||= hasForecasts && isLampEvent;
    if (detection.onEvent(event) || isLampEvent) {
      timer ??= clock.setTimeout(write, BATCH_INTERVAL_MS);
    }
  });
  wiring.onStop(() => {
    if (timer !== undefined) clock.clearTimeout(timer);
  });
};

class Detection {
  occupied: string[] = [];
  readonly #crossings: readonly string[];
  /** A frame omits the zones without vehicles, so detectors are remembered between frames. */
  readonly #detectors = new Map<string, ListedDetector>();
  #lamps: Lamps = {};
  /** The signal groups that may serve each detected road user. */
  #demands: readonly (readonly string[])[] = [];
  #sharedCalls: readonly string[] = [];

  constructor(crossings: readonly string[]) {
    this.#crossings = crossings;
  }

  /** Returns true if the event may have changed a detector, a call or a hold. */
  onEvent(event: BusEvent): boolean {
    switch (event.type) {
      case 'sensors.read':
        this.#readFrame(event);
        return true;
      case 'arrivals.expected':
        this.#demands = event.lanes.flatMap(({ vehicles }) => vehicles.map(({ groups }) => groups));
        return true;
      case 'arrivals.lost':
        this.#detectors.clear();
        this.occupied = [];
        this.#demands = [];
        return true;
      case 'demand.changed':
        this.#sharedCalls = event.calls;
        return true;
      case 'lamps.shown':
        this.#lamps = event.lamps;
        return true;
      case 'replica.committed':
        return /^(preempt|priority|order)\./.test(event.command.kind);
      default:
        return false;
    }
  }

  listDetectors(): ListedDetector[] {
    return [...this.#detectors.values()];
  }

  listCalls(phases: Phases | undefined, at: number): ListedCall[] {
    // As in the event log, a vehicle places no call if a signal group that serves it is green.
    const waiting = this.#demands.filter((all) => !all.some((id) => isGreen(this.#lamps[id])));
    const called = new Set([...waiting.flat(), ...this.#sharedCalls, ...(phases?.walks ?? [])]);
    const ordinary = [...called].sort().map((group): ListedCall => {
      return { kind: this.#crossings.includes(group) ? 'pedestrian' : 'vehicle', group };
    });
    const special = (phases?.calls ?? []).flatMap((call): ListedCall[] => {
      if (call.kind === 'manual' || !isCallActive(call, at)) return [];
      return [{ kind: call.kind === 'transit' ? 'priority' : 'preemption', group: call.group }];
    });
    return [...ordinary, ...special];
  }

  #readFrame({ readings, people = [] }: SensorFrame): void {
    const buttons = people.map(({ group, waiting }): DetectorReading => {
      const id = crossingSensor(group);
      return { id, kind: 'button', groups: [group], isOccupied: waiting > 0 };
    });
    const occupied = new Set<string>();
    for (const { isOccupied, ...detector } of [...readings.flatMap(readDetector), ...buttons]) {
      const known = this.#detectors.get(detector.id);
      if (!known && this.#detectors.size >= LISTED_DETECTORS_MAX) continue;
      // A connected vehicle names only its own signal group, but its lane may have several.
      const earlier = detector.kind === 'zone' ? (known?.groups ?? []) : [];
      const groups = [...new Set([...earlier, ...detector.groups])];
      this.#detectors.set(detector.id, { ...detector, groups });
      if (isOccupied) occupied.add(detector.id);
    }
    this.occupied = [...occupied].sort();
  }
}

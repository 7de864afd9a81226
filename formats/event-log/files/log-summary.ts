/** Collects what a log contains: its period, devices, event codes, phases and detector channels. */
import { DETECTOR_OFF, DETECTOR_ON, GREEN } from '../event-codes.ts';
import { hourOf, type LogEvent } from '../log-event.ts';

/** The detector channels and the phases that occur in the events of one device. */
export interface DeviceContent {
  readonly channels: Set<number>;
  readonly phases: Set<number>;
}

/** A step back in the times of one device. */
export interface StepBack {
  readonly from: number;
  readonly to: number;
}

export interface DeviceSummary extends DeviceContent {
  last: number;
  /** The first two steps back. One may be a change of the clock; more mean that it is unsorted. */
  readonly stepsBack: StepBack[];
  /** The largest UTC offset that the events of each hour state, in minutes. */
  readonly offsets: Map<number, number>;
}

/** Events that are out of order by less than this are not a step back of the clock. */
const JITTER_MS = 60_000;

export class LogSummary {
  count = 0;
  from = Infinity;
  to = -Infinity;
  isSorted = true;
  /** The largest of a minute, a second and a millisecond that divides all timestamps. */
  resolutionMs = 60_000;
  readonly devices = new Map<string, DeviceSummary>();
  readonly codes = new Set<number>();

  add({ at, device, code, parameter, offsetMinutes }: LogEvent): void {
    this.count += 1;
    if (at < this.to) this.isSorted = false;
    else this.to = at;
    if (at < this.from) this.from = at;
    if (this.resolutionMs > 1 && at % this.resolutionMs !== 0) {
      this.resolutionMs = at % 1_000 === 0 ? 1_000 : 1;
    }
    this.codes.add(code);
    const own = this.devices.get(device) ?? this.#addDevice(device, at);
    if (code === DETECTOR_ON || code === DETECTOR_OFF) own.channels.add(parameter);
    if (code === GREEN) own.phases.add(parameter);
    if (at < own.last - JITTER_MS && own.stepsBack.length < 2) {
      own.stepsBack.push({ from: own.last, to: at });
    }
    own.last = at;
    if (offsetMinutes !== undefined && offsetMinutes > (own.offsets.get(hourOf(at)) ?? -Infinity)) {
      own.offsets.set(hourOf(at), offsetMinutes);
    }
  }

  #addDevice(device: string, last: number): DeviceSummary {
    const own: DeviceSummary = {
      channels: new Set(),
      phases: new Set(),
      last,
      stepsBack: [],
      offsets: new Map(),
    };
    this.devices.set(device, own);
    return own;
  }
}

/** Combines the channels and phases of each device across logs. */
export const mergeDeviceContent = (
  logs: readonly { readonly devices: ReadonlyMap<string, DeviceContent> }[],
): Map<string, DeviceContent> => {
  const merged = new Map<string, DeviceContent>();
  for (const [device, { channels, phases }] of logs.flatMap(({ devices }) => [...devices])) {
    const known = merged.get(device);
    merged.set(device, {
      channels: new Set([...(known?.channels ?? []), ...channels]),
      phases: new Set([...(known?.phases ?? []), ...phases]),
    });
  }
  return merged;
};

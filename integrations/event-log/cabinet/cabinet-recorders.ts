/** Connects lamp drivers and nodes to the event logs of their intersections. */
import { uptime } from 'node:os';
import { dirname, join } from 'node:path';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import { type BusEvent, type Fact, facts } from '../../../protocol/cluster/event.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import {
  type DistrictNumbers,
  numbersOf,
  planNumberIn,
} from '../../../protocol/district/numbers.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { crashFolder } from '../../../runtime/crash-report.ts';
import { CLOCK_UPDATED, POWER_RESTORED } from '../event-codes.ts';
import { cabinetFile } from '../files/cabinet-files.ts';
import type { CabinetEvent } from '../recording/cabinet-event.ts';
import { controllerEvents } from '../recording/controller-events.ts';
import { lampEvents } from '../recording/lamp-events.ts';
import { type EventRecorder, recordEvents } from './event-recorder.ts';

interface Folders {
  readonly eventLog?: string;
  readonly crashes?: string;
}

/**
 * Returns the event log directory. By default it is a sibling of the crash report directory, which
 * is in the writable state directory of a service.
 */
export const eventLogFolder = (district: District, { eventLog, crashes }: Folders): string =>
  eventLog ?? join(dirname(crashes ?? crashFolder(district)), 'event-log');

interface RecordingOptions {
  readonly district: District;
  readonly folder: string;
  readonly report: (message: string, intersection: string) => void;
}

const numbersAt = (district: District, numbers: DistrictNumbers, { id }: Intersection) => {
  const own = numbers.intersections.get(id);
  if (!own) throw new Error(`${id} is not an intersection of ${district.name}`);
  return { own, planNumber: planNumberIn(numbers) };
};

export interface LampRecorders {
  readonly shown: (intersection: string, lamps: Lamps) => void;
  readonly end: () => Promise<void>;
}

/** Starts recording the event logs of a lamp driver, one for each of its intersections. */
export const recordLamps = (
  intersections: readonly Intersection[],
  { district, folder, report }: RecordingOptions,
): LampRecorders => {
  const clock = clockEvents();
  const numbers = numbersOf(district);
  const logs = new Map(
    intersections.map((intersection) => {
      const { id } = intersection;
      const { shown, passed } = lampEvents(
        intersection,
        numbersAt(district, numbers, intersection).own,
      );
      const recorder = recordEvents({
        file: cabinetFile(folder, id, 'lamps'),
        passed: (now) => [...passed(now), ...clock.of(id, now)],
        report: (message) => report(message, id),
      });
      return [id, { shown, recorder }] as const;
    }),
  );
  return {
    shown: (id, lamps) => {
      const log = logs.get(id);
      log?.recorder.add(log.shown(Date.now(), lamps));
    },
    end: async () => {
      await Promise.all([...logs.values()].map(({ recorder }) => recorder.end()));
    },
  };
};

export interface NodeRecorder extends Pick<EventRecorder, 'end'> {
  readonly see: (event: BusEvent) => void;
}

/** Starts recording the event log of a node. Recording continues across the node's incarnations. */
export const recordNode = (
  node: string,
  intersection: Intersection,
  { district, folder, report }: RecordingOptions,
): NodeRecorder => {
  const { id } = intersection;
  const { own: numbers, planNumber } = numbersAt(district, numbersOf(district), intersection);
  const { see, passed } = controllerEvents(node, { intersection, numbers, planNumber });
  const recorder = recordEvents({
    file: cabinetFile(folder, id, `node-${node}`),
    passed,
    report: (message) => report(message, id),
  });
  return {
    see: (event) => {
      if (Object.hasOwn(facts, event.type)) recorder.add(see(event as Fact, Date.now()));
    },
    end: recorder.end,
  };
};

/** If the host's uptime is below this limit, a "power restored" event is logged. In seconds. */
const STARTED_S = 300;
/** Minimum clock adjustment that is logged as an event. In milliseconds. */
const CORRECTION_MS_MIN = 1_000;
const SECONDS_MAX = 255;

/** Creates a detector for two host events: a recent boot, and a step of the system clock. */
const clockEvents = () => {
  const offset = () => Date.now() - performance.now();
  const offsets = new Map<string, number>();
  const of = (intersection: string, at: number): CabinetEvent[] => {
    const before = offsets.get(intersection);
    const present = offset();
    offsets.set(intersection, present);
    if (before === undefined) {
      return uptime() < STARTED_S ? [{ at, code: POWER_RESTORED, parameter: 1 }] : [];
    }
    const byMs = Math.abs(present - before);
    const parameter = Math.min(SECONDS_MAX, Math.round(byMs / 1000));
    return byMs < CORRECTION_MS_MIN ? [] : [{ at, code: CLOCK_UPDATED, parameter }];
  };
  return { of };
};

/** Connects lamp drivers and nodes to the event logs of their intersections. */
import { uptime } from 'node:os';
import { dirname, join } from 'node:path';
import { CLOCK_UPDATED, POWER_RESTORED } from '../../formats/event-log/event-codes.ts';
import { cabinetFile, NODE_WRITER_PREFIX } from '../../formats/event-log/files/cabinet-files.ts';
import { createGapMarker } from '../../formats/event-log/log-gaps.ts';
import type { CabinetEvent } from '../../formats/event-log/recording/cabinet-event.ts';
import { createControllerEvents } from '../../formats/event-log/recording/controller-events.ts';
import { createLampEvents } from '../../formats/event-log/recording/lamp-events.ts';
import type { Phasing } from '../../formats/event-log/recording/phase-lamps.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { BusEvent, Fact } from '../../protocol/district/events/event.ts';
import { facts } from '../../protocol/district/events/local-events.ts';
import {
  createPlanNumberLookup,
  type DistrictNumbers,
  numbersOf,
} from '../../protocol/district/numbers.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { crashFolder } from '../../runtime/district/crash-report.ts';
import { type EventRecorder, recordEvents } from './event-recorder.ts';

interface FolderOptions {
  readonly eventLog?: string;
  readonly crashes?: string;
}

/**
 * Returns the event log directory. By default it is next to the crash report directory, so that it
 * is inside the writable state directory when Greenwave runs as a service.
 */
export const eventLogFolder = (district: District, { eventLog, crashes }: FolderOptions): string =>
  eventLog ?? join(dirname(crashes ?? crashFolder(district)), 'event-log');

interface RecordingOptions {
  readonly district: District;
  readonly folder: string;
  readonly report: (message: string, intersection: string) => void;
}

const requireNumbers = (district: District, numbers: DistrictNumbers, { id }: Intersection) => {
  const own = numbers.intersections.get(id);
  if (!own) throw new Error(`${id} is not an intersection of ${district.name}`);
  return { own, planNumber: createPlanNumberLookup(numbers) };
};

interface LampRecordingOptions extends RecordingOptions {
  readonly isInFallback: (intersection: string) => boolean;
}

export interface LampRecorders {
  readonly record: (intersection: string, lamps: Lamps) => void;
  /** Uses the clearance times and stages of a changed description from now on. */
  readonly redescribe: (intersection: Intersection) => void;
  readonly end: () => Promise<void>;
}

const phasingOf = ({ groups, stages, adaptiveStages = [] }: Intersection): Phasing => ({
  groups,
  stages,
  adaptiveStages,
});

/** Starts recording the event logs of a lamp driver, one for each of its intersections. */
export const recordLamps = (
  intersections: readonly Intersection[],
  { district, folder, report, isInFallback }: LampRecordingOptions,
): LampRecorders => {
  const hostEvents = createHostEvents();
  const numbers = numbersOf(district);
  const logs = new Map(
    intersections.map((intersection) => {
      const { id } = intersection;
      const described = phasingOf(intersection);
      const { update, collectDue } = createLampEvents(
        described,
        requireNumbers(district, numbers, intersection).own,
      );
      // Signals that cycle without their node's detector events would look like an empty road.
      const gap = createGapMarker('fallback');
      const recorder = recordEvents({
        file: cabinetFile(folder, id, 'lamps'),
        collectDue: (now) => [
          ...collectDue(now),
          ...hostEvents.poll(id, now),
          ...(isInFallback(id) ? gap.start(now) : gap.end(now)),
        ],
        report: (message) => report(message, id),
      });
      return [id, { shown: update, recorder, described }] as const;
    }),
  );
  return {
    record: (id, lamps) => {
      const log = logs.get(id);
      log?.recorder.add(log.shown(Date.now(), lamps));
    },
    redescribe: (intersection) => {
      const log = logs.get(intersection.id);
      if (log) Object.assign(log.described, phasingOf(intersection));
    },
    end: async () => {
      await Promise.all([...logs.values()].map(({ recorder }) => recorder.end()));
    },
  };
};

export interface NodeRecorder extends Pick<EventRecorder, 'end'> {
  readonly record: (event: BusEvent) => void;
}

/**
 * Starts recording the event log of a node. Recording continues when the node restarts with a new
 * incarnation.
 */
export const recordNode = (
  node: string,
  intersection: Intersection,
  { district, folder, report }: RecordingOptions,
): NodeRecorder => {
  const { id } = intersection;
  const { own: numbers, planNumber } = requireNumbers(district, numbersOf(district), intersection);
  const { handle, collectDue } = createControllerEvents(node, {
    intersection,
    numbers,
    planNumber,
    awaitsCallStart: true,
  });
  const recorder = recordEvents({
    file: cabinetFile(folder, id, NODE_WRITER_PREFIX + node),
    collectDue,
    report: (message) => report(message, id),
  });
  return {
    record: (event) => {
      if (Object.hasOwn(facts, event.type)) recorder.add(handle(event as Fact, Date.now()));
    },
    end: recorder.end,
  };
};

/** A "power restored" event is logged if the host's uptime is below this number of seconds. */
const RECENT_BOOT_S = 300;
/** Minimum clock adjustment that is logged as an event. In milliseconds. */
const CLOCK_STEP_MS_MIN = 1_000;
const CLOCK_STEP_S_MAX = 255;

/**
 * Creates a monitor that detects two host events: a recent boot, and a jump of the system clock.
 */
const createHostEvents = () => {
  const offset = () => Date.now() - performance.now();
  const offsets = new Map<string, number>();
  const poll = (intersection: string, at: number): CabinetEvent[] => {
    const previous = offsets.get(intersection);
    const current = offset();
    offsets.set(intersection, current);
    if (previous === undefined) {
      return uptime() < RECENT_BOOT_S ? [{ at, code: POWER_RESTORED, parameter: 1 }] : [];
    }
    const stepMs = Math.abs(current - previous);
    const parameter = Math.min(CLOCK_STEP_S_MAX, Math.round(stepMs / 1000));
    return stepMs < CLOCK_STEP_MS_MIN ? [] : [{ at, code: CLOCK_UPDATED, parameter }];
  };
  return { poll };
};

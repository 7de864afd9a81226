/**
 * Finds intervals such as greens, calls, preemptions and faults in the events of one controller.
 * Names and rules follow Oregon DOT's `atspm` package with MAXTIME codes, so that timelines are
 * comparable.
 */

import {
  PEDESTRIAN_CLEARANCE,
  PEDESTRIAN_DETECTOR_ON,
  WALK,
} from '../../formats/event-log/event-codes.ts';
import type { LogEvent } from '../../formats/event-log/log-event.ts';
import { INTERVAL_KINDS, type IntervalKind } from './interval-kinds.ts';

export interface Interval {
  readonly name: string;
  /**
   * The phase, overlap, detector or value that the interval refers to, or null if there is none.
   */
  readonly value: number | null;
  readonly from: number;
  readonly to: number;
  /** True if both the start and the end of the interval were logged. */
  readonly isValid: boolean;
}

/** Consumes log events in order, and emits each interval when it ends. */
export interface IntervalFinder {
  readonly add: (event: LogEvent) => void;
  /** Emits the open intervals as invalid, or discards them, because a gap begins at `at`. */
  readonly interrupt: (at: number) => void;
  readonly end?: () => void;
}
type FinderFactory = (emit: (interval: Interval) => void) => IntervalFinder;

/** The duration shown in the timeline for an instantaneous event. */
const INSTANT_MS = 60_000;

const kindsByCode = new Map<number, IntervalKind[]>();
for (const kind of INTERVAL_KINDS) {
  for (const code of new Set([kind.begin, ...kind.end, ...kind.abort])) {
    kindsByCode.getOrInsert(code, []).push(kind);
  }
}

/** Finds the intervals that are delimited by a start event and an end event. */
export const findPairs: FinderFactory = (emit) => {
  // Entries are overwritten, not deleted: V8 reallocates a map after every few deletions.
  const begins = new Map(
    INTERVAL_KINDS.map((kind) => [kind, new Map<number, number | undefined>()]),
  );
  const close = (kind: IntervalKind, parameter: number, to: number, code?: number) => {
    const from = begins.get(kind)?.get(parameter);
    const isValid = code !== undefined && kind.end.includes(code);
    if (from === undefined || (kind.isWholeOnly && !isValid)) return;
    const value = kind.name === 'Watchdog' ? null : parameter;
    emit({ name: kind.name, value, from, to, isValid });
  };
  return {
    add: ({ at, code, parameter }) => {
      for (const kind of kindsByCode.get(code) ?? []) {
        close(kind, parameter, at, code);
        begins.get(kind)?.set(parameter, code === kind.begin ? at : undefined);
      }
    },
    interrupt: (at) => {
      for (const [kind, open] of begins) {
        for (const parameter of open.keys()) close(kind, parameter, at);
        open.clear();
      }
    },
  };
};

export const PEDESTRIAN_DELAY_CODES: readonly number[] = [
  PEDESTRIAN_DETECTOR_ON,
  WALK,
  PEDESTRIAN_CLEARANCE,
];

/**
 * Finds pedestrian delays: from a push-button actuation to the start of walk, or to the pedestrian
 * clearance if the walk event is missing.
 */
export const findPedestrianDelays: FinderFactory = (emit) => {
  const pushes = new Map<number, number>();
  /**
   * The phases whose pedestrian signal currently shows walk. A button press during the walk
   * interval causes no pedestrian delay.
   */
  const walks = new Set<number>();
  return {
    add: ({ at, code, parameter }) => {
      if (code === PEDESTRIAN_DETECTOR_ON) {
        if (!walks.has(parameter) && !pushes.has(parameter)) pushes.set(parameter, at);
      } else if (code === WALK || code === PEDESTRIAN_CLEARANCE) {
        const from = pushes.get(parameter);
        pushes.delete(parameter);
        if (code === WALK) walks.add(parameter);
        else walks.delete(parameter);
        if (from === undefined) return;
        emit({ name: 'Ped Delay', value: parameter, from, to: at, isValid: true });
      }
    },
    interrupt: () => {
      pushes.clear();
      walks.clear();
    },
  };
};

const INSTANTS: Readonly<Record<number, string>> = {
  131: 'Pattern Change',
  132: 'Cycle Length Change',
  179: 'Interval Advance',
  182: 'Power Failure',
  184: 'Power Restored',
};

/**
 * The event codes for power failure and power restored. The parameter of these events is unused.
 */
const POWER_CODES: readonly number[] = [182, 184];

const findInstants: FinderFactory = (emit) => ({
  add: ({ at, code, parameter }) => {
    const name = INSTANTS[code];
    if (name === undefined) return;
    const value = POWER_CODES.includes(code) ? null : parameter;
    emit({ name, value, from: at, to: at + INSTANT_MS, isValid: true });
  },
  interrupt: () => {},
});

const SWITCHES: Readonly<Record<number, string>> = {
  178: 'Manual Control',
  180: 'Stop Time Input',
  202: 'Aux Switch',
};

/** Finds the intervals of on/off events, whose parameter is 1 for on and 0 for off. */
const findSwitches: FinderFactory = (emit) => {
  const begins = new Map<number, number>();
  return {
    add: ({ at, code, parameter }) => {
      const name = SWITCHES[code];
      if (name === undefined) return;
      const from = begins.get(code);
      if (from !== undefined) emit({ name, value: 1, from, to: at, isValid: parameter === 0 });
      if (parameter === 1) begins.set(code, at);
      else begins.delete(code);
    },
    interrupt: (to) => {
      for (const [code, from] of begins)
        emit({ name: SWITCHES[code] ?? '', value: 1, from, to, isValid: false });
      begins.clear();
    },
  };
};

/**
 * Maps event codes to controller-wide states, such as flashing. Each state lasts until the next
 * event with the same code.
 */
const STATES: Readonly<Record<number, (parameter: number) => readonly string[]>> = {
  150: (parameter) =>
    ({ 2: ['Transition Longway'], 3: ['Transition Shortway'], 4: ['Transition Dwell'] })[
      parameter
    ] ?? [],
  173: (parameter) => {
    const name = FLASH[parameter - 1];
    return name === undefined ? [] : [`Flash - ${name}`];
  },
  174: (parameter) => ALARMS.filter((_, bit) => (parameter & (1 << bit)) !== 0),
  175: () => ['Alarm Group State'],
};
const FLASH = [
  'Other',
  'Not Flash',
  'Automatic',
  'Local Manual',
  'Fault Monitor',
  'MMU',
  'Startup',
  'Preempt',
];
const ALARMS = [
  'Cycle Fault',
  'Coord Fault',
  'Coord Fail',
  'Cycle Fail',
  'MMU Flash',
  'Local Flash',
];
const TRANSITION = 150;
const TRANSITION_STATE_MAX = 4;
const ALARM_GROUP = 175;

const findStates: FinderFactory = (emit) => {
  const open = new Map<number, LogEvent>();
  const close = ({ at: from, code, parameter }: LogEvent, to: number, { isValid = true } = {}) => {
    const value = code === ALARM_GROUP ? parameter : null;
    for (const name of STATES[code]?.(parameter) ?? []) {
      emit({ name, value, from, to, isValid });
    }
  };
  return {
    add: (event) => {
      const { at, code, parameter } = event;
      if (!STATES[code] || (code === TRANSITION && parameter > TRANSITION_STATE_MAX)) return;
      const last = open.get(code);
      // If several events with this code have the same timestamp, keep only the first, which has
      // the lowest parameter.
      if (last?.at === at) return;
      if (last) close(last, at);
      open.set(code, event);
    },
    interrupt: (at) => {
      for (const event of open.values()) close(event, at, { isValid: false });
      open.clear();
    },
    end: () => {
      for (const event of open.values()) {
        if (event.code !== TRANSITION) close(event, event.at + INSTANT_MS);
      }
    },
  };
};

/** The event codes that `findIntervals` reads. */
export const INTERVAL_CODES: readonly number[] = [
  ...kindsByCode.keys(),
  ...PEDESTRIAN_DELAY_CODES,
  ...Object.keys({ ...INSTANTS, ...SWITCHES, ...STATES }).map(Number),
];

const FINDERS = [findPairs, findPedestrianDelays, findInstants, findSwitches, findStates];

export const findIntervals: FinderFactory = (emit) => {
  const finders = FINDERS.map((find) => find(emit));
  return {
    add: (event) => {
      for (const { add } of finders) add(event);
    },
    interrupt: (at) => {
      for (const { interrupt } of finders) interrupt(at);
    },
    end: () => {
      for (const { end } of finders) end?.();
    },
  };
};

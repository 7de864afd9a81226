/**
 * The statuses of the signal exchange list (SXL) for traffic light controllers, with functions that
 * read their values. The status table in docs/rsmp.md is generated from this file.
 */
import type { Contact, Controller, Forecast, SignalGroup, Traffic } from './controller.ts';
import { letterOf } from './group-letters.ts';
import { dayTables, weekTable } from './time-tables.ts';
import { charactersOf, type Raw, timestampOf } from './values.ts';
import { isIn, type ListVersion, type Span } from './versions.ts';

/** The type of an RSMP component: the controller, a signal group or a detector logic. */
export type ComponentKind = 'controller' | 'group' | 'detector';

export interface Asked {
  readonly list: ListVersion;
  /** Number of the signal group or detector logic. */
  readonly number: number;
  /** Update interval that the supervisor requested. */
  readonly intervalMs?: number;
}

type Read = (controller: Controller, asked: Asked) => Raw;
/** A status value that exists only in some SXL versions. */
interface Versioned extends Span {
  readonly read: Read;
}

export interface StatusRow extends Span {
  readonly of: ComponentKind;
  /** Title of the status in the documentation. */
  readonly title: string;
  /** How the status is derived, or the reason why it is not supported. */
  readonly how: string;
  /** Readers for the status values, keyed by their SXL names. */
  readonly values: Readonly<Record<string, Read | Versioned>>;
  readonly isRefused?: true;
  /**
   * True for traffic counts, which are only sent at interval boundaries, such as every full minute.
   */
  readonly isCounted?: true;
}

const from = (since: ListVersion, read: Read): Versioned => ({ since, read });
const upTo = (until: ListVersion, read: Read): Versioned => ({ until, read });
/**
 * Reports an unmeasured value of a single detector as unknown, or as -1 before SXL 1.2. Statuses
 * that cover all detectors always use -1.
 */
const unmeasured: Read = (_, { list }) => (isIn(list, { since: '1.2' }) ? undefined : -1);

const digit = (isOn: boolean | undefined) => (isOn ? '1' : '0');
/**
 * Encodes binary signals as a string. Unused numbers are `-`, because SXL 1.1 and later distinguish
 * them from signals that are off.
 */
const contacts = (all: readonly Contact[], of: (one: Contact) => boolean | undefined) =>
  charactersOf(all, (one) => digit(of(one)), '-');
const forcedOf = (all: readonly Contact[]) => contacts(all, ({ isForced }) => isForced);

/** Intersection number 0 means all intersections of a site. A Greenwave site has exactly one. */
const ALL = '0';
const ofPosition =
  (is: (position: NonNullable<Controller['position']>) => boolean): Read =>
  ({ position }) =>
    position && is(position);
const sourceOf = (isOrdered: boolean): string => (isOrdered ? 'forced' : 'startup');
const positionSource: Read = ({ position }) =>
  sourceOf(position === 'flash' || position === 'dark');

const MODES = {
  control: 'control',
  startup: 'startup',
  flash: 'standby',
  dark: 'standby',
  failure: 'failure',
} as const;

const ofGroup =
  (of: (group: SignalGroup) => Raw): Read =>
  ({ groups }, { number }) => {
    const group = groups.find((one) => one.number === number);
    return group && of(group);
  };
const estimate = (
  which: 'nextGreen' | 'nextRed',
  when: Exclude<keyof Forecast, 'confidence'>,
): Read =>
  ofGroup((group) => {
    const ms = group[which]?.[when];
    return ms === undefined ? undefined : timestampOf(ms);
  });

const ofDetector =
  (of: (traffic: Traffic) => Raw): Read =>
  (controller, asked) => {
    const traffic = controller.count(asked.intervalMs).byDetector.get(asked.number);
    return (traffic && of(traffic)) ?? unmeasured(controller, asked);
  };
const start: Read = ({ count }, { intervalMs }) => timestampOf(count(intervalMs).startMs);
/**
 * Creates a reader for a comma-separated list with one value per detector logic, or -1 if
 * unmeasured.
 */
const ofDetectors =
  (of: (traffic: Traffic) => number | undefined): Read =>
  ({ count, detectors }, { intervalMs }) => {
    const { byDetector } = count(intervalMs);
    const highest = Math.max(0, ...detectors.map(({ number }) => number));
    const values = Array.from({ length: highest }, (_, k) => {
      const traffic = byDetector.get(k + 1);
      return Math.round((traffic && of(traffic)) ?? -1);
    });
    return values.length === 0 ? undefined : values.join(',');
  };

const VEHICLES = ['P', 'PS', 'L', 'LS', 'B', 'SP', 'MC', 'C', 'F'];
const classes = (read: Read) => Object.fromEntries(VEHICLES.map((name) => [name, read]));

const clockPart =
  (from: number, to: number): Read =>
  ({ nowMs }) =>
    timestampOf(nowMs).slice(from, to);

const planList =
  (of: (plan: Controller['plans'][number]) => string): Read =>
  ({ plans }) =>
    plans.length === 0 ? undefined : plans.map(of).join(',');

/**
 * Login status of the operator panel and the web interface. Greenwave has neither login, so no user
 * is ever reported.
 */
const login: StatusRow['values'] = {
  user: (_, { list }) => (isIn(list, { since: '1.1' }) ? 0 : 'nobody'),
  status: upTo('1.0.15', () => 'logout'),
};

const PER_SITE = 'The intersection number is always 0, because each site has one intersection.';

export const statuses: Readonly<Record<string, StatusRow>> = {
  S0001: {
    of: 'controller',
    title: 'Signal group status',
    how:
      'The state of each signal group, ordered by group number. During a yellow flash override, all ' +
      'groups report `c`, including those that flash red or are dark. The base cycle counter is common ' +
      'to the district, and the cycle counter is local to the intersection.',
    values: {
      signalgroupstatus: ({ groups, position }) =>
        position && charactersOf(groups, (group) => letterOf(group, position), 'a'),
      cyclecounter: ({ ownCycleS = 0 }) => Math.floor(ownCycleS),
      basecyclecounter: ({ baseCycleS = 0 }) => Math.floor(baseCycleS),
      stage: ({ stage = 0 }) => stage,
    },
  },
  S0002: {
    of: 'controller',
    title: 'Detector logic status',
    how: 'Vehicle presence in each lane, ordered by detector number.',
    values: { detectorlogicstatus: ({ detectors }) => contacts(detectors, ({ isOn }) => isOn) },
  },
  S0003: {
    of: 'controller',
    title: 'Input status',
    how: 'A push button has the input number `callNumber`, and a preemption has 128 + `preemptNumber`.',
    values: {
      inputstatus: ({ inputs }) => contacts(inputs, ({ isOn }) => isOn),
      extendedinputstatus: upTo('1.1', () => ''),
    },
  },
  S0004: {
    of: 'controller',
    title: 'Output status',
    how: 'The outputs that have been set by an override.',
    values: {
      outputstatus: ({ outputs }) => contacts(outputs, ({ isOn }) => isOn),
      extendedoutputstatus: upTo('1.1', () => ''),
    },
  },
  S0005: {
    of: 'controller',
    title: 'Controller starting',
    how: 'True from the end of flashing or dark mode until the first green.',
    values: {
      status: ofPosition((position) => position === 'startup'),
      statusByIntersection: from('1.2', ({ position }) =>
        position === undefined
          ? undefined
          : [{ intersection: ALL, startup: position === 'startup' ? 'True' : 'False' }],
      ),
    },
  },
  S0006: {
    of: 'controller',
    title: 'Emergency route',
    how: 'The active preemption, if any.',
    values: {
      status: ({ routes }) => routes.length > 0,
      // Before SXL 1.2, 0 (no route) is not a valid value, so the last active route is reported.
      emergencystage: ({ routes: [route], lastRoute }, { list }) =>
        route ?? (isIn(list, { since: '1.2' }) ? 0 : lastRoute),
    },
  },
  S0007: {
    of: 'controller',
    title: 'Controller switched on',
    how: `False while a dark mode override is active. ${PER_SITE}`,
    values: {
      intersection: () => ALL,
      status: ofPosition((position) => position !== 'dark'),
      source: from('1.1', positionSource),
    },
  },
  S0008: {
    of: 'controller',
    title: 'Manual control',
    how: 'True while an override holds a stage.',
    values: {
      intersection: () => ALL,
      status: ({ isManual }) => isManual,
      source: from('1.1', ({ isManual }) => sourceOf(isManual)),
    },
  },
  S0009: {
    of: 'controller',
    title: 'Fixed-time control',
    how: 'True while a fixed-time override is active.',
    values: {
      intersection: () => ALL,
      status: ({ isFixed }) => isFixed,
      source: from('1.1', ({ isFixed }) => sourceOf(isFixed)),
    },
  },
  S0010: {
    of: 'controller',
    title: 'Isolated control',
    how: 'True unless the intersection is coordinated with the district.',
    values: {
      intersection: () => ALL,
      status: ({ isCoordinated }) => isCoordinated !== true,
      source: from('1.1', () => 'control_block'),
    },
  },
  S0011: {
    of: 'controller',
    title: 'Yellow flash',
    how:
      'True while a yellow flash override is active. Flashing caused by a fault is reported by S0020 ' +
      `and an alarm. ${PER_SITE}`,
    values: {
      intersection: () => ALL,
      status: ofPosition((position) => position === 'flash'),
      source: from('1.1', positionSource),
    },
  },
  S0012: {
    of: 'controller',
    title: 'All red',
    how: 'True while all signal groups show red.',
    values: {
      intersection: () => ALL,
      status: ({ groups, position }) => position && groups.every(({ lamp }) => lamp === 'red'),
      source: from('1.1', () => 'control_block'),
    },
  },
  S0013: {
    of: 'controller',
    title: 'Police key',
    how: 'Always 0. Operator overrides are reported by S0007, S0008 and S0011.',
    values: { intersection: () => ALL, status: () => 0 },
  },
  S0014: {
    of: 'controller',
    title: 'Current time plan',
    how: 'The number of the active plan, or 253 for a plan that the leader has computed.',
    values: {
      status: ({ plan }) => plan,
      source: from('1.1', ({ isPlanOrdered }) => (isPlanOrdered ? 'forced' : 'calendar_clock')),
    },
  },
  S0015: {
    of: 'controller',
    title: 'Current traffic situation',
    how: 'Always 1. The leader selects the plan for all intersections based on measured traffic.',
    values: { status: () => 1, source: from('1.1', () => 'control_block') },
  },
  S0016: {
    of: 'controller',
    title: 'Number of detector logics',
    how: 'The number of detector logics reported by S0002.',
    values: { number: ({ detectors }) => detectors.length },
  },
  S0017: {
    of: 'controller',
    title: 'Number of signal groups',
    how: 'The number of signal groups reported by S0001.',
    values: { number: ({ groups }) => groups.length },
  },
  S0018: {
    of: 'controller',
    title: 'Number of time plans',
    how: 'The number of time plans listed by S0022.',
    until: '1.1',
    values: { number: ({ plans }) => plans.length },
  },
  S0019: {
    of: 'controller',
    title: 'Number of traffic situations',
    how: 'Always 1.',
    values: { number: () => 1 },
  },
  S0020: {
    of: 'controller',
    title: 'Control mode',
    how:
      '`failure` if the signals flash without an override; `standby` during a yellow flash or dark ' +
      'mode override.',
    values: {
      intersection: () => ALL,
      controlmode: ({ position }) => position && MODES[position],
    },
  },
  S0021: {
    of: 'controller',
    title: 'Forced detector logics',
    how: 'The detector logics that are forced by an operator or by M0008.',
    values: {
      detectorlogics: ({ detectors }) =>
        charactersOf(detectors, ({ isForced }) => digit(isForced), '0'),
    },
  },
  S0022: {
    of: 'controller',
    title: 'List of time plans',
    how: 'The plans defined in the district file.',
    since: '1.0.13',
    values: { status: planList(({ number }) => `${number}`) },
  },
  S0023: {
    of: 'controller',
    title: 'Dynamic bands',
    how:
      'The green extension that M0014 has set for each band. Band 1 is the first stage of a plan, ' +
      'band 2 the second, and so on.',
    since: '1.0.13',
    values: {
      status: ({ plans }) =>
        plans
          .flatMap(({ number, extensionsS }) =>
            extensionsS.map((byS, k) => `${number}-${k + 1}-${Math.round(byS)}`),
          )
          .join(','),
    },
  },
  S0024: {
    of: 'controller',
    title: 'Offsets',
    how: 'The offset of this intersection in each plan.',
    since: '1.0.13',
    values: { status: planList(({ number, offsetS }) => `${number}-${Math.round(offsetS)}`) },
  },
  S0025: {
    of: 'group',
    title: 'Time-of-green and time-of-red',
    how: 'The earliest, latest and most likely times of the next green and the next red under the active plan.',
    values: {
      minToGEstimate: estimate('nextGreen', 'minMs'),
      maxToGEstimate: estimate('nextGreen', 'maxMs'),
      likelyToGEstimate: estimate('nextGreen', 'likelyMs'),
      ToGConfidence: ofGroup(({ nextGreen }) => nextGreen?.confidence),
      minToREstimate: estimate('nextRed', 'minMs'),
      maxToREstimate: estimate('nextRed', 'maxMs'),
      likelyToREstimate: estimate('nextRed', 'likelyMs'),
      ToRConfidence: ofGroup(({ nextRed }) => nextRed?.confidence),
    },
  },
  S0026: {
    of: 'controller',
    title: 'Week time table',
    how:
      'The week time table set by M0016. By default, it is derived from the plan hours and days in the ' +
      'district file.',
    since: '1.0.13',
    values: { status: ({ timetable }) => weekTable(timetable) },
  },
  S0027: {
    of: 'controller',
    title: 'Time tables',
    how:
      'The time tables set by M0017. By default, each distinct daily schedule in the district file is ' +
      'one time table.',
    since: '1.0.13',
    values: { status: ({ timetable }) => dayTables(timetable) },
  },
  S0028: {
    of: 'controller',
    title: 'Cycle times',
    how: 'The cycle time of each plan.',
    since: '1.0.13',
    values: { status: planList(({ number, cycleS }) => `${number}-${Math.round(cycleS)}`) },
  },
  S0029: {
    of: 'controller',
    title: 'Forced inputs',
    how: 'The inputs that are forced by an operator, by M0006 or by M0019.',
    since: '1.0.13',
    values: { status: ({ inputs }) => forcedOf(inputs) },
  },
  S0030: {
    of: 'controller',
    title: 'Forced outputs',
    how: 'The outputs that are forced by an operator or by M0020.',
    since: '1.0.15',
    values: { status: ({ outputs }) => forcedOf(outputs) },
  },
  S0031: {
    of: 'controller',
    title: 'Loop detector sensitivity',
    how: 'The sensitivity levels set by M0021.',
    since: '1.0.15',
    values: {
      status: ({ detectors }) =>
        detectors
          .flatMap(({ number, sensitivity }) =>
            sensitivity === undefined ? [] : [`${number}-${sensitivity}`],
          )
          .join(','),
    },
  },
  S0032: {
    of: 'controller',
    title: 'Coordinated control',
    how:
      '`centralized` while the intersection is coordinated with the district, using cluster time as ' +
      'the common time base.',
    since: '1.1',
    values: {
      intersection: () => ALL,
      status: ({ isCoordinated }) => (isCoordinated ? 'centralized' : 'off'),
      source: () => 'control_block',
    },
  },
  S0033: {
    of: 'controller',
    title: 'Signal priority status',
    how: 'The state of each M0022 request. `completed` means that the signal group received green.',
    since: '1.1',
    values: {
      status: ({ priorities }) =>
        priorities.map(({ id, changedMs, state }) => ({
          r: id,
          t: timestampOf(changedMs),
          s: state,
        })),
    },
  },
  S0034: {
    of: 'controller',
    title: 'Timeout for dynamic bands',
    how: 'The timeout set by M0023.',
    since: '1.1',
    values: { status: ({ bandTimeoutM }) => bandTimeoutM },
  },
  S0035: {
    of: 'controller',
    title: 'Emergency routes',
    how: 'All active preemptions.',
    since: '1.2',
    values: { emergencyroutes: ({ routes }) => routes.map((route) => ({ id: `${route}` })) },
  },
  S0091: {
    of: 'controller',
    title: 'Operator panel login',
    how: 'Always reports no user, because there is no operator panel.',
    values: login,
  },
  S0092: {
    of: 'controller',
    title: 'Web interface login',
    how: 'Always reports no user, because the web UI of a running district is read-only.',
    values: login,
  },
  S0095: {
    of: 'controller',
    title: 'Version',
    how: 'The product name and version of Greenwave.',
    values: { status: ({ version }) => version },
  },
  S0096: {
    of: 'controller',
    title: 'Date and time',
    how: 'The time on the clock that the site uses for message timestamps.',
    values: {
      year: clockPart(0, 4),
      month: clockPart(5, 7),
      day: clockPart(8, 10),
      hour: clockPart(11, 13),
      minute: clockPart(14, 16),
      second: clockPart(17, 19),
    },
  },
  S0097: {
    of: 'controller',
    title: 'Checksum of traffic parameters',
    how: 'The SHA-256 checksum of the configuration that S0098 returns.',
    since: '1.0.15',
    values: {
      checksum: ({ parameters }) => parameters.sha256,
      timestamp: ({ parameters }) => timestampOf(parameters.sinceMs),
    },
  },
  S0098: {
    of: 'controller',
    title: 'Traffic parameters',
    how: 'The intersection and its plans, as defined in the district file.',
    since: '1.0.15',
    values: {
      config: ({ parameters }) => parameters.base64,
      timestamp: ({ parameters }) => timestampOf(parameters.sinceMs),
      version: ({ version }) => version,
    },
  },
  S0201: {
    of: 'detector',
    title: 'Number of vehicles',
    how: 'Vehicles are counted as they leave the lane.',
    isCounted: true,
    values: { starttime: start, vehicles: ofDetector(({ vehicles }) => vehicles) },
  },
  S0202: {
    of: 'detector',
    title: 'Speed',
    how: 'Available only from detectors that measure speed, such as cameras and radar.',
    isCounted: true,
    values: { starttime: start, speed: ofDetector(({ speedKmh }) => speedKmh) },
  },
  S0203: {
    of: 'detector',
    title: 'Occupancy',
    how: 'The percentage of the time during which the detector was occupied.',
    isCounted: true,
    values: { starttime: start, occupancy: ofDetector(({ occupancy }) => occupancy) },
  },
  S0204: {
    of: 'detector',
    title: 'Vehicles by class',
    how: 'Sensors do not report vehicle classes to Greenwave.',
    isCounted: true,
    isRefused: true,
    values: { starttime: start, ...classes(unmeasured) },
  },
  S0205: {
    of: 'controller',
    title: 'Number of vehicles, all detectors',
    how: 'The S0201 count of each detector, or -1 if it is not measured.',
    since: '1.0.14',
    isCounted: true,
    values: { start, vehicles: ofDetectors(({ vehicles }) => vehicles) },
  },
  S0206: {
    of: 'controller',
    title: 'Speed, all detectors',
    how: 'The S0202 speed of each detector, or -1 if it is not measured.',
    since: '1.0.14',
    isCounted: true,
    values: { start, speed: ofDetectors(({ speedKmh }) => speedKmh) },
  },
  S0207: {
    of: 'controller',
    title: 'Occupancy, all detectors',
    how: 'The S0203 occupancy of each detector, or -1 if it is not measured.',
    since: '1.0.14',
    isCounted: true,
    values: { start, occupancy: ofDetectors(({ occupancy }) => occupancy) },
  },
  S0208: {
    of: 'controller',
    title: 'Vehicles by class, all detectors',
    how: 'Always -1 (not measured), because sensors do not report vehicle classes to Greenwave.',
    since: '1.0.14',
    isCounted: true,
    isRefused: true,
    values: { start, ...classes(ofDetectors(() => undefined)) },
  },
};

/**
 * Returns the reader for a status value, or undefined if the SXL version does not define the value
 * for this component type.
 */
export const readerOf = (
  list: ListVersion,
  {
    kind,
    code,
    name,
  }: { readonly kind: ComponentKind; readonly code: string; readonly name: string },
): Read | undefined => {
  const row = Object.hasOwn(statuses, code) ? statuses[code] : undefined;
  if (row?.of !== kind || !isIn(list, row) || !Object.hasOwn(row.values, name)) return undefined;
  const found = row.values[name];
  if (typeof found === 'function') return found;
  return found && isIn(list, found) ? found.read : undefined;
};

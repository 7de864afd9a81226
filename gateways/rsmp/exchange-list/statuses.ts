/**
 * The statuses of the signal exchange list (SXL) for traffic light controllers, with functions that
 * read their values. The status table in docs/connect/rsmp.md is generated from this file.
 */
import type {
  BinarySignal,
  Controller,
  CountInterval,
  Forecast,
  SignalGroup,
  TrafficData,
} from './controller.ts';
import { encodeSignalGroupStatus } from './signal-group-status.ts';
import { formatTimeTables, formatWeekTable } from './time-tables.ts';
import { encodeByNumber, formatTimestamp, type RawValue } from './values.ts';
import { isInVersionRange, type SxlVersion, type VersionRange } from './versions.ts';

/** The type of an RSMP component: the controller, a signal group or a detector logic. */
export type ComponentKind = 'controller' | 'group' | 'detector';

export interface StatusQuery {
  readonly sxlVersion: SxlVersion;
  /** Number of the signal group or detector logic. */
  readonly number: number;
  /** The period that the update of a traffic count covers. */
  readonly interval?: CountInterval;
}

type StatusReader = (controller: Controller, query: StatusQuery) => RawValue;
/** A status value that exists only in some SXL versions. */
interface VersionedReader extends VersionRange {
  readonly read: StatusReader;
}

export interface StatusRow extends VersionRange {
  readonly componentKind: ComponentKind;
  /** Title of the status in the documentation. */
  readonly title: string;
  /** How the status is derived, or the reason why it is not supported. */
  readonly how: string;
  /**
   * Functions that read the status values, keyed by the values' names in the RSMP signal exchange
   * list.
   */
  readonly values: Readonly<Record<string, StatusReader | VersionedReader>>;
  readonly isRefused?: true;
  /**
   * True for traffic counts, which are only sent at interval boundaries, such as every full minute.
   */
  readonly isCounted?: true;
  /** True if the status is unknown until the gateway has received the replicated state. */
  readonly needsDistrictState?: true;
}

const sinceVersion = (since: SxlVersion, read: StatusReader): VersionedReader => ({ since, read });
const untilVersion = (until: SxlVersion, read: StatusReader): VersionedReader => ({ until, read });
/**
 * Returns the value to report when a single detector has no measurement: unknown, or -1 before SXL
 * 1.2. Statuses that cover all detectors always use -1.
 */
const unmeasured: StatusReader = (_, { sxlVersion }) =>
  isInVersionRange(sxlVersion, { since: '1.2' }) ? undefined : -1;

const digit = (isOn: boolean | undefined) => (isOn ? '1' : '0');
/**
 * Encodes on/off states as a string with one character per number. Unused numbers are encoded as
 * `-`, because SXL 1.1 and later distinguish unused from off.
 */
const encodeBinarySignals = (
  all: readonly BinarySignal[],
  select: (one: BinarySignal) => boolean | undefined,
) => encodeByNumber(all, (one) => digit(select(one)), '-');
const encodeForcedFlags = (all: readonly BinarySignal[]) =>
  encodeBinarySignals(all, ({ isForced }) => isForced);
/** The status is unknown, instead of all off, if the state of no signal is known. */
const encodeKnownStates = (all: readonly BinarySignal[]) =>
  all.length > 0 && all.every(({ isOn }) => isOn === undefined)
    ? undefined
    : encodeBinarySignals(all, ({ isOn }) => isOn);

/** Intersection number 0 means all intersections of a site. A Greenwave site has exactly one. */
const ALL_INTERSECTIONS = '0';
const positionReader =
  (predicate: (position: NonNullable<Controller['position']>) => boolean): StatusReader =>
  ({ position }) =>
    position && predicate(position);
const sourceOf = (isForced: boolean | undefined): string => (isForced ? 'forced' : 'startup');
/** Creates a reader for the source of a state that is caused by an override or by a fault. */
const outageSource =
  (ordered: Controller['position'], shown: Controller['outage']): StatusReader =>
  ({ position, outage }) =>
    position &&
    (position === 'failure' && outage === shown ? 'other' : sourceOf(position === ordered));

/** The ranges of the plan number, the band number and the extension in S0023. */
const BAND_PLAN_MAX = 99;
const BANDS_MAX = 10;
const BAND_EXTENSION_MAX_S = 99;

const MODES = {
  control: 'control',
  startup: 'startup',
  flash: 'standby',
  dark: 'standby',
  failure: 'failure',
} as const;

const groupReader =
  (select: (group: SignalGroup) => RawValue): StatusReader =>
  ({ groups }, { number }) => {
    const group = groups.find((one) => one.number === number);
    return group && select(group);
  };
const estimateReader = (
  change: 'nextGreen' | 'nextRed',
  bound: Exclude<keyof Forecast, 'confidence'>,
): StatusReader =>
  groupReader((group) => {
    const ms = group[change]?.[bound];
    return ms === undefined ? undefined : formatTimestamp(ms);
  });

const detectorReader =
  (select: (traffic: TrafficData) => RawValue): StatusReader =>
  (controller, query) => {
    const traffic = controller.count(query.interval)?.byDetector.get(query.number);
    return (traffic && select(traffic)) ?? unmeasured(controller, query);
  };
const start: StatusReader = ({ count }, { interval }) => {
  const startMs = count(interval)?.startMs;
  return startMs === undefined ? undefined : formatTimestamp(startMs);
};
/**
 * Creates a reader for a comma-separated list with one value per detector logic, or -1 if
 * unmeasured.
 */
const allDetectorsReader =
  (select: (traffic: TrafficData) => number | undefined): StatusReader =>
  ({ count, detectors }, { interval }) => {
    const byDetector = count(interval)?.byDetector;
    const highest = Math.max(0, ...detectors.map(({ number }) => number));
    const values = Array.from({ length: highest }, (_, k) => {
      const traffic = byDetector?.get(k + 1);
      return Math.round((traffic && select(traffic)) ?? -1);
    });
    return values.length === 0 ? undefined : values.join(',');
  };

const VEHICLE_CLASSES = ['P', 'PS', 'L', 'LS', 'B', 'SP', 'MC', 'C', 'F'];
const forAllVehicleClasses = (read: StatusReader) =>
  Object.fromEntries(VEHICLE_CLASSES.map((name) => [name, read]));

const clockPart =
  (startIndex: number, endIndex: number): StatusReader =>
  ({ nowMs }) =>
    formatTimestamp(nowMs).slice(startIndex, endIndex);

const planList =
  (select: (plan: Controller['plans'][number]) => string): StatusReader =>
  ({ plans }) =>
    plans.length === 0 ? undefined : plans.map(select).join(',');

/**
 * Login status of the operator panel and the web interface. Greenwave has no logins, so no user is
 * ever reported.
 */
const login: StatusRow['values'] = {
  user: (_, { sxlVersion }) => (isInVersionRange(sxlVersion, { since: '1.1' }) ? 0 : 'nobody'),
  status: untilVersion('1.0.15', () => 'logout'),
};

const SINGLE_INTERSECTION_NOTE =
  'The intersection number is always 0, because each site has one intersection.';

export const statuses: Readonly<Record<string, StatusRow>> = {
  S0001: {
    componentKind: 'controller',
    title: 'Signal group status',
    how:
      'The state of each signal group, ordered by group number. During a yellow flash override, all ' +
      'groups report `c`, including those that flash red or are dark. The base cycle counter is common ' +
      'to the district, and the cycle counter is local to the intersection. Both are 0 while it runs free.',
    values: {
      signalgroupstatus: ({ groups, position }) =>
        position && groups.some(({ lamp }) => lamp)
          ? encodeByNumber(groups, (group) => encodeSignalGroupStatus(group, position), 'a')
          : undefined,
      cyclecounter: ({ ownCycleS }) => ownCycleS && Math.floor(ownCycleS),
      basecyclecounter: ({ baseCycleS }) => baseCycleS && Math.floor(baseCycleS),
      stage: ({ stage = 0 }) => stage,
    },
  },
  S0002: {
    componentKind: 'controller',
    title: 'Detector logic status',
    how: 'Vehicle presence in each lane, ordered by detector number.',
    values: {
      detectorlogicstatus: ({ detectors }) => encodeKnownStates(detectors),
    },
  },
  S0003: {
    componentKind: 'controller',
    title: 'Input status',
    how: 'A push button has the input number `callNumber`, and a preemption has 128 + `preemptNumber`.',
    values: {
      inputstatus: ({ inputs }) => encodeKnownStates(inputs),
      extendedinputstatus: untilVersion('1.1', () => ''),
    },
  },
  S0004: {
    componentKind: 'controller',
    needsDistrictState: true,
    title: 'Output status',
    how: 'The outputs that have been set by an override.',
    values: {
      outputstatus: ({ outputs }) => encodeBinarySignals(outputs, ({ isOn }) => isOn),
      extendedoutputstatus: untilVersion('1.1', () => ''),
    },
  },
  S0005: {
    componentKind: 'controller',
    title: 'Controller starting',
    how: 'True from the end of flashing or dark mode until the first green.',
    values: {
      status: positionReader((position) => position === 'startup'),
      statusByIntersection: sinceVersion('1.2', ({ position }) =>
        position === undefined
          ? undefined
          : [
              {
                intersection: ALL_INTERSECTIONS,
                startup: position === 'startup' ? 'True' : 'False',
              },
            ],
      ),
    },
  },
  S0006: {
    componentKind: 'controller',
    needsDistrictState: true,
    title: 'Emergency route',
    how: 'The active preemption, if any.',
    values: {
      status: ({ routes }) => routes.length > 0,
      // Before version 1.2 of the signal exchange list, 0 (no emergency route) is not a valid
      // value. The most recently active route is reported instead.
      emergencystage: ({ routes: [route], lastRoute }, { sxlVersion }) =>
        route ?? (isInVersionRange(sxlVersion, { since: '1.2' }) ? 0 : lastRoute),
    },
  },
  S0007: {
    componentKind: 'controller',
    title: 'Controller switched on',
    how: `False while all signals are dark. ${SINGLE_INTERSECTION_NOTE}`,
    values: {
      intersection: () => ALL_INTERSECTIONS,
      status: ({ position, outage }) =>
        position && position !== 'dark' && !(position === 'failure' && outage === 'dark'),
      source: sinceVersion('1.1', outageSource('dark', 'dark')),
    },
  },
  S0008: {
    componentKind: 'controller',
    title: 'Manual control',
    how: 'True while an operator override keeps one stage green.',
    values: {
      intersection: () => ALL_INTERSECTIONS,
      status: ({ isManual }) => isManual,
      source: sinceVersion('1.1', ({ isManual }) => sourceOf(isManual)),
    },
  },
  S0009: {
    componentKind: 'controller',
    title: 'Fixed-time control',
    how: 'True while a fixed-time override is active.',
    values: {
      intersection: () => ALL_INTERSECTIONS,
      status: ({ isFixed }) => isFixed,
      source: sinceVersion('1.1', ({ isFixed }) => sourceOf(isFixed)),
    },
  },
  S0010: {
    componentKind: 'controller',
    title: 'Isolated control',
    how: 'True unless the intersection is coordinated with the district.',
    values: {
      intersection: () => ALL_INTERSECTIONS,
      status: ({ isCoordinated }) => (isCoordinated === undefined ? undefined : !isCoordinated),
      source: sinceVersion('1.1', () => 'control_block'),
    },
  },
  S0011: {
    componentKind: 'controller',
    title: 'Yellow flash',
    how:
      'True during a yellow flash override, and while any signal flashes yellow because of a fault ' +
      `(source \`other\`). ${SINGLE_INTERSECTION_NOTE}`,
    values: {
      intersection: () => ALL_INTERSECTIONS,
      status: ({ position, outage }) =>
        position && (position === 'flash' || (position === 'failure' && outage === 'yellowFlash')),
      source: sinceVersion('1.1', outageSource('flash', 'yellowFlash')),
    },
  },
  S0012: {
    componentKind: 'controller',
    title: 'All red',
    how: 'True while all signal groups show red.',
    values: {
      intersection: () => ALL_INTERSECTIONS,
      status: ({ groups }) =>
        groups.some(({ lamp }) => lamp) ? groups.every(({ lamp }) => lamp === 'red') : undefined,
      source: sinceVersion('1.1', () => 'control_block'),
    },
  },
  S0013: {
    componentKind: 'controller',
    title: 'Police key',
    how: 'Always 0. Operator overrides are reported by S0007, S0008 and S0011.',
    values: { intersection: () => ALL_INTERSECTIONS, status: () => 0 },
  },
  S0014: {
    componentKind: 'controller',
    needsDistrictState: true,
    title: 'Current time plan',
    how: 'The number of the active plan, or 253 for a plan that the leader has computed.',
    values: {
      status: ({ plan }) => plan,
      source: sinceVersion('1.1', ({ isPlanForced }) =>
        isPlanForced ? 'forced' : 'calendar_clock',
      ),
    },
  },
  S0015: {
    componentKind: 'controller',
    title: 'Current traffic situation',
    how: 'Always 1, in which the leader selects the plan.',
    values: { status: () => 1, source: sinceVersion('1.1', () => 'control_block') },
  },
  S0016: {
    componentKind: 'controller',
    title: 'Number of detector logics',
    how: 'The number of detector logics reported by S0002.',
    values: { number: ({ detectors }) => detectors.length },
  },
  S0017: {
    componentKind: 'controller',
    title: 'Number of signal groups',
    how: 'The number of signal groups reported by S0001.',
    values: { number: ({ groups }) => groups.length },
  },
  S0018: {
    componentKind: 'controller',
    title: 'Number of time plans',
    how: 'The number of time plans listed by S0022.',
    until: '1.1',
    values: { number: ({ plans }) => plans.length },
  },
  S0019: {
    componentKind: 'controller',
    title: 'Number of traffic situations',
    how: 'Always 1.',
    values: { number: () => 1 },
  },
  S0020: {
    componentKind: 'controller',
    title: 'Control mode',
    how:
      '`failure` if the signals flash without an override; `standby` during a yellow flash or dark ' +
      'mode override.',
    values: {
      intersection: () => ALL_INTERSECTIONS,
      controlmode: ({ position }) => position && MODES[position],
    },
  },
  S0021: {
    componentKind: 'controller',
    needsDistrictState: true,
    title: 'Forced detector logics',
    how: 'The detector logics that are forced by an operator or by M0008.',
    values: {
      detectorlogics: ({ detectors }) =>
        encodeByNumber(detectors, ({ isForced }) => digit(isForced), '0'),
    },
  },
  S0022: {
    componentKind: 'controller',
    title: 'List of time plans',
    how: 'The named plans of the district.',
    since: '1.0.13',
    values: { status: planList(({ number }) => `${number}`) },
  },
  S0023: {
    componentKind: 'controller',
    needsDistrictState: true,
    title: 'Dynamic bands',
    how:
      'The green extension that M0014 has set for each band. Band 1 is the first stage of a plan, ' +
      'band 2 the second, and so on.',
    since: '1.0.13',
    values: {
      status: ({ plans }) =>
        plans
          .filter(({ number }) => number <= BAND_PLAN_MAX)
          .flatMap(({ number, extensionsS }) =>
            extensionsS
              .slice(0, BANDS_MAX)
              .map(
                (extensionS, k) =>
                  `${number}-${k + 1}-${Math.min(BAND_EXTENSION_MAX_S, Math.round(extensionS))}`,
              ),
          )
          .join(','),
    },
  },
  S0024: {
    componentKind: 'controller',
    needsDistrictState: true,
    title: 'Offsets',
    how: 'The offset of this intersection in each plan. An RSMP offset advances the local cycle and `offsetS` delays it, so the value is the cycle time minus `offsetS`. It is 0 if the intersection runs free.',
    since: '1.0.13',
    values: { status: planList(({ number, offsetS }) => `${number}-${Math.round(offsetS)}`) },
  },
  S0025: {
    componentKind: 'group',
    title: 'Time-of-green and time-of-red',
    how: 'The earliest, latest and most likely times of the next green and the next red under the active plan.',
    values: {
      minToGEstimate: estimateReader('nextGreen', 'minMs'),
      maxToGEstimate: estimateReader('nextGreen', 'maxMs'),
      likelyToGEstimate: estimateReader('nextGreen', 'likelyMs'),
      ToGConfidence: groupReader(({ nextGreen }) => nextGreen?.confidence),
      minToREstimate: estimateReader('nextRed', 'minMs'),
      maxToREstimate: estimateReader('nextRed', 'maxMs'),
      likelyToREstimate: estimateReader('nextRed', 'likelyMs'),
      ToRConfidence: groupReader(({ nextRed }) => nextRed?.confidence),
    },
  },
  S0026: {
    componentKind: 'controller',
    needsDistrictState: true,
    title: 'Week time table',
    how: 'The week time table set by M0016. By default, it is derived from the district’s schedule.',
    since: '1.0.13',
    values: { status: ({ timetable }) => formatWeekTable(timetable) },
  },
  S0027: {
    componentKind: 'controller',
    needsDistrictState: true,
    title: 'Time tables',
    how: 'The time tables set by M0017. By default, each distinct daily schedule is one time table.',
    since: '1.0.13',
    values: { status: ({ timetable }) => formatTimeTables(timetable) },
  },
  S0028: {
    componentKind: 'controller',
    needsDistrictState: true,
    title: 'Cycle times',
    how: 'The cycle time of this intersection in each plan, or 0 if it runs free.',
    since: '1.0.13',
    values: { status: planList(({ number, cycleS }) => `${number}-${Math.round(cycleS)}`) },
  },
  S0029: {
    componentKind: 'controller',
    title: 'Forced inputs',
    how: 'The forced inputs, whether set with greenwave order, M0006 or M0019.',
    since: '1.0.13',
    values: { status: ({ inputs }) => encodeForcedFlags(inputs) },
  },
  S0030: {
    componentKind: 'controller',
    needsDistrictState: true,
    title: 'Forced outputs',
    how: 'The outputs that are forced by an operator or by M0020.',
    since: '1.0.15',
    values: { status: ({ outputs }) => encodeForcedFlags(outputs) },
  },
  S0031: {
    componentKind: 'controller',
    needsDistrictState: true,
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
    componentKind: 'controller',
    title: 'Coordinated control',
    how:
      '`centralized` while the intersection is coordinated with the district, using local time as ' +
      'the common time base.',
    since: '1.1',
    values: {
      intersection: () => ALL_INTERSECTIONS,
      status: ({ isCoordinated }) =>
        isCoordinated === undefined ? undefined : isCoordinated ? 'centralized' : 'off',
      source: () => 'control_block',
    },
  },
  S0033: {
    componentKind: 'controller',
    title: 'Signal priority status',
    how: 'The state of each M0022 request. A final state is sent once to each supervisor.',
    since: '1.1',
    values: {
      status: ({ priorities }) =>
        priorities.map(({ id, changedMs, state }) => ({
          r: id,
          t: formatTimestamp(changedMs),
          s: state,
        })),
    },
  },
  S0034: {
    componentKind: 'controller',
    title: 'Timeout for dynamic bands',
    how: 'The timeout set by M0023.',
    since: '1.1',
    values: { status: ({ bandTimeoutMinutes }) => bandTimeoutMinutes },
  },
  S0035: {
    componentKind: 'controller',
    needsDistrictState: true,
    title: 'Emergency routes',
    how: 'All active preemptions.',
    since: '1.2',
    values: { emergencyroutes: ({ routes }) => routes.map((route) => ({ id: `${route}` })) },
  },
  S0091: {
    componentKind: 'controller',
    title: 'Operator panel login',
    how: 'Always reports no user, because there is no operator panel.',
    values: login,
  },
  S0092: {
    componentKind: 'controller',
    title: 'Web interface login',
    how: 'Always reports no user, because the web UI has no user accounts.',
    values: login,
  },
  S0095: {
    componentKind: 'controller',
    title: 'Version',
    how: 'The product name and version of Greenwave.',
    values: { status: ({ version }) => version },
  },
  S0096: {
    componentKind: 'controller',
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
    componentKind: 'controller',
    title: 'Checksum of traffic parameters',
    how: 'The SHA-256 checksum of the configuration that S0098 returns.',
    since: '1.0.15',
    values: {
      checksum: ({ parameters }) => parameters.sha256,
      timestamp: ({ parameters }) => formatTimestamp(parameters.sinceMs),
    },
  },
  S0098: {
    componentKind: 'controller',
    title: 'Traffic parameters',
    how: 'The intersection, and the named plans of the district.',
    since: '1.0.15',
    values: {
      config: ({ parameters }) => parameters.base64,
      timestamp: ({ parameters }) => formatTimestamp(parameters.sinceMs),
      version: ({ version }) => version,
    },
  },
  S0201: {
    componentKind: 'detector',
    title: 'Number of vehicles',
    how: 'Vehicles are counted as they cross the stop line.',
    isCounted: true,
    values: { starttime: start, vehicles: detectorReader(({ vehicles }) => vehicles) },
  },
  S0202: {
    componentKind: 'detector',
    title: 'Speed',
    how: 'Available only from detectors that measure speed, such as cameras and radar.',
    isCounted: true,
    values: { starttime: start, speed: detectorReader(({ speedKmh }) => speedKmh) },
  },
  S0203: {
    componentKind: 'detector',
    title: 'Occupancy',
    how: 'The percentage of the time during which the detector was occupied.',
    isCounted: true,
    values: { starttime: start, occupancy: detectorReader(({ occupancy }) => occupancy) },
  },
  S0204: {
    componentKind: 'detector',
    title: 'Vehicles by class',
    how: 'Sensors do not report vehicle classes to Greenwave.',
    isCounted: true,
    isRefused: true,
    values: { starttime: start, ...forAllVehicleClasses(unmeasured) },
  },
  S0205: {
    componentKind: 'controller',
    title: 'Number of vehicles, all detectors',
    how: 'The S0201 count of each detector, or -1 if it is not measured.',
    since: '1.0.14',
    isCounted: true,
    values: { start, vehicles: allDetectorsReader(({ vehicles }) => vehicles) },
  },
  S0206: {
    componentKind: 'controller',
    title: 'Speed, all detectors',
    how: 'The S0202 speed of each detector, or -1 if it is not measured.',
    since: '1.0.14',
    isCounted: true,
    values: { start, speed: allDetectorsReader(({ speedKmh }) => speedKmh) },
  },
  S0207: {
    componentKind: 'controller',
    title: 'Occupancy, all detectors',
    how: 'The S0203 occupancy of each detector, or -1 if it is not measured.',
    since: '1.0.14',
    isCounted: true,
    values: { start, occupancy: allDetectorsReader(({ occupancy }) => occupancy) },
  },
  S0208: {
    componentKind: 'controller',
    title: 'Vehicles by class, all detectors',
    how: 'Always -1 (not measured), because sensors do not report vehicle classes to Greenwave.',
    since: '1.0.14',
    isCounted: true,
    isRefused: true,
    values: { start, ...forAllVehicleClasses(allDetectorsReader(() => undefined)) },
  },
};

/**
 * Returns the reader for a status value, or undefined if the SXL version does not define the value
 * for this component type.
 */
export const readerOf = (
  sxlVersion: SxlVersion,
  {
    kind,
    code,
    name,
  }: { readonly kind: ComponentKind; readonly code: string; readonly name: string },
): StatusReader | undefined => {
  const row = Object.hasOwn(statuses, code) ? statuses[code] : undefined;
  if (
    row?.componentKind !== kind ||
    !isInVersionRange(sxlVersion, row) ||
    !Object.hasOwn(row.values, name)
  )
    return undefined;
  const found = row.values[name];
  const versioned: VersionedReader | undefined =
    typeof found === 'function' ? { read: found } : found;
  if (!versioned || !isInVersionRange(sxlVersion, versioned)) return undefined;
  return (controller, query) =>
    row.needsDistrictState && !controller.hasDistrictState
      ? undefined
      : versioned.read(controller, query);
};

/**
 * Every status of the traffic light exchange list: how it is told, or why it is not. The manual has
 * the same table (docs/rsmp.md).
 */
import type { Contact, Controller, Forecast, SignalGroup, Traffic } from './controller.ts';
import { letterOf } from './group-letters.ts';
import { dayTables, weekTable } from './time-tables.ts';
import { charactersOf, type Raw, timestampOf } from './values.ts';
import { isIn, type ListVersion, type Span } from './versions.ts';

/** What a component is: the controller itself, or a part of it that has a number. */
export type ComponentKind = 'controller' | 'group' | 'detector';

export interface Asked {
  readonly list: ListVersion;
  /** The number of the group or detector. */
  readonly number: number;
  /** How often the supervisor wants to hear of it. */
  readonly intervalMs?: number;
}

type Read = (controller: Controller, asked: Asked) => Raw;
/** A value that only some versions of the list have. */
interface Versioned extends Span {
  readonly read: Read;
}

export interface StatusRow extends Span {
  readonly of: ComponentKind;
  /** What the list calls it. */
  readonly title: string;
  /** How it is told, or, without `values`, why it is not. */
  readonly how: string;
  /** By the names of the list. */
  readonly values: Readonly<Record<string, Read | Versioned>>;
  readonly isRefused?: true;
  /** Traffic data is told at even times only, such as on every full minute. */
  readonly isCounted?: true;
}

const from = (since: ListVersion, read: Read): Versioned => ({ since, read });
const upTo = (until: ListVersion, read: Read): Versioned => ({ until, read });
/** Before 1.2 single values could not be unknown; those for all detectors always had -1 for it. */
const unmeasured: Read = (_, { list }) => (isIn(list, { since: '1.2' }) ? undefined : -1);

const digit = (isOn: boolean | undefined) => (isOn ? '1' : '0');
/** From 1.1 on, a number that nothing has is no longer the same as one that is off. */
const contacts = (all: readonly Contact[], of: (one: Contact) => boolean | undefined) =>
  charactersOf(all, (one) => digit(of(one)), '-');
const forcedOf = (all: readonly Contact[]) => contacts(all, ({ isForced }) => isForced);

/** A site has one intersection, and 0 stands for all of a site. */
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
/** One value for each detector; -1 stands for none. */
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

/** Whether somebody works at the cabinet’s panel or on its web page: there is none. */
const login: StatusRow['values'] = {
  user: (_, { list }) => (isIn(list, { since: '1.1' }) ? 0 : 'nobody'),
  status: upTo('1.0.15', () => 'logout'),
};

const PER_SITE = 'Intersection 0: a site has one.';

export const statuses: Readonly<Record<string, StatusRow>> = {
  S0001: {
    of: 'controller',
    title: 'Signal groups',
    how: 'What the lamps show, by the numbers of the groups. In ordered yellow flash all have `c`, also those that flash red or are dark then. The counters are those of the common cycle and of the intersection.',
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
    title: 'Detector logics',
    how: 'Whether vehicles are there, by the numbers of the lanes’ detectors.',
    values: { detectorlogicstatus: ({ detectors }) => contacts(detectors, ({ isOn }) => isOn) },
  },
  S0003: {
    of: 'controller',
    title: 'Inputs',
    how: 'Push buttons by their `callNumber`, preemptions by 128 and their `preemptNumber`.',
    values: {
      inputstatus: ({ inputs }) => contacts(inputs, ({ isOn }) => isOn),
      extendedinputstatus: upTo('1.1', () => ''),
    },
  },
  S0004: {
    of: 'controller',
    title: 'Outputs',
    how: 'Those that were ordered.',
    values: {
      outputstatus: ({ outputs }) => contacts(outputs, ({ isOn }) => isOn),
      extendedoutputstatus: upTo('1.1', () => ''),
    },
  },
  S0005: {
    of: 'controller',
    title: 'Starting',
    how: 'From flashing or dark until the first green.',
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
    how: 'Preemptions that stand.',
    values: {
      status: ({ routes }) => routes.length > 0,
      // Before 1.2 there was no number for none.
      emergencystage: ({ routes: [route], lastRoute }, { list }) =>
        route ?? (isIn(list, { since: '1.2' }) ? 0 : lastRoute),
    },
  },
  S0007: {
    of: 'controller',
    title: 'Switched on',
    how: `False while it is dark by order. ${PER_SITE}`,
    values: {
      intersection: () => ALL,
      status: ofPosition((position) => position !== 'dark'),
      source: from('1.1', positionSource),
    },
  },
  S0008: {
    of: 'controller',
    title: 'Manual control',
    how: 'True while a stage stands by order.',
    values: {
      intersection: () => ALL,
      status: ({ isManual }) => isManual,
      source: from('1.1', ({ isManual }) => sourceOf(isManual)),
    },
  },
  S0009: {
    of: 'controller',
    title: 'Fixed-time control',
    how: 'True while it is ordered.',
    values: {
      intersection: () => ALL,
      status: ({ isFixed }) => isFixed,
      source: from('1.1', ({ isFixed }) => sourceOf(isFixed)),
    },
  },
  S0010: {
    of: 'controller',
    title: 'Isolated control',
    how: 'True unless it keeps step with the district.',
    values: {
      intersection: () => ALL,
      status: ({ isCoordinated }) => isCoordinated !== true,
      source: from('1.1', () => 'control_block'),
    },
  },
  S0011: {
    of: 'controller',
    title: 'Yellow flash',
    how: `True while it is ordered. Flashing after a fault is S0020 and an alarm. ${PER_SITE}`,
    values: {
      intersection: () => ALL,
      status: ofPosition((position) => position === 'flash'),
      source: from('1.1', positionSource),
    },
  },
  S0012: {
    of: 'controller',
    title: 'All red',
    how: 'True while every lamp is red.',
    values: {
      intersection: () => ALL,
      status: ({ groups, position }) => position && groups.every(({ lamp }) => lamp === 'red'),
      source: from('1.1', () => 'control_block'),
    },
  },
  S0013: {
    of: 'controller',
    title: 'Police key',
    how: 'Always 0: S0007, S0008 and S0011 show what people have ordered.',
    values: { intersection: () => ALL, status: () => 0 },
  },
  S0014: {
    of: 'controller',
    title: 'Time plan',
    how: 'The number of the plan in force. 253 stands for one that the leader has computed.',
    values: {
      status: ({ plan }) => plan,
      source: from('1.1', ({ isPlanOrdered }) => (isPlanOrdered ? 'forced' : 'calendar_clock')),
    },
  },
  S0015: {
    of: 'controller',
    title: 'Traffic situation',
    how: 'Always 1: the leader chooses the plan of all intersections by the measured traffic.',
    values: { status: () => 1, source: from('1.1', () => 'control_block') },
  },
  S0016: {
    of: 'controller',
    title: 'Number of detector logics',
    how: 'Those of S0002.',
    values: { number: ({ detectors }) => detectors.length },
  },
  S0017: {
    of: 'controller',
    title: 'Number of signal groups',
    how: 'Those of S0001.',
    values: { number: ({ groups }) => groups.length },
  },
  S0018: {
    of: 'controller',
    title: 'Number of time plans',
    how: 'Those of S0022.',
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
    how: '`failure` while lamps flash without an order; `standby` by order.',
    values: {
      intersection: () => ALL,
      controlmode: ({ position }) => position && MODES[position],
    },
  },
  S0021: {
    of: 'controller',
    title: 'Forced detector logics',
    how: 'By an operator or by M0008.',
    values: {
      detectorlogics: ({ detectors }) =>
        charactersOf(detectors, ({ isForced }) => digit(isForced), '0'),
    },
  },
  S0022: {
    of: 'controller',
    title: 'List of time plans',
    how: 'The plans of the district file.',
    since: '1.0.13',
    values: { status: planList(({ number }) => `${number}`) },
  },
  S0023: {
    of: 'controller',
    title: 'Dynamic bands',
    how: 'Band 1 is the first stage of a plan, and so on; its extension is what M0014 has added to the green.',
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
    how: 'Those of the plans, at this intersection.',
    since: '1.0.13',
    values: { status: planList(({ number, offsetS }) => `${number}-${Math.round(offsetS)}`) },
  },
  S0025: {
    of: 'group',
    title: 'Time of green and of red',
    how: 'The earliest and the latest time that the running plan allows, and the likely one.',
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
    title: 'Week table',
    how: 'The one of M0016. Until that is ordered, it is made of the hours and days of the plans in the district file.',
    since: '1.0.13',
    values: { status: ({ timetable }) => weekTable(timetable) },
  },
  S0027: {
    of: 'controller',
    title: 'Time tables',
    how: 'The same, for each kind of day.',
    since: '1.0.13',
    values: { status: ({ timetable }) => dayTables(timetable) },
  },
  S0028: {
    of: 'controller',
    title: 'Cycle times',
    how: 'Those of the plans.',
    since: '1.0.13',
    values: { status: planList(({ number, cycleS }) => `${number}-${Math.round(cycleS)}`) },
  },
  S0029: {
    of: 'controller',
    title: 'Forced inputs',
    how: 'By an operator, by M0006 or by M0019.',
    since: '1.0.13',
    values: { status: ({ inputs }) => forcedOf(inputs) },
  },
  S0030: {
    of: 'controller',
    title: 'Forced outputs',
    how: 'By an operator or by M0020.',
    since: '1.0.15',
    values: { status: ({ outputs }) => forcedOf(outputs) },
  },
  S0031: {
    of: 'controller',
    title: 'Sensitivity of loops',
    how: 'Those that M0021 ordered.',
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
    how: '`centralized` while it keeps step with the district: the clock of the cluster is the common one.',
    since: '1.1',
    values: {
      intersection: () => ALL,
      status: ({ isCoordinated }) => (isCoordinated ? 'centralized' : 'off'),
      source: () => 'control_block',
    },
  },
  S0033: {
    of: 'controller',
    title: 'Signal priority',
    how: 'What became of the requests of M0022. `completed`: the green came.',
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
    title: 'Time limit of dynamic bands',
    how: 'As set by M0023.',
    since: '1.1',
    values: { status: ({ bandTimeoutM }) => bandTimeoutM },
  },
  S0035: {
    of: 'controller',
    title: 'Emergency routes',
    how: 'Preemptions that stand.',
    since: '1.2',
    values: { emergencyroutes: ({ routes }) => routes.map((route) => ({ id: `${route}` })) },
  },
  S0091: {
    of: 'controller',
    title: 'Operator at the panel',
    how: 'Always nobody: there is no panel.',
    values: login,
  },
  S0092: {
    of: 'controller',
    title: 'Operator on the web page',
    how: 'Always nobody: the page of a running district only shows.',
    values: login,
  },
  S0095: {
    of: 'controller',
    title: 'Version',
    how: 'Greenwave and its version.',
    values: { status: ({ version }) => version },
  },
  S0096: {
    of: 'controller',
    title: 'Date and time',
    how: 'By the clock with which the site stamps its messages.',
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
    how: 'SHA-256 of what S0098 tells.',
    since: '1.0.15',
    values: {
      checksum: ({ parameters }) => parameters.sha256,
      timestamp: ({ parameters }) => timestampOf(parameters.sinceMs),
    },
  },
  S0098: {
    of: 'controller',
    title: 'Traffic parameters',
    how: 'The intersection and its plans, as in the district file.',
    since: '1.0.15',
    values: {
      config: ({ parameters }) => parameters.base64,
      timestamp: ({ parameters }) => timestampOf(parameters.sinceMs),
      version: ({ version }) => version,
    },
  },
  S0201: {
    of: 'detector',
    title: 'Vehicles',
    how: 'Counted where vehicles leave the lane.',
    isCounted: true,
    values: { starttime: start, vehicles: ofDetector(({ vehicles }) => vehicles) },
  },
  S0202: {
    of: 'detector',
    title: 'Speed',
    how: 'Of detectors that measure it, such as cameras and radar.',
    isCounted: true,
    values: { starttime: start, speed: ofDetector(({ speedKmh }) => speedKmh) },
  },
  S0203: {
    of: 'detector',
    title: 'Occupancy',
    how: 'Share of the time in which the detector was occupied.',
    isCounted: true,
    values: { starttime: start, occupancy: ofDetector(({ occupancy }) => occupancy) },
  },
  S0204: {
    of: 'detector',
    title: 'Vehicles by class',
    how: 'Sensors tell Greenwave no classes.',
    isCounted: true,
    isRefused: true,
    values: { starttime: start, ...classes(unmeasured) },
  },
  S0205: {
    of: 'controller',
    title: 'Vehicles at all detectors',
    how: 'As S0201; -1 where nothing is measured.',
    since: '1.0.14',
    isCounted: true,
    values: { start, vehicles: ofDetectors(({ vehicles }) => vehicles) },
  },
  S0206: {
    of: 'controller',
    title: 'Speed at all detectors',
    how: 'As S0202; -1 where nothing is measured.',
    since: '1.0.14',
    isCounted: true,
    values: { start, speed: ofDetectors(({ speedKmh }) => speedKmh) },
  },
  S0207: {
    of: 'controller',
    title: 'Occupancy of all detectors',
    how: 'As S0203; -1 where nothing is measured.',
    since: '1.0.14',
    isCounted: true,
    values: { start, occupancy: ofDetectors(({ occupancy }) => occupancy) },
  },
  S0208: {
    of: 'controller',
    title: 'Vehicles by class at all detectors',
    how: 'Always -1, not measured: sensors tell Greenwave no classes.',
    since: '1.0.14',
    isCounted: true,
    isRefused: true,
    values: { start, ...classes(ofDetectors(() => undefined)) },
  },
};

/** How to read a value, if this version of the list has it for this kind of component. */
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

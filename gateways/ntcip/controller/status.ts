/** The status of a controller at one moment: which objects it consists of, and their decoding. */
import type { Configuration } from './configuration.ts';
import { type Column, decodeMask, groupOf, numbersUpTo, oidOf, type Scalar } from './objects.ts';

/** Numbers of phases, overlaps or detectors, in ascending order. */
export type Numbers = readonly number[];

/**
 * Greens precede yellows, and yellows precede `active`. If the objects are read in several
 * requests, a phase that changes in between therefore never appears to skip an interval.
 */
const PHASE_STATUS = {
  greens: 'phaseStatusGroupGreens',
  yellows: 'phaseStatusGroupYellows',
  active: 'phaseStatusGroupPhaseOns',
  walks: 'phaseStatusGroupWalks',
  pedClears: 'phaseStatusGroupPedClears',
  vehicleCalls: 'phaseStatusGroupVehCalls',
  pedCalls: 'phaseStatusGroupPedCalls',
  nexts: 'phaseStatusGroupPhaseNexts',
} as const;

export const PHASE_CONTROLS = {
  hold: 'phaseControlGroupHold',
  omit: 'phaseControlGroupPhaseOmit',
  call: 'phaseControlGroupVehCall',
  forceOff: 'phaseControlGroupForceOff',
  pedOmit: 'phaseControlGroupPedOmit',
  pedCall: 'phaseControlGroupPedCall',
} as const;
export type PhaseControl = keyof typeof PHASE_CONTROLS;

export interface Status extends Readonly<Record<keyof typeof PHASE_STATUS, Numbers>> {
  /** The best estimate of the time at which the controller had this status. */
  readonly atMs: number;
  /** The time at which the oldest of the values was requested. */
  readonly oldestMs: number;
  readonly overlapGreens: Numbers;
  readonly overlapYellows: Numbers;
  readonly detectors: Numbers;
  readonly failedDetectors: Numbers;
  readonly buttons: Numbers;
  readonly failedButtons: Numbers;
  /** `ringStatus` by ring number, and `preemptState` by preempt number, each minus one. */
  readonly ringStates: readonly (number | undefined)[];
  readonly preemptStates: readonly (number | undefined)[];
  readonly flashStatus: number | undefined;
  readonly controlStatus: number | undefined;
  readonly pattern: number | undefined;
  /** The effective backup time. 0 means that the timer is off. */
  readonly backupTimeS: number | undefined;
  /** The control objects, if they are polled. */
  readonly controls: Readonly<Record<PhaseControl, Numbers>>;
  readonly systemPattern: number | undefined;
  /** The names of the objects that steering needs and the controller did not report. */
  readonly missing: readonly string[];
}

export interface StatusLayout {
  /** The objects of every poll. */
  readonly oids: readonly string[];
  /** The objects without which a poll says nothing about the lamps. */
  readonly lampOids: readonly string[];
  /** The objects that may never change, such as unassigned detectors. */
  readonly slowOids: readonly string[];
  readonly decode: (
    read: (oid: string) => number | undefined,
    times: Pick<Status, 'atMs' | 'oldestMs'>,
  ) => Status;
}

/** Returns the groups that contain an enabled phase. */
export const phaseGroupsOf = ({ phases }: Pick<Configuration, 'phases'>): number[] => [
  ...new Set(phases.map(({ number }) => groupOf(number))),
];

const mapValues = <K extends string, A, B>(record: Record<K, A>, map: (value: A) => B) =>
  Object.fromEntries(Object.entries<A>(record).map(([key, value]) => [key, map(value)])) as Record<
    K,
    B
  >;

interface Cells {
  readonly name: string;
  readonly rows: readonly number[];
  readonly oids: readonly string[];
}

const cellsOf = (name: Column, rows: readonly number[]): Cells => ({
  name,
  rows,
  oids: rows.map((row) => oidOf(name, row)),
});

export const createStatusLayout = (
  configuration: Configuration,
  { hasControls }: { readonly hasControls: boolean },
): StatusLayout => {
  const { scalars, phases, overlaps, detectorCount, buttonCount, preemptCount } = configuration;
  const groups = phaseGroupsOf(configuration);
  const overlapGroups = [...new Set(overlaps.map(({ number }) => groupOf(number)))];
  const detectorGroups = numbersUpTo(groupOf(detectorCount));
  const masks = {
    ...mapValues(PHASE_STATUS, (column) => cellsOf(column, groups)),
    overlapGreens: cellsOf('overlapStatusGroupGreens', overlapGroups),
    overlapYellows: cellsOf('overlapStatusGroupYellows', overlapGroups),
    detectors: cellsOf('vehicleDetectorStatusGroupActive', detectorGroups),
    buttons: cellsOf('pedestrianDetectorStatusGroupActive', numbersUpTo(groupOf(buttonCount))),
  };
  const alarms = cellsOf('vehicleDetectorStatusGroupAlarms', detectorGroups);
  const buttonAlarms = cellsOf('pedestrianDetectorStatusGroupAlarms', masks.buttons.rows);
  const rings = cellsOf('ringStatus', numbersUpTo(Math.max(...phases.map(({ ring }) => ring))));
  const preempts = cellsOf('preemptState', numbersUpTo(preemptCount));
  const controls = mapValues(PHASE_CONTROLS, (column) =>
    cellsOf(column, hasControls ? groups : []),
  );
  const unitScalars: Scalar[] = ['unitFlashStatus', 'unitControlStatus'];
  const controlScalars: Scalar[] = hasControls ? ['unitBackupTime', 'systemPatternControl'] : [];
  const userTimer = hasControls ? scalars.unitUserDefinedBackupTime : undefined;
  const neededScalars = [...unitScalars, ...controlScalars];
  const neededCells = [
    ...[masks.active, masks.walks, masks.pedClears, masks.vehicleCalls, masks.pedCalls],
    ...[masks.detectors, preempts, controls.hold, controls.omit, controls.call, controls.forceOff],
  ];
  const unassigned = detectorGroups.filter(
    (group) => !configuration.detectors.some(({ number }) => groupOf(number) === group),
  );
  // Steering must see a preemption at once.
  const slowOids = [
    alarms,
    buttonAlarms,
    cellsOf('vehicleDetectorStatusGroupActive', unassigned),
    ...(hasControls ? [] : [preempts]),
  ].flatMap(({ oids }) => oids);
  return {
    oids: [
      ...[...Object.values(masks), rings, preempts, ...Object.values(controls)].flatMap(
        ({ oids }) => oids,
      ),
      ...[...neededScalars, 'coordPatternStatus' as const].flatMap((name) => scalars[name] ?? []),
      ...(userTimer === undefined ? [] : [userTimer]),
    ].filter((oid) => !slowOids.includes(oid)),
    lampOids: [...masks.greens.oids, ...masks.yellows.oids],
    slowOids,
    decode: (read, times) => {
      const readByte = (oid: string) => {
        const value = read(oid);
        return value !== undefined && value >= 0 && value <= 255 ? value : undefined;
      };
      const readMask = ({ rows, oids }: Cells) =>
        oids.flatMap((oid, k) => decodeMask(readByte(oid) ?? 0, rows[k] ?? 1));
      const readScalar = (name: Scalar) => read(scalars[name] ?? '');
      const userTimeS = userTimer === undefined ? 0 : read(userTimer);
      return {
        ...times,
        ...mapValues(masks, readMask),
        failedDetectors: readMask(alarms),
        failedButtons: readMask(buttonAlarms),
        ringStates: rings.oids.map(readByte),
        preemptStates: preempts.oids.map(readByte),
        flashStatus: readScalar('unitFlashStatus'),
        controlStatus: readScalar('unitControlStatus'),
        pattern: readScalar('coordPatternStatus'),
        backupTimeS: userTimeS === 0 ? readScalar('unitBackupTime') : userTimeS,
        controls: mapValues(controls, readMask),
        systemPattern: readScalar('systemPatternControl'),
        missing: [
          ...neededCells
            .filter(({ oids }) => oids.some((oid) => readByte(oid) === undefined))
            .map(({ name }) => name),
          ...neededScalars.filter((name) => readScalar(name) === undefined),
          ...(scalars.maxPreempts === undefined ? ['maxPreempts'] : []),
        ],
      };
    },
  };
};

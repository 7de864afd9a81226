/**
 * The objects that the virtual controller serves. Their numbers, units and meaning are those of
 * NTCIP 1202 v03, Object Definitions for Actuated Signal Controllers (AASHTO, ITE and NEMA).
 * Control objects and the backup times are writable. All other parameters are read-only.
 */
import { FORCE_OFF, GAP_OUT, MAX_OUT } from '../../../formats/event-log/event-codes.ts';
import { type PhaseTiming, toTenths } from './database.ts';
import type { Ring } from './rings.ts';
import type { ControlSet } from './system-control.ts';
import { type Colour, FLASH_STATUS, FREE_PATTERN, type Unit } from './unit.ts';

const ASC = '1.3.6.1.4.1.1206.4.2.1';
/** Controllers report a fixed table size, with unused phases disabled. */
const PHASE_ROWS_MIN = 16;

export type Value = number | Uint8Array;

export interface MibObject {
  read(): Value;
  /** Present if the object is writable. Values range from 0 to `max`. */
  readonly write?: { readonly max: number; apply(value: number): void };
}

/** A scalar has the single column 0 and no row index, so that its OID ends in `.0`. */
export interface MibTable {
  readonly oid: string;
  readonly isSinceVersion3: boolean;
  readonly rows: readonly {
    readonly index: readonly number[];
    readonly columns: Readonly<Record<number, MibObject>>;
  }[];
}

type Cell = Value | (() => Value) | MibObject;
type Cells = Readonly<Record<number, Cell>>;

const toObject = (cell: Cell): MibObject => {
  if (typeof cell === 'function') return { read: cell };
  return typeof cell === 'number' || cell instanceof Uint8Array ? { read: () => cell } : cell;
};

const indexedTable = (
  oid: string,
  rows: readonly (readonly [index: readonly number[], cells: Cells])[],
): MibTable => ({
  oid: `${ASC}.${oid}`,
  isSinceVersion3: false,
  rows: rows.map(([index, cells]) => ({
    index,
    columns: Object.fromEntries(Object.entries(cells).map(([n, cell]) => [n, toObject(cell)])),
  })),
});

const count = (length: number): number[] => Array.from({ length }, (_, k) => k + 1);
const scalar = (oid: string, cell: Cell) => indexedTable(oid, [[[], { 0: cell }]]);
/** A table whose first column is the row number, unless `cells` replaces it. */
const table = (oid: string, length: number, cells: (row: number) => Cells) =>
  indexedTable(
    oid,
    count(length).map((row) => [[row], { 1: row, ...cells(row) }]),
  );
const sinceVersion3 = (one: MibTable): MibTable => ({ ...one, isSinceVersion3: true });
const countGroups = (length: number) => Math.max(1, Math.ceil(length / 8));
const toOctets = (phases: readonly PhaseTiming[]) => Uint8Array.from(phases, (one) => one.number);

/** Bit 0 of group 1 is number 1. */
const mask = (group: number, isSet: (number: number) => boolean) => () => {
  let bits = 0;
  for (let bit = 0; bit < 8; bit += 1) if (isSet(group * 8 - 7 + bit)) bits |= 1 << bit;
  return bits;
};

/** The columns for reds, yellows and greens, which are adjacent in every status table. */
const colourMasks = (
  group: number,
  first: number,
  colourOf: (number: number) => Colour | undefined,
): Cells => ({
  [first]: mask(group, (n) => colourOf(n) === 'red'),
  [first + 1]: mask(group, (n) => colourOf(n) === 'yellow'),
  [first + 2]: mask(group, (n) => colourOf(n) === 'green'),
});

/** An object whose writes restart the backup timer. */
const control = (
  { system }: Unit,
  read: () => number,
  { max, apply }: NonNullable<MibObject['write']>,
): MibObject => ({
  read,
  write: {
    max,
    apply: (value) => {
      apply(value);
      system.restartTimer();
    },
  },
});

const controlMask = (unit: Unit, name: ControlSet, group: number) =>
  control(
    unit,
    mask(group, (n) => unit.system.has(name, n)),
    {
      max: 255,
      apply: (bits) => {
        for (let bit = 0; bit < 8; bit += 1) {
          unit.system.put(name, group * 8 - 7 + bit, (bits & (1 << bit)) !== 0);
        }
      },
    },
  );

const countPhaseRows = ({ database }: Unit) =>
  Math.max(PHASE_ROWS_MIN, ...database.phases.map(({ number }) => number));

/** `phaseOptions`: enabled, non-locking memory, the recalls, dual entry and rest in walk. */
const encodeOptions = ({ recall, hasPedRecall, isDualEntry, restsInWalk }: PhaseTiming) =>
  1 |
  (1 << 5) |
  { none: 0, minimum: 1 << 6, maximum: 1 << 7 }[recall] |
  (hasPedRecall ? 1 << 8 : 0) |
  (isDualEntry ? 1 << 10 : 0) |
  (restsInWalk ? 1 << 13 : 0);

const listPhaseTables = (unit: Unit): MibTable[] => {
  const { phases } = unit.database;
  const byNumber = new Map(phases.map((phase) => [phase.number, phase]));
  const test = (isTrue: (phase: PhaseTiming) => boolean) => (n: number) => {
    const phase = byNumber.get(n);
    return phase !== undefined && isTrue(phase);
  };
  const rows = countPhaseRows(unit);
  const hasCrossing = test(({ walkS }) => walkS > 0);
  return [
    scalar('1.1', rows),
    table('1.2.1', rows, (n) => {
      const phase = byNumber.get(n);
      const concurrent = phases.filter(
        ({ ring, barrier }) => barrier === phase?.barrier && ring !== phase.ring,
      );
      return {
        2: Math.ceil(phase?.walkS ?? 0),
        3: Math.ceil(phase?.pedClearS ?? 0),
        4: Math.ceil(phase?.minGreenS ?? 0),
        5: toTenths(phase?.passageS ?? 0),
        6: Math.ceil(phase?.maxGreenS ?? 0),
        7: Math.ceil(phase?.maxGreenS ?? 0),
        8: toTenths(phase?.yellowS ?? 0),
        9: toTenths(phase?.redClearS ?? 0),
        15: 0,
        18: 0,
        21: phase ? encodeOptions(phase) : 0,
        22: phase?.ring ?? 0,
        23: toOctets(concurrent).sort(),
      };
    }),
    scalar('1.3', countGroups(rows)),
    table('1.4.1', countGroups(rows), (group) => ({
      ...colourMasks(group, 2, (n) => byNumber.get(n) && unit.phaseColour(n)),
      ...colourMasks(group, 5, (n) => (hasCrossing(n) ? unit.pedestrianColour(n) : undefined)),
      8: mask(
        group,
        test((phase) => unit.hasVehicleCall(phase)),
      ),
      9: mask(
        group,
        test((phase) => unit.hasPedCall(phase)),
      ),
      10: mask(group, (n) => unit.rings.ringOf(n) !== undefined),
      11: mask(group, (n) => unit.rings.rings.some(({ next }) => next?.number === n)),
    })),
    table('1.5.1', countGroups(rows), (group) => ({
      2: controlMask(unit, 'omit', group),
      3: controlMask(unit, 'pedOmit', group),
      4: controlMask(unit, 'hold', group),
      5: controlMask(unit, 'forceOff', group),
      6: controlMask(unit, 'vehicleCall', group),
      7: controlMask(unit, 'pedCall', group),
    })),
  ];
};

/** `vehicleDetectorOptions`: call and passage. */
const DETECTOR_OPTIONS = (1 << 7) | (1 << 4);

const listDetectorTables = (unit: Unit): MibTable[] => {
  const {
    vehicleDetectors: vehicles,
    pedestrianDetectors: buttons,
    detectorSettings,
  } = unit.database;
  const [vehicleGroups, buttonGroups] = [countGroups(vehicles.length), countGroups(buttons.length)];
  return [
    scalar('2.1', vehicleGroups * 8),
    table('2.2.1', vehicleGroups * 8, (n) => ({
      2: n <= vehicles.length && !detectorSettings?.[n]?.isCountOnly ? DETECTOR_OPTIONS : 0,
      4: vehicles[n - 1] ?? 0,
      5: 0,
      6: toTenths(detectorSettings?.[n]?.delayS ?? 0),
      7: 0,
      8: 0,
      12: 255,
    })),
    scalar('2.3', vehicleGroups),
    table('2.4.1', vehicleGroups, (group) => ({
      2: mask(group, (n) => unit.isDetectorActive(n)),
      3: mask(group, (n) => unit.inputs.failedDetectors.has(n)),
    })),
    scalar('2.6', buttonGroups * 8),
    table('2.7.1', buttonGroups * 8, (n) => ({ 2: buttons[n - 1] ?? 0 })),
    ...[
      scalar('2.8', buttonGroups),
      table('2.9.1', buttonGroups, (g) => ({ 2: mask(g, (n) => unit.isButtonActive(n)), 3: 0 })),
      table('2.12.1', vehicleGroups, (g) => ({ 2: controlMask(unit, 'vehicleActuation', g) })),
      table('2.13.1', buttonGroups, (g) => ({ 2: controlMask(unit, 'pedActuation', g) })),
    ].map(sinceVersion3),
  ];
};

const CONTROL_STATUS = { system: 2, standby: 3, backup: 4, local: 6, localManual: 10 };

const readControlStatus = ({ inputs, system }: Unit): number => {
  if (inputs.isManual) return CONTROL_STATUS.localManual;
  const isStandby = system.mode === 'system' && system.pattern === 0;
  return CONTROL_STATUS[isStandby ? 'standby' : system.mode];
};

const listUnitTables = (unit: Unit): MibTable[] => {
  const { system, inputs } = unit;
  const backupTime = (key: 'backupTimeS' | 'userDefinedBackupTimeS', max: number): MibObject => ({
    read: () => system[key],
    write: { max, apply: (value) => Object.assign(system, { [key]: value }) },
  });
  return [
    scalar('3.3', backupTime('backupTimeS', 65_535)),
    scalar('3.5', () => readControlStatus(unit)),
    scalar('3.6', () => unit.flashStatus),
    // `shortAlarmStatus`: preempt, local flash and detector fault.
    scalar(
      '3.9',
      () => (unit.preempt ? 1 : 0) | (inputs.isFlash ? 2 : 0) | (inputs.failedDetectors.size && 32),
    ),
    sinceVersion3(scalar('3.19', backupTime('userDefinedBackupTimeS', 16_777_216))),
  ];
};

const FREE_STATUS = { notFree: 2, commandFree: 3, badPlan: 7 };
const SPLIT_MODE_NONE = 2;

const listCoordinationTables = (unit: Unit): MibTable[] => {
  const { system, database } = unit;
  const rows = Math.max(1, ...database.patterns.map(({ number }) => number));
  const patternOf = (n: number) => database.patterns.find(({ number }) => number === n);
  const readFreeStatus = () => {
    if (unit.coordinator) return FREE_STATUS.notFree;
    const isRejected = unit.calledPattern > 0 && unit.calledPattern < FREE_PATTERN;
    return isRejected ? FREE_STATUS.badPlan : FREE_STATUS.commandFree;
  };
  return [
    scalar('4.1', 0),
    scalar('4.5', rows),
    table('4.7.1', rows, (n) => ({
      2: Math.round(patternOf(n)?.cycleS ?? 0),
      3: Math.floor(patternOf(n)?.offsetS ?? 0),
      4: n,
      5: 1,
    })),
    scalar('4.8', rows),
    indexedTable(
      '4.9.1',
      count(rows).flatMap((n) =>
        count(countPhaseRows(unit)).map((phase) => [
          [n, phase],
          {
            1: n,
            2: phase,
            3: Math.round(patternOf(n)?.splitsS[phase] ?? 0),
            4: SPLIT_MODE_NONE,
            5: Number(patternOf(n)?.coordinatedPhases.includes(phase) ?? false),
          },
        ]),
      ),
    ),
    scalar('4.10', () =>
      unit.flashStatus === FLASH_STATUS.automatic
        ? system.pattern
        : (unit.coordinator?.pattern.number ?? FREE_PATTERN),
    ),
    scalar('4.11', readFreeStatus),
    // The cycle status counts down to local time zero, and the sync status counts up.
    scalar('4.12', () => {
      const { coordinator, nowTenths } = unit;
      const left = coordinator?.wrap(toTenths(coordinator.pattern.offsetS) - nowTenths) ?? 0;
      return Math.ceil(left / 10);
    }),
    scalar('4.13', () => Math.floor((unit.coordinator?.wrap(unit.nowTenths) ?? 0) / 10)),
    scalar(
      '4.14',
      control(unit, () => system.pattern, {
        max: 255,
        apply: (pattern) => Object.assign(system, { pattern }),
      }),
    ),
  ];
};

const PREEMPT_STATE = { notActive: 2, notActiveWithCall: 3, entryStarted: 4, dwell: 6 };

const listPreemptTables = (unit: Unit): MibTable[] => {
  const { preempts } = unit.database;
  const rows = Math.max(1, preempts.length);
  const readState = (n: number) => {
    if (unit.preempt?.number !== n) {
      return PREEMPT_STATE[unit.isPreemptCalled(n) ? 'notActiveWithCall' : 'notActive'];
    }
    return PREEMPT_STATE[unit.preempt.dwellSince === undefined ? 'entryStarted' : 'dwell'];
  };
  return [
    scalar('6.1', rows),
    table('6.2.1', rows, (n) => ({
      13: Uint8Array.from(preempts[n - 1] ?? []),
      16: () => readState(n),
    })),
    table('6.3.1', rows, (n) => ({
      2: control(unit, () => Number(unit.system.has('preempt', n)), {
        max: 1,
        apply: (value) => unit.system.put('preempt', n, value === 1),
      }),
    })),
    sinceVersion3(scalar('6.4', () => unit.preempt?.number ?? 0)),
  ];
};

const RING_STATE = { minGreen: 0, extension: 1, greenRest: 3, yellow: 4, redClear: 5, redRest: 6 };
const TERMINATION_BITS = { [GAP_OUT]: 1 << 3, [MAX_OUT]: 1 << 4, [FORCE_OFF]: 1 << 5 };

const readRingStatus = (ring: Ring | undefined): number => {
  if (!ring?.phase) return RING_STATE.redRest;
  if (ring.interval !== 'green') {
    return RING_STATE[ring.interval] | (ring.termination ? TERMINATION_BITS[ring.termination] : 0);
  }
  if (ring.intervalTenths < toTenths(ring.phase.minGreenS)) return RING_STATE.minGreen;
  return RING_STATE[ring.gapTenths < toTenths(ring.phase.passageS) ? 'extension' : 'greenRest'];
};

const listRingTables = ({ rings: { rings } }: Unit): MibTable[] => {
  const rows = Math.max(...rings.map(({ number }) => number));
  const ringOf = (n: number) => rings.find(({ number }) => number === n);
  return [
    scalar('7.1', rows),
    scalar('7.2', 1),
    indexedTable(
      '7.3.1',
      count(rows).map((n) => [[1, n], { 1: 1, 2: n, 3: toOctets(ringOf(n)?.sequence ?? []) }]),
    ),
    table('7.6.1', rows, (n) => ({ 1: () => readRingStatus(ringOf(n)) })),
  ];
};

const CHANNEL_TYPE = { vehicle: 2, pedestrian: 3, overlap: 4 };
const OVERLAP_TYPE_NORMAL = 2;

const listOutputTables = (unit: Unit): MibTable[] => {
  const { channels, overlaps } = unit.database;
  const channelColour = (n: number) => {
    const channel = channels[n - 1];
    if (channel?.type === 'vehicle') return unit.phaseColour(channel.source);
    if (channel?.type === 'overlap') return unit.overlapColour(channel.source);
    return channel && unit.pedestrianColour(channel.source);
  };
  return [
    scalar('8.1', channels.length),
    table('8.2.1', channels.length, (n) => ({
      2: channels[n - 1]?.source ?? 0,
      3: CHANNEL_TYPE[channels[n - 1]?.type ?? 'vehicle'],
    })),
    scalar('8.3', countGroups(channels.length)),
    table('8.4.1', countGroups(channels.length), (group) => colourMasks(group, 2, channelColour)),
    scalar('9.1', Math.max(1, overlaps.length)),
    table('9.2.1', Math.max(1, overlaps.length), (n) => ({
      2: OVERLAP_TYPE_NORMAL,
      3: Uint8Array.from(overlaps[n - 1] ?? []),
      4: new Uint8Array(),
      5: 0,
      6: 0,
      7: 0,
    })),
    scalar('9.3', countGroups(overlaps.length)),
    table('9.4.1', countGroups(overlaps.length), (group) =>
      colourMasks(group, 2, (n) => overlaps[n - 1] && unit.overlapColour(n)),
    ),
  ];
};

export const listMibTables = (unit: Unit): MibTable[] =>
  [
    listPhaseTables,
    listDetectorTables,
    listUnitTables,
    listCoordinationTables,
    listPreemptTables,
    listRingTables,
    listOutputTables,
  ].flatMap((list) => list(unit));

/** Lists the objects of a table in SNMP order: column by column. */
export const listInstances = ({ oid, rows }: MibTable): [string, MibObject][] =>
  rows
    .flatMap(({ index, columns }) =>
      Object.entries(columns).map(([column, object]) => ({ column, index, object })),
    )
    .sort((a, b) => Number(a.column) - Number(b.column))
    .map(({ column, index, object }) => [[oid, column, ...index].join('.'), object]);

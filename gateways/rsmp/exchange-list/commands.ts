/**
 * The commands of the signal exchange list (SXL) for traffic light controllers, with their
 * arguments and effects. The command table in docs/connect/rsmp.md is generated from this file.
 */
import type { ComponentKind } from './statuses.ts';
import { isInVersionRange, type SxlVersion, type VersionRange } from './versions.ts';

interface Argument {
  readonly type: 'boolean' | 'integer' | 'text';
  readonly min?: number;
  readonly max?: number;
  readonly values?: readonly string[];
  readonly isOptional?: true;
}

export interface CommandRow extends VersionRange {
  readonly componentKind: ComponentKind;
  readonly title: string;
  /** The effect of the command, or the reason why it is not supported. */
  readonly how: string;
  /** The operation name that the SXL defines for the command (the `cO` field). */
  readonly operation: string;
  /** The level of the security code that the command requires in its `securityCode` argument. */
  readonly level?: 1 | 2;
  readonly arguments: Readonly<Record<string, Argument>>;
  readonly isRefused?: true;
}

const booleanArgument: Argument = { type: 'boolean' };
const text: Argument = { type: 'text' };
const integer = (min: number, max: number): Argument => ({ type: 'integer', min, max });
const optional = (argument: Argument): Argument => ({ ...argument, isOptional: true });
const oneOf = (...values: string[]): Argument => ({ type: 'text', values });
const number = integer(1, 255);
const securityCodeArgument = { securityCode: text };

const VEHICLE_TYPES = [
  'pedestrian',
  'bicycle',
  'motorcycle',
  'car',
  'bus',
  'lightTruck',
  'heavyTruck',
  'tram',
  'emergency',
  'safetyCar',
  'specialTransport',
  'other',
];

const table = {
  M0001: {
    componentKind: 'controller',
    title: 'Functional position',
    operation: 'setValue',
    level: 2,
    how:
      'Switches to yellow flash, dark mode or normal control. Minimum green, amber and clearance times ' +
      'are completed first. After `timeout` minutes, the previous position returns.',
    arguments: {
      status: oneOf('NormalControl', 'YellowFlash', 'Dark'),
      ...securityCodeArgument,
      timeout: integer(0, 1440),
      intersection: integer(0, 255),
    },
  },
  M0002: {
    componentKind: 'controller',
    title: 'Time plan',
    operation: 'setPlan',
    level: 2,
    how:
      'Activates the given plan at all intersections that the plan covers. ' +
      '`False` returns plan selection to the leader.',
    arguments: { status: booleanArgument, ...securityCodeArgument, timeplan: integer(0, 255) },
  },
  M0003: {
    componentKind: 'controller',
    title: 'Traffic situation',
    operation: 'setTrafficSituation',
    level: 2,
    how: 'Accepts only traffic situation 1, in which the leader selects the plan.',
    arguments: {
      status: booleanArgument,
      ...securityCodeArgument,
      traficsituation: integer(0, 255),
    },
  },
  M0004: {
    componentKind: 'controller',
    title: 'Restart',
    operation: 'setRestart',
    level: 2,
    how:
      '`True` runs the start-up sequence of the signals (yellow flash for up to one minute, then red, then normal ' +
      'control) and closes all connections of the site. Nodes are not restarted, and overrides stay active. `False` has no effect.',
    arguments: { status: booleanArgument, ...securityCodeArgument },
  },
  M0005: {
    componentKind: 'controller',
    title: 'Emergency route',
    operation: 'setEmergency',
    level: 2,
    how:
      'Requests preemption for the signal group with this `preemptNumber`, like `greenwave preempt`. ' +
      'The preemption lasts at most ten minutes.',
    arguments: { status: booleanArgument, ...securityCodeArgument, emergencyroute: number },
  },
  M0006: {
    componentKind: 'controller',
    title: 'Set input',
    operation: 'setInput',
    level: 2,
    how:
      'Activates a push button or preemption input, numbered as in S0003. The override expires after ' +
      'the time set by `--forced-for`.',
    arguments: { status: booleanArgument, ...securityCodeArgument, input: number },
  },
  M0007: {
    componentKind: 'controller',
    title: 'Fixed-time control',
    operation: 'setFixedTime',
    level: 2,
    how: 'Enables fixed-time control until it is disabled again.',
    arguments: { status: booleanArgument, ...securityCodeArgument },
  },
  M0008: {
    componentKind: 'detector',
    title: 'Force detector logic',
    operation: 'setForceDetectorLogic',
    level: 2,
    how: 'Forces a detector logic on or off. The override expires after the time set by `--forced-for`.',
    arguments: { status: booleanArgument, ...securityCodeArgument, mode: booleanArgument },
  },
  M0010: {
    componentKind: 'group',
    title: 'Start signal group',
    operation: 'setStart',
    level: 2,
    how:
      'The SXL does not define this command yet. Greenwave treats it as a single priority request ' +
      '(see M0022), which advances or extends the green of the signal group.',
    arguments: { status: booleanArgument, ...securityCodeArgument },
  },
  M0011: {
    componentKind: 'group',
    title: 'Stop signal group',
    operation: 'setStop',
    level: 2,
    how: 'Requests green (as M0010 does) for a signal group that conflicts with the given one.',
    arguments: { status: booleanArgument, ...securityCodeArgument },
  },
  M0012: {
    componentKind: 'controller',
    title: 'Start or stop several signal groups',
    operation: 'setStart',
    level: 2,
    how: 'Applies M0010 to each signal group for which green is requested.',
    since: '1.0.8',
    arguments: { status: text, ...securityCodeArgument },
  },
  M0013: {
    componentKind: 'controller',
    title: 'Set several inputs',
    operation: 'setInput',
    level: 2,
    how: 'Applies M0006 to each listed input. Unused input numbers are ignored.',
    since: '1.0.8',
    arguments: { status: text, ...securityCodeArgument },
  },
  M0014: {
    componentKind: 'controller',
    title: 'Dynamic bands',
    operation: 'setCommands',
    level: 2,
    how:
      'Extends greens in the active plan. Band 1 is the first stage. The other stages are shortened to ' +
      'compensate, but not below their minimum, even if they were extended earlier. In M0014, M0015 and M0018, plan 0 means no plan and ' +
      'has no effect.',
    since: '1.0.13',
    arguments: { plan: integer(0, 255), status: text, ...securityCodeArgument },
  },
  M0015: {
    componentKind: 'controller',
    title: 'Offset',
    operation: 'setOffset',
    level: 2,
    how: 'Sets the offset of this intersection in the active plan, modulo the cycle time. See S0024 for its direction. Rejected if the intersection runs free.',
    since: '1.0.13',
    arguments: { status: integer(0, 255), plan: integer(0, 255), ...securityCodeArgument },
  },
  M0016: {
    componentKind: 'controller',
    title: 'Week time table',
    operation: 'setWeekTable',
    level: 2,
    how:
      'Replaces the plan schedule on ordinary days. Schedules for holidays and specific ' +
      'dates still apply. On a day without a time table, or before the first switching time of a day, ' +
      'the active plan continues.',
    since: '1.0.13',
    arguments: { status: text, ...securityCodeArgument },
  },
  M0017: {
    componentKind: 'controller',
    title: 'Time tables',
    operation: 'setTimeTable',
    level: 2,
    how: 'Replaces the listed time tables. Function 0 leaves plan selection to the leader. Any other needs `timeZone` in the district file.',
    since: '1.0.13',
    arguments: { status: text, ...securityCodeArgument },
  },
  M0018: {
    componentKind: 'controller',
    title: 'Cycle time',
    operation: 'setCycleTime',
    level: 2,
    how: 'Sets the cycle time of the active plan at all intersections that run its common cycle. Rejected if none does, as under a free plan.',
    since: '1.0.13',
    arguments: { status: integer(1, 255), plan: integer(0, 255), ...securityCodeArgument },
  },
  M0019: {
    componentKind: 'controller',
    title: 'Force input',
    operation: 'setInput',
    level: 2,
    how: 'Works like M0006, but can also force an input off.',
    arguments: {
      status: booleanArgument,
      ...securityCodeArgument,
      input: number,
      inputValue: booleanArgument,
    },
  },
  M0020: {
    componentKind: 'controller',
    title: 'Force output',
    operation: 'setOutput',
    level: 2,
    how:
      'Records an override for the output. Greenwave has no outputs itself, but external programs can ' +
      'act on these overrides.',
    since: '1.0.15',
    arguments: {
      status: booleanArgument,
      ...securityCodeArgument,
      output: number,
      outputValue: booleanArgument,
    },
  },
  M0021: {
    componentKind: 'controller',
    title: 'Loop detector sensitivity',
    operation: 'setLevel',
    level: 2,
    how:
      'Records a sensitivity override for the detector. Greenwave only receives loop occupancy, but the ' +
      'program that reads the loop amplifier can apply these overrides.',
    since: '1.0.15',
    arguments: { status: text, ...securityCodeArgument },
  },
  M0022: {
    componentKind: 'controller',
    title: 'Signal priority',
    operation: 'requestPriority',
    how:
      'Extends or advances the green of a signal group, like `greenwave priority`, until the request is cancelled or stale. The request must ' +
      'identify the movement by `signalGroupId` or `inputId`; other identifiers are not supported.',
    since: '1.1',
    arguments: {
      requestId: text,
      signalGroupId: optional(text),
      inputId: optional(integer(0, 255)),
      connectionId: optional(integer(0, 255)),
      approachId: optional(integer(0, 16)),
      laneInId: optional(integer(0, 255)),
      laneOutId: optional(integer(0, 255)),
      priorityId: optional(integer(0, 255)),
      type: oneOf('new', 'update', 'cancel'),
      level: optional(integer(0, 14)),
      eta: optional(integer(0, 255)),
      vehicleType: optional(oneOf(...VEHICLE_TYPES)),
    },
  },
  M0023: {
    componentKind: 'controller',
    title: 'Timeout for dynamic bands',
    operation: 'setTimeout',
    level: 2,
    how:
      'Returns plan selection to the leader after the supervisor that selected or changed the active plan ' +
      'has been disconnected for the given number of minutes. A plan that an operator selected stays active.',
    since: '1.1',
    arguments: { status: integer(0, 65_535), ...securityCodeArgument },
  },
  M0103: {
    componentKind: 'controller',
    title: 'Security code',
    operation: 'setSecurityCode',
    how: 'Writes the new security code to the security code file.',
    arguments: { status: oneOf('Level1', 'Level2'), oldSecurityCode: text, newSecurityCode: text },
  },
  M0104: {
    componentKind: 'controller',
    title: 'Clock',
    operation: 'setDate',
    level: 1,
    how:
      'Sets the clock that the site uses for message timestamps. Plan changes follow the host clocks, ' +
      'which are set by NTP.',
    arguments: {
      ...securityCodeArgument,
      year: integer(0, 9999),
      month: integer(1, 12),
      day: integer(1, 31),
      hour: integer(0, 23),
      minute: integer(0, 59),
      second: integer(0, 59),
    },
  },
} as const satisfies Record<string, CommandRow>;

type Table = typeof table;
/** The codes of the commands that the gateway implements. */
export type SupportedCommand = {
  [K in keyof Table]: Table[K] extends { isRefused: true } ? never : K;
}[keyof Table];

export const commands: Readonly<Record<string, CommandRow>> = table;

/** The argument values of a command, keyed by argument name. */
export type Arguments = Readonly<Record<string, string>>;

const isOfType = (value: string, { type, values, min = 0, max = 0 }: Argument): boolean => {
  if (type === 'boolean') return value === 'True' || value === 'False';
  if (type === 'text') return values?.includes(value) ?? true;
  return /^-?\d{1,9}$/.test(value) && Number(value) >= min && Number(value) <= max;
};

const describeExpected = ({ type, values, min, max }: Argument): string => {
  if (type === 'boolean') return 'True or False';
  return type === 'text' ? (values ?? []).join(', ') : `an integer from ${min} to ${max}`;
};

interface ReceivedCommand {
  readonly kind: ComponentKind;
  readonly code: string;
  /** The `cO` field of each argument. */
  readonly operations: readonly string[];
  readonly values: Arguments;
}

/** Converts booleans and enumerated values in any letter case to the spelling of the SXL. */
export const normaliseLetterCase = (code: string, values: Arguments): Arguments => {
  const row = Object.hasOwn(commands, code) ? commands[code] : undefined;
  const normalise = (name: string, value: string) => {
    const argument = row && Object.hasOwn(row.arguments, name) ? row.arguments[name] : undefined;
    const spellings = argument?.type === 'boolean' ? ['True', 'False'] : argument?.values;
    return spellings?.find((one) => one.toLowerCase() === value.toLowerCase()) ?? value;
  };
  return Object.fromEntries(Object.entries(values).map(([n, v]) => [n, normalise(n, v)]));
};

/**
 * Validates a command against the SXL. Returns an error message, or undefined if the command is
 * valid.
 */
export const validateCommand = (
  sxlVersion: SxlVersion,
  { kind, code: commandCode, operations, values }: ReceivedCommand,
): string | undefined => {
  const row = Object.hasOwn(commands, commandCode) ? commands[commandCode] : undefined;
  if (row?.componentKind !== kind || !isInVersionRange(sxlVersion, row))
    return `Unknown command ${commandCode}`;
  const operation = operations.find((one) => one !== row.operation);
  if (operation !== undefined)
    return `${commandCode} requires cO to be ${row.operation}, not ${operation}`;
  const unknownArgument = Object.keys(values).find((name) => !Object.hasOwn(row.arguments, name));
  if (unknownArgument !== undefined) return `${commandCode} has no argument ${unknownArgument}`;
  for (const [name, argument] of Object.entries(row.arguments)) {
    const value = values[name];
    if (value === undefined) {
      if (!argument.isOptional) return `${commandCode} requires the argument ${name}`;
    } else if (!isOfType(value, argument)) {
      return `Argument ${name} of ${commandCode} must be ${describeExpected(argument)}`;
    }
  }
  return undefined;
};

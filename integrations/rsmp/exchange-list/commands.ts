/**
 * The commands of the signal exchange list (SXL) for traffic light controllers, with their
 * arguments and effects. The command table in docs/rsmp.md is generated from this file.
 */
import type { ComponentKind } from './statuses.ts';
import { isIn, type ListVersion, type Span } from './versions.ts';

interface Argument {
  readonly type: 'boolean' | 'integer' | 'text';
  readonly min?: number;
  readonly max?: number;
  readonly values?: readonly string[];
  readonly isOptional?: true;
}

export interface CommandRow extends Span {
  readonly of: ComponentKind;
  readonly title: string;
  /** The effect of the command, or the reason why it is not supported. */
  readonly how: string;
  /** The operation name that the SXL defines for the command (the `cO` field). */
  readonly call: string;
  /** The level of the security code that the command requires in its `securityCode` argument. */
  readonly level?: 1 | 2;
  readonly arguments: Readonly<Record<string, Argument>>;
  readonly isRefused?: true;
}

const yesNo: Argument = { type: 'boolean' };
const text: Argument = { type: 'text' };
const whole = (min: number, max: number): Argument => ({ type: 'integer', min, max });
const optional = (argument: Argument): Argument => ({ ...argument, isOptional: true });
const oneOf = (...values: string[]): Argument => ({ type: 'text', values });
const number = whole(1, 255);
const code = { securityCode: text };

const table = {
  M0001: {
    of: 'controller',
    title: 'Functional position',
    call: 'setValue',
    level: 2,
    how:
      'Switches to yellow flash, dark mode or normal control. Minimum green, amber and clearance times ' +
      'are completed first. The override expires after `timeout` minutes, even if the gateway is down.',
    arguments: {
      status: oneOf('NormalControl', 'YellowFlash', 'Dark'),
      ...code,
      timeout: whole(0, 1440),
      intersection: whole(0, 255),
    },
  },
  M0002: {
    of: 'controller',
    title: 'Time plan',
    call: 'setPlan',
    level: 2,
    how:
      'Activates the given plan from the district file at all intersections that the plan covers. ' +
      '`False` returns plan selection to the leader.',
    arguments: { status: yesNo, ...code, timeplan: whole(0, 255) },
  },
  M0003: {
    of: 'controller',
    title: 'Traffic situation',
    call: 'setTrafficSituation',
    level: 2,
    how:
      'Accepts only traffic situation 1, in which the leader selects the plan for all intersections ' +
      'based on measured traffic.',
    arguments: { status: yesNo, ...code, traficsituation: whole(0, 255) },
  },
  M0004: {
    of: 'controller',
    title: 'Restart',
    call: 'setRestart',
    level: 2,
    how:
      'Runs the start-up sequence of the signals: yellow flash for up to one minute, then red, then ' +
      'normal control. Nodes are not restarted, and operator overrides stay active.',
    arguments: { status: yesNo, ...code },
  },
  M0005: {
    of: 'controller',
    title: 'Emergency route',
    call: 'setEmergency',
    level: 2,
    how:
      'Requests preemption for the signal group with this `preemptNumber`, like `greenwave preempt`. ' +
      'The preemption lasts at most ten minutes.',
    arguments: { status: yesNo, ...code, emergencyroute: number },
  },
  M0006: {
    of: 'controller',
    title: 'Set input',
    call: 'setInput',
    level: 2,
    how:
      'Activates a push button or preemption input, numbered as in S0003. The override expires after ' +
      'the time set by `--forced-for`.',
    arguments: { status: yesNo, ...code, input: number },
  },
  M0007: {
    of: 'controller',
    title: 'Fixed-time control',
    call: 'setFixedTime',
    level: 2,
    how: 'Enables fixed-time control until it is disabled again.',
    arguments: { status: yesNo, ...code },
  },
  M0008: {
    of: 'detector',
    title: 'Force detector logic',
    call: 'setForceDetectorLogic',
    level: 2,
    how: 'Forces a detector logic on or off. The override expires after the time set by `--forced-for`.',
    arguments: { status: yesNo, ...code, mode: yesNo },
  },
  M0010: {
    of: 'group',
    title: 'Start signal group',
    call: 'setStart',
    level: 2,
    how:
      'The SXL does not define this command yet. Greenwave treats it as a single priority request ' +
      '(see M0022), which advances or extends the green of the signal group.',
    arguments: { status: yesNo, ...code },
  },
  M0011: {
    of: 'group',
    title: 'Stop signal group',
    call: 'setStop',
    level: 2,
    how: 'Applies M0010 to a signal group that conflicts with the given one.',
    arguments: { status: yesNo, ...code },
  },
  M0012: {
    of: 'controller',
    title: 'Start or stop several signal groups',
    call: 'setStart',
    level: 2,
    how: 'Applies M0010 to each signal group for which green is requested.',
    since: '1.0.8',
    arguments: { status: text, ...code },
  },
  M0013: {
    of: 'controller',
    title: 'Set several inputs',
    call: 'setInput',
    level: 2,
    how: 'Applies M0006 to each listed input. Unused input numbers are ignored.',
    since: '1.0.8',
    arguments: { status: text, ...code },
  },
  M0014: {
    of: 'controller',
    title: 'Dynamic bands',
    call: 'setCommands',
    level: 2,
    how:
      'Extends greens in the active plan. Band 1 is the first stage. The other stages are shortened to ' +
      'compensate, but not below their minimum. In M0014, M0015 and M0018, plan 0 means no plan and ' +
      'has no effect.',
    since: '1.0.13',
    arguments: { plan: whole(0, 255), status: text, ...code },
  },
  M0015: {
    of: 'controller',
    title: 'Offset',
    call: 'setOffset',
    level: 2,
    how: 'Sets the offset of this intersection in the active plan, modulo the cycle time.',
    since: '1.0.13',
    arguments: { status: whole(0, 255), plan: whole(0, 255), ...code },
  },
  M0016: {
    of: 'controller',
    title: 'Week time table',
    call: 'setWeekTable',
    level: 2,
    how:
      'Replaces the plan hours in the district file on ordinary days. Hours for holidays and specific ' +
      'dates still apply. On a day without a time table, or before the first switching time of a day, ' +
      'the active plan continues.',
    since: '1.0.13',
    arguments: { status: text, ...code },
  },
  M0017: {
    of: 'controller',
    title: 'Time tables',
    call: 'setTimeTable',
    level: 2,
    how: 'Replaces the listed time tables. Function 0 leaves plan selection to the leader.',
    since: '1.0.13',
    arguments: { status: text, ...code },
  },
  M0018: {
    of: 'controller',
    title: 'Cycle time',
    call: 'setCycleTime',
    level: 2,
    how: 'Sets the cycle time of the active plan at all intersections that the plan covers.',
    since: '1.0.13',
    arguments: { status: whole(1, 255), plan: whole(0, 255), ...code },
  },
  M0019: {
    of: 'controller',
    title: 'Force input',
    call: 'setInput',
    level: 2,
    how: 'Works like M0006, but can also force an input off.',
    arguments: { status: yesNo, ...code, input: number, inputValue: yesNo },
  },
  M0020: {
    of: 'controller',
    title: 'Force output',
    call: 'setOutput',
    level: 2,
    how:
      'Records an override for the output. Greenwave has no outputs itself, but external programs can ' +
      'act on these overrides.',
    since: '1.0.15',
    arguments: { status: yesNo, ...code, output: number, outputValue: yesNo },
  },
  M0021: {
    of: 'controller',
    title: 'Loop detector sensitivity',
    call: 'setLevel',
    level: 2,
    how:
      'Records a sensitivity override for the detector. Greenwave only receives loop occupancy, but the ' +
      'program that reads the loop amplifier can apply these overrides.',
    since: '1.0.15',
    arguments: { status: text, ...code },
  },
  M0022: {
    of: 'controller',
    title: 'Signal priority',
    call: 'requestPriority',
    how:
      'Extends or advances the green of a signal group, like `greenwave priority`. The request must ' +
      'identify the movement by `signalGroupId` or `inputId`; other identifiers are not supported.',
    since: '1.1',
    arguments: {
      requestId: text,
      signalGroupId: optional(text),
      inputId: optional(whole(0, 255)),
      connectionId: optional(whole(0, 255)),
      approachId: optional(whole(0, 16)),
      laneInId: optional(whole(0, 255)),
      laneOutId: optional(whole(0, 255)),
      priorityId: optional(whole(0, 255)),
      type: oneOf('new', 'update', 'cancel'),
      level: optional(whole(0, 14)),
      eta: optional(whole(0, 255)),
      vehicleType: optional(text),
    },
  },
  M0023: {
    of: 'controller',
    title: 'Timeout for dynamic bands',
    call: 'setTimeout',
    level: 2,
    how:
      'Returns plan selection to the leader after the supervisor has been disconnected for the given ' +
      'number of minutes.',
    since: '1.1',
    arguments: { status: whole(0, 65_535), ...code },
  },
  M0103: {
    of: 'controller',
    title: 'Security code',
    call: 'setSecurityCode',
    how: 'Writes the new security code to the security code file.',
    arguments: { status: oneOf('Level1', 'Level2'), oldSecurityCode: text, newSecurityCode: text },
  },
  M0104: {
    of: 'controller',
    title: 'Clock',
    call: 'setDate',
    level: 1,
    how:
      'Sets the clock that the site uses for message timestamps. Plan changes follow the host clocks, ' +
      'which are set by NTP.',
    arguments: {
      ...code,
      year: whole(0, 9999),
      month: whole(1, 12),
      day: whole(1, 31),
      hour: whole(0, 23),
      minute: whole(0, 59),
      second: whole(0, 59),
    },
  },
} as const satisfies Record<string, CommandRow>;

type Table = typeof table;
/** The codes of the commands that the gateway implements. */
export type ServedCommand = {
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

const expected = ({ type, values, min, max }: Argument): string => {
  if (type === 'boolean') return 'True or False';
  return type === 'text' ? (values ?? []).join(', ') : `an integer from ${min} to ${max}`;
};

interface Given {
  readonly kind: ComponentKind;
  readonly code: string;
  readonly call: string;
  readonly values: Arguments;
}

/**
 * Validates a command against the SXL. Returns an error message, or undefined if the command is
 * valid.
 */
export const commandProblem = (
  list: ListVersion,
  { kind, code, call, values }: Given,
): string | undefined => {
  const row = Object.hasOwn(commands, code) ? commands[code] : undefined;
  if (row?.of !== kind || !isIn(list, row)) return `Unknown command ${code}`;
  if (call !== row.call) return `${code} requires cO to be ${row.call}, not ${call}`;
  const strange = Object.keys(values).find((name) => !Object.hasOwn(row.arguments, name));
  if (strange !== undefined) return `${code} has no argument ${strange}`;
  for (const [name, argument] of Object.entries(row.arguments)) {
    const value = values[name];
    if (value === undefined) {
      if (!argument.isOptional) return `${code} requires the argument ${name}`;
    } else if (!isOfType(value, argument)) {
      return `Argument ${name} of ${code} must be ${expected(argument)}`;
    }
  }
  return undefined;
};

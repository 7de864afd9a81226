/**
 * Every command of the traffic light exchange list: what it does, or why it is refused. The manual
 * has the same table (docs/rsmp.md).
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
  /** What it does, or, if it is refused, why. */
  readonly how: string;
  /** The name that the list gives the call (`cO`). */
  readonly call: string;
  /** The security code that it needs, in its argument `securityCode`. */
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
    how: 'Yellow flash, dark, or back to signals. Greens end with their minimum, amber and clearance first. After `timeout` minutes it ends by itself, also without the gateway.',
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
    how: 'Puts this plan of the district file in force, for all intersections that it names. `False` gives the choice back to the leader.',
    arguments: { status: yesNo, ...code, timeplan: whole(0, 255) },
  },
  M0003: {
    of: 'controller',
    title: 'Traffic situation',
    call: 'setTrafficSituation',
    level: 2,
    how: 'Accepts 1, the only one: the leader chooses the plan of all intersections by the measured traffic.',
    arguments: { status: yesNo, ...code, traficsituation: whole(0, 255) },
  },
  M0004: {
    of: 'controller',
    title: 'Restart',
    call: 'setRestart',
    level: 2,
    how: 'The lamps do what they do at a restart: yellow flash for up to a minute, then red, then signals. Nodes go on, and what people have ordered stays.',
    arguments: { status: yesNo, ...code },
  },
  M0005: {
    of: 'controller',
    title: 'Emergency route',
    call: 'setEmergency',
    level: 2,
    how: 'Preemption by the group with this `preemptNumber`, for ten minutes at most, as `greenwave preempt`.',
    arguments: { status: yesNo, ...code, emergencyroute: number },
  },
  M0006: {
    of: 'controller',
    title: 'Input',
    call: 'setInput',
    level: 2,
    how: 'Sets a push button or a preemption, numbered as in S0003. It ends by itself (`--forced-for`).',
    arguments: { status: yesNo, ...code, input: number },
  },
  M0007: {
    of: 'controller',
    title: 'Fixed-time control',
    call: 'setFixedTime',
    level: 2,
    how: 'Until it is ended.',
    arguments: { status: yesNo, ...code },
  },
  M0008: {
    of: 'detector',
    title: 'Detector logic',
    call: 'setForceDetectorLogic',
    level: 2,
    how: 'Forces a detector on or off. It ends by itself (`--forced-for`).',
    arguments: { status: yesNo, ...code, mode: yesNo },
  },
  M0010: {
    of: 'group',
    title: 'Green of a signal group',
    call: 'setStart',
    level: 2,
    how: 'The list does not say yet what this means. The green of the group comes earlier or lasts longer, once, as with M0022.',
    arguments: { status: yesNo, ...code },
  },
  M0011: {
    of: 'group',
    title: 'Red of a signal group',
    call: 'setStop',
    level: 2,
    how: 'The same for a group that conflicts with it.',
    arguments: { status: yesNo, ...code },
  },
  M0012: {
    of: 'controller',
    title: 'Green and red of many groups',
    call: 'setStart',
    level: 2,
    how: 'As M0010, for each group that is to be green.',
    since: '1.0.8',
    arguments: { status: text, ...code },
  },
  M0013: {
    of: 'controller',
    title: 'Many inputs',
    call: 'setInput',
    level: 2,
    how: 'As M0006. Numbers without an input are passed over.',
    since: '1.0.8',
    arguments: { status: text, ...code },
  },
  M0014: {
    of: 'controller',
    title: 'Dynamic bands',
    call: 'setCommands',
    level: 2,
    how: 'Makes greens of the plan in force longer: band 1 is its first stage. The others give the time, down to their minimum. Plan 0 stands for none here and below, and changes nothing.',
    since: '1.0.13',
    arguments: { plan: whole(0, 255), status: text, ...code },
  },
  M0015: {
    of: 'controller',
    title: 'Offset',
    call: 'setOffset',
    level: 2,
    how: 'Of the plan in force, at this intersection. Whole cycles are left out.',
    since: '1.0.13',
    arguments: { status: whole(0, 255), plan: whole(0, 255), ...code },
  },
  M0016: {
    of: 'controller',
    title: 'Week table',
    call: 'setWeekTable',
    level: 2,
    how: 'Takes the place of the hours in the district file on ordinary days; holidays and dates keep theirs. A day without a table, or before its first switching, keeps the plan that stands.',
    since: '1.0.13',
    arguments: { status: text, ...code },
  },
  M0017: {
    of: 'controller',
    title: 'Time tables',
    call: 'setTimeTable',
    level: 2,
    how: 'Replaces the tables that it names. Function 0 leaves the choice to the leader.',
    since: '1.0.13',
    arguments: { status: text, ...code },
  },
  M0018: {
    of: 'controller',
    title: 'Cycle time',
    call: 'setCycleTime',
    level: 2,
    how: 'Of the plan in force, at all intersections that it names.',
    since: '1.0.13',
    arguments: { status: whole(1, 255), plan: whole(0, 255), ...code },
  },
  M0019: {
    of: 'controller',
    title: 'Forced input',
    call: 'setInput',
    level: 2,
    how: 'As M0006, also to off.',
    arguments: { status: yesNo, ...code, input: number, inputValue: yesNo },
  },
  M0020: {
    of: 'controller',
    title: 'Forced output',
    call: 'setOutput',
    level: 2,
    how: 'An order of this output. Greenwave has no outputs of its own: programs beside it may follow these orders.',
    since: '1.0.15',
    arguments: { status: yesNo, ...code, output: number, outputValue: yesNo },
  },
  M0021: {
    of: 'controller',
    title: 'Sensitivity of loops',
    call: 'setLevel',
    level: 2,
    how: 'An order of this detector. Greenwave hears only whether a loop is occupied: the program that reads its amplifier may follow these orders.',
    since: '1.0.15',
    arguments: { status: text, ...code },
  },
  M0022: {
    of: 'controller',
    title: 'Signal priority',
    call: 'requestPriority',
    how: 'A longer or earlier green for a signal group, as `greenwave priority`. Groups are named by `signalGroupId` or `inputId`; other ways to name a movement are refused.',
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
    title: 'Time limit of dynamic bands',
    call: 'setTimeout',
    level: 2,
    how: 'After so many minutes without a supervisor the leader chooses the plan again.',
    since: '1.1',
    arguments: { status: whole(0, 65_535), ...code },
  },
  M0103: {
    of: 'controller',
    title: 'Security code',
    call: 'setSecurityCode',
    how: 'Writes the new code to the file of codes.',
    arguments: { status: oneOf('Level1', 'Level2'), oldSecurityCode: text, newSecurityCode: text },
  },
  M0104: {
    of: 'controller',
    title: 'Clock',
    call: 'setDate',
    level: 1,
    how: 'Sets the clock with which the site stamps its messages. The clocks of the hosts, by which plans change, are set by NTP.',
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
/** The commands that are carried out. */
export type ServedCommand = {
  [K in keyof Table]: Table[K] extends { isRefused: true } ? never : K;
}[keyof Table];

export const commands: Readonly<Record<string, CommandRow>> = table;

/** The values of a command by their names. */
export type Arguments = Readonly<Record<string, string>>;

const isOfType = (value: string, { type, values, min = 0, max = 0 }: Argument): boolean => {
  if (type === 'boolean') return value === 'True' || value === 'False';
  if (type === 'text') return values?.includes(value) ?? true;
  return /^-?\d{1,9}$/.test(value) && Number(value) >= min && Number(value) <= max;
};

const expected = ({ type, values, min, max }: Argument): string => {
  if (type === 'boolean') return 'True or False';
  return type === 'text' ? (values ?? []).join(', ') : `a whole number from ${min} to ${max}`;
};

interface Given {
  readonly kind: ComponentKind;
  readonly code: string;
  readonly call: string;
  readonly values: Arguments;
}

/** What is wrong with a command, by the list; undefined if nothing is. */
export const commandProblem = (
  list: ListVersion,
  { kind, code, call, values }: Given,
): string | undefined => {
  const row = Object.hasOwn(commands, code) ? commands[code] : undefined;
  if (row?.of !== kind || !isIn(list, row)) return `Unknown command ${code}`;
  if (call !== row.call) return `${code} is called ${row.call}, not ${call}`;
  const strange = Object.keys(values).find((name) => !Object.hasOwn(row.arguments, name));
  if (strange !== undefined) return `${code} has no argument ${strange}`;
  for (const [name, argument] of Object.entries(row.arguments)) {
    const value = values[name];
    if (value === undefined) {
      if (!argument.isOptional) return `${code} lacks its argument ${name}`;
    } else if (!isOfType(value, argument)) {
      return `${name} of ${code} must be ${expected(argument)}`;
    }
  }
  return undefined;
};

/**
 * Parses and formats the detection of a simulated run, `LEVEL[,MODIFIER…]`. It is a single string,
 * so that it can be passed from `bench-traffic` to `drive` and can label a row of a table.
 */

import { SENSOR_RANGE_M } from '../../../protocol/cabinet/sensor-readings.ts';
import { parseDuration } from '../../../protocol/time-span.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { assertOneOf } from '../../../runtime/option-checks.ts';
import { DETECTION_LEVELS, type DetectionLevel } from '../simulator/detection-levels.ts';

/** A detection level with optional modifiers, such as `'loops'` or `'vehicles,connected=20%'`. */
export type DetectionSpec = DetectionLevel | `${DetectionLevel},${string}`;

const SCOPES = ['group', 'approach', 'lane'] as const;
export type FailureScope = (typeof SCOPES)[number];

/**
 * Sensors that fail for the whole run: a number of single sensors, or all sensors of one signal
 * group, approach or lane. Without a name, the seed selects among those with traffic.
 */
export type SensorFailure = { readonly mode: 'dead' | 'stuck' } & (
  | { readonly count: number }
  | { readonly scope: FailureScope; readonly name?: string }
);

export interface Detection {
  readonly level: DetectionLevel;
  readonly isStopLineOnly?: true;
  readonly rangeM?: number;
  readonly latencyS?: number;
  /** Probability that a sensor misses a vehicle. */
  readonly missedPercent?: number;
  /** Rate of false detections of each loop or lane. */
  readonly falsePerHour?: number;
  readonly connectedPercent?: number;
  readonly failures: readonly SensorFailure[];
}

const FAILED_SENSORS_MAX = 1000;

/** The modifiers that take a number, in the order in which they are formatted. */
const QUANTITIES = [
  { name: 'range', field: 'rangeM', unit: '', min: 10, max: SENSOR_RANGE_M, example: 80 },
  { name: 'latency', field: 'latencyS', unit: '', min: 0, max: 30, example: 2 },
  { name: 'connected', field: 'connectedPercent', unit: '%', min: 0, max: 100, example: 20 },
  { name: 'missed', field: 'missedPercent', unit: '%', min: 0, max: 100, example: 10 },
  { name: 'false', field: 'falsePerHour', unit: '/h', min: 0, max: 1800, example: 20 },
] as const;

/** The modifiers, for help texts and error messages. */
export const DETECTION_MODIFIERS =
  'stop-line-only, range=METRES, latency=SECONDS, connected=N%, missed=N%, false=N/h, ' +
  'dead=SENSORS, stuck=SENSORS';

/** Parses `LEVEL[,MODIFIER…]`. Throws `OperatorError`. */
export const parseDetection = (text: string): Detection => {
  const [first, ...modifiers] = `${text}`.split(',').map((part) => part.trim());
  const level = DETECTION_LEVELS.find((one) => one === first);
  assertOneOf<string | undefined>('sensing', first, DETECTION_LEVELS);
  const detection = modifiers.reduce(applyModifier, { level: level ?? 'vehicles', failures: [] });
  if (detection.isStopLineOnly && level !== 'loops')
    throw new OperatorError('stop-line-only requires loops; use loops,stop-line-only');
  if (detection.connectedPercent !== undefined && level !== 'vehicles') {
    throw new OperatorError(
      `connected requires vehicles; use vehicles,connected=${detection.connectedPercent}%`,
    );
  }
  return detection;
};

const applyModifier = (detection: Detection, modifier: string): Detection => {
  if (modifier === 'stop-line-only') return { ...detection, isStopLineOnly: true };
  const [name, ...rest] = modifier.split('=');
  const value = rest.join('=');
  if (name === 'dead' || name === 'stuck')
    return { ...detection, failures: [...detection.failures, parseFailure(name, value)] };
  const quantity = QUANTITIES.find((one) => one.name === name);
  if (!quantity) {
    throw new OperatorError(
      `“${modifier}” is not a detection modifier; use ${DETECTION_MODIFIERS}`,
    );
  }
  const { field, unit, min, max, example } = quantity;
  if (field in detection) throw new OperatorError(`${name} is given twice; remove one`);
  const digits = value.slice(0, value.length - unit.length);
  const plain = value.endsWith(unit) && /^\d+(\.\d+)?$/.test(digits) ? Number(digits) : Number.NaN;
  const number = field === 'latencyS' ? parseDuration(value, 's') : plain;
  if (number >= min && number <= max) return { ...detection, [field]: number };
  throw new OperatorError(
    `“${modifier}” needs a value from ${min}${unit} to ${max}${unit}, such as ${name}=${example}${unit}`,
  );
};

const parseFailure = (mode: SensorFailure['mode'], value: string): SensorFailure => {
  if (/^\d+$/.test(value) && Number(value) <= FAILED_SENSORS_MAX)
    return { mode, count: Number(value) };
  const [prefix, ...rest] = value.split(':');
  const scope = SCOPES.find((one) => one === prefix);
  const name = rest.join(':');
  if (scope && rest.length === 0) return { mode, scope };
  if (scope && name !== '') return { mode, scope, name };
  throw new OperatorError(
    `“${mode}=${value}” needs a number of sensors up to ${FAILED_SENSORS_MAX}, or group, approach ` +
      `or lane with an optional name, such as ${mode}=1, ${mode}=approach or ${mode}=group:x1/N-sr`,
  );
};

export const formatFailure = (failure: SensorFailure): string => {
  if ('count' in failure) return `${failure.mode}=${failure.count}`;
  return `${failure.mode}=${failure.scope}${failure.name === undefined ? '' : `:${failure.name}`}`;
};

/** Formats a detection in its canonical form, which `parseDetection` accepts. */
export const formatDetection = (detection: Detection): DetectionSpec => {
  const modifiers = [
    ...(detection.isStopLineOnly ? ['stop-line-only'] : []),
    ...QUANTITIES.flatMap(({ name, field, unit }) =>
      detection[field] === undefined ? [] : [`${name}=${detection[field]}${unit}`],
    ),
    ...detection.failures.map(formatFailure),
  ];
  return modifiers.length === 0 ? detection.level : `${detection.level},${modifiers.join(',')}`;
};

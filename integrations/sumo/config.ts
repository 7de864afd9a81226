/**
 * Reads a SUMO configuration (`.sumocfg`) as SUMO does: an option is an element whose value is in
 * `value`, in `v` or its text, and may contain `${VARIABLES}` of the environment and `%20`.
 */
import { SumoError } from './error.ts';
import type { Environment } from './program.ts';
import { secondsOf } from './time.ts';
import { xmlReader } from './xml.ts';

export interface SumoConfig {
  /** As written: relative to the configuration’s folder. */
  readonly network: string;
  readonly additional: readonly string[];
  readonly routes: readonly string[];
  readonly beginS: number;
  /** Undefined where the simulation ends with its last vehicle. */
  readonly endS?: number;
  /** All options by the name that was used, with their variables replaced. */
  readonly values: ReadonlyMap<string, string>;
}

/** SUMO’s names of each option, the long one first. */
const NAMES = {
  network: ['net-file', 'net', 'n'],
  additional: ['additional-files', 'additional', 'a'],
  routes: ['route-files', 'routes', 'r'],
  begin: ['begin', 'b'],
  end: ['end', 'e'],
  trips: ['tripinfo-output', 'tripinfo'],
  statistics: ['statistic-output', 'statistics-output'],
  prefix: ['output-prefix'],
  precision: ['precision'],
} as const;

/** The value of an option, by whichever of its names it was set. */
export const optionOf = (
  values: SumoConfig['values'],
  option: keyof typeof NAMES,
): string | undefined =>
  NAMES[option].map((name) => values.get(name)).find((value) => value !== undefined);

/** Throws `SumoError`, with the line. */
export const readSumoConfig = (text: string, environment: Environment = {}): SumoConfig => {
  const values = new Map<string, string>();
  const set = (name: string, value: string | undefined) => {
    if (value?.trim()) values.set(name, decoded(withVariables(value.trim(), environment)));
  };
  const reader = xmlReader({
    open: (name, { value, v }) => set(name, value ?? v),
    content: set,
    fail: (message) => {
      throw new SumoError(message);
    },
  });
  reader.write(text);
  reader.end();
  const network = optionOf(values, 'network');
  if (network === undefined) throw new SumoError('it names no network (<net-file value="…"/>)');
  const end = optionOf(values, 'end');
  const endS = end === undefined ? -1 : timeOf('end', end);
  return {
    network,
    additional: namesIn(optionOf(values, 'additional')),
    routes: namesIn(optionOf(values, 'routes')),
    beginS: timeOf('begin', optionOf(values, 'begin') ?? '0'),
    ...(endS >= 0 && { endS }),
    values,
  };
};

/** Names are parted by commas alone, because they may contain spaces. */
export const namesIn = (list = ''): string[] =>
  list
    .split(',')
    .map((name) => name.trim())
    .filter(Boolean);

/** Whether a value switches an option on. */
export const isOn = (value = ''): boolean => /^(true|1|t|yes|on|x)$/i.test(value);

/** SUMO reads file names as in URLs: `my%20town.net.xml`. */
const decoded = (value: string): string =>
  value.replace(/(%[0-9a-f]{2})+/gi, (bytes) =>
    Buffer.from(bytes.replaceAll('%', ''), 'hex').toString('utf8'),
  );

/** A variable that is not set is replaced by nothing. */
const withVariables = (value: string, environment: Environment): string =>
  value.replaceAll(/\$\{(.+?)\}/g, (_, name: string) => environment[name] ?? '');

const timeOf = (name: string, text: string): number => {
  const seconds = secondsOf(text);
  if (Number.isFinite(seconds)) return seconds;
  throw new SumoError(`its ${name} is “${text}”, which is no time`);
};

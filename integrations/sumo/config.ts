/**
 * Parses a SUMO configuration (`.sumocfg`) as SUMO does. Each option is an element whose value is
 * its `value` attribute, its `v` attribute or its text content. Values may contain environment
 * variables (`${NAME}`) and percent-encoding (`%20`).
 */
import { SumoError } from './error.ts';
import type { Environment } from './program.ts';
import { secondsOf } from './time.ts';
import { xmlReader } from './xml.ts';

export interface SumoConfig {
  /** Path of the network file as written in the configuration, relative to its directory. */
  readonly network: string;
  readonly additional: readonly string[];
  readonly routes: readonly string[];
  readonly beginS: number;
  /**
   * End time of the simulation. Undefined if the simulation runs until the last vehicle arrives.
   */
  readonly endS?: number;
  /** All options, keyed by the name used in the file, with environment variables expanded. */
  readonly values: ReadonlyMap<string, string>;
}

/** SUMO's synonyms for each option, with the full name first. */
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

/** Returns the value of an option, which may be set under any of its synonyms. */
export const optionOf = (
  values: SumoConfig['values'],
  option: keyof typeof NAMES,
): string | undefined =>
  NAMES[option].map((name) => values.get(name)).find((value) => value !== undefined);

/** Parses the text of a configuration. Throws `SumoError`, with the line number for XML errors. */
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
  if (network === undefined)
    throw new SumoError('the configuration specifies no network (<net-file value="…"/>)');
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

/** Splits a list of file names at commas only, because file names may contain spaces. */
export const namesIn = (list = ''): string[] =>
  list
    .split(',')
    .map((name) => name.trim())
    .filter(Boolean);

/** True if SUMO parses this option value as boolean true. */
export const isOn = (value = ''): boolean => /^(true|1|t|yes|on|x)$/i.test(value);

/** Decodes percent-encoding, which SUMO accepts in file names: `my%20town.net.xml`. */
const decoded = (value: string): string =>
  value.replace(/(%[0-9a-f]{2})+/gi, (bytes) =>
    Buffer.from(bytes.replaceAll('%', ''), 'hex').toString('utf8'),
  );

/** Expands environment variables. An unset variable expands to the empty string. */
const withVariables = (value: string, environment: Environment): string =>
  value.replaceAll(/\$\{(.+?)\}/g, (_, name: string) => environment[name] ?? '');

const timeOf = (name: string, text: string): number => {
  const seconds = secondsOf(text);
  if (Number.isFinite(seconds)) return seconds;
  throw new SumoError(`option ${name} is “${text}”, which is not a valid time`);
};

/**
 * Parses a SUMO configuration (`.sumocfg`) as SUMO does. Each option is an element whose value is
 * its `value` attribute, its `v` attribute or its text content. Values may contain environment
 * variables (`${NAME}`) and percent-encoding (`%20`).
 */

import { type CountedHour, INSTRUCTION_TARGET, parseHourInstruction } from './counted-hour.ts';
import { SumoError } from './error.ts';
import type { Environment } from './executables.ts';
import { parseStreetInstruction, STREET_INSTRUCTION_TARGET } from './street-record.ts';
import { parseSumoTime } from './time.ts';
import { createXmlReader } from './xml.ts';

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
  readonly countedHour?: CountedHour;
  /** Path of the street record as written in the configuration. */
  readonly streetFile?: string;
  /** All options, keyed by the name used in the file, with environment variables expanded. */
  readonly values: ReadonlyMap<string, string>;
}

/** SUMO's synonyms for each option, with the full name first. */
const OPTION_SYNONYMS = {
  network: ['net-file', 'net', 'n'],
  additional: ['additional-files', 'additional', 'a'],
  routes: ['route-files', 'routes', 'r'],
  begin: ['begin', 'b'],
  end: ['end', 'e'],
  trips: ['tripinfo-output', 'tripinfo'],
  people: ['personinfo-output', 'personinfo'],
  statistics: ['statistic-output', 'statistics-output'],
  summary: ['summary-output', 'summary'],
  prefix: ['output-prefix'],
  precision: ['precision'],
} as const;

/** Returns the value of an option, which may be set under any of its synonyms. */
export const optionOf = (
  values: SumoConfig['values'],
  option: keyof typeof OPTION_SYNONYMS,
): string | undefined =>
  OPTION_SYNONYMS[option].map((name) => values.get(name)).find((value) => value !== undefined);

/** Parses the text of a configuration. Throws `SumoError`, with the line number for XML errors. */
export const readSumoConfig = (text: string, environment: Environment = {}): SumoConfig => {
  const values = new Map<string, string>();
  const set = (name: string, value: string | undefined) => {
    if (value?.trim()) values.set(name, decodePercent(expandVariables(value.trim(), environment)));
  };
  let countedHour: CountedHour | undefined;
  let streetFile: string | undefined;
  const reader = createXmlReader({
    open: (name, { value, v }) => set(name, value ?? v),
    content: set,
    instruction: (target, body, fail) => {
      if (target === INSTRUCTION_TARGET) countedHour = parseHourInstruction(body, fail);
      if (target === STREET_INSTRUCTION_TARGET) streetFile = parseStreetInstruction(body, fail);
    },
  });
  reader.write(text);
  reader.end();
  const network = optionOf(values, 'network');
  if (network === undefined)
    throw new SumoError('the configuration specifies no network (<net-file value="…"/>)');
  const end = optionOf(values, 'end');
  const endS = end === undefined ? -1 : parseTimeOption('end', end);
  return {
    network,
    additional: splitFileList(optionOf(values, 'additional')),
    routes: splitFileList(optionOf(values, 'routes')),
    beginS: parseTimeOption('begin', optionOf(values, 'begin') ?? '0'),
    ...(endS >= 0 && { endS }),
    ...(countedHour && { countedHour }),
    ...(streetFile !== undefined && { streetFile }),
    values,
  };
};

/** Splits a list of file names at commas only, because file names may contain spaces. */
export const splitFileList = (list = ''): string[] =>
  list
    .split(',')
    .map((name) => name.trim())
    .filter(Boolean);

/** True if SUMO parses this option value as boolean true. */
export const isEnabled = (value = ''): boolean => /^(true|1|t|yes|on|x)$/i.test(value);

/** Decodes percent-encoding, which SUMO accepts in file names: `my%20town.net.xml`. */
const decodePercent = (value: string): string =>
  value.replace(/(%[0-9a-f]{2})+/gi, (bytes) =>
    Buffer.from(bytes.replaceAll('%', ''), 'hex').toString('utf8'),
  );

/** Expands environment variables. An unset variable expands to the empty string. */
const expandVariables = (value: string, environment: Environment): string =>
  value.replaceAll(/\$\{(.+?)\}/g, (_, name: string) => environment[name] ?? '');

const parseTimeOption = (name: string, text: string): number => {
  const seconds = parseSumoTime(text);
  if (Number.isFinite(seconds)) return seconds;
  throw new SumoError(`option ${name} is “${text}”, which is not a valid time`);
};

/**
 * Reads a SUMO scenario from disk, as far as it must be known before SUMO starts, and checks what it
 * names: a scenario may come from a stranger (`reach.ts`).
 */
import { isOn, readSumoConfig, type SumoConfig } from './config.ts';
import { text } from './element.ts';
import { SumoError, UnreadableFileError } from './error.ts';
import { configText, hasAnyOf, networkText as plainText } from './files.ts';
import type { Environment } from './program.ts';
import { Reach } from './reach.ts';
import { mergePrograms, programElements, type SumoProgram } from './signal-programs.ts';
import { NetworkError, readSumoNetwork, type SumoNetwork } from './sumo-network.ts';
import { xmlReader } from './xml.ts';

export interface SumoScenario extends SumoConfig {
  /** The path of the configuration. */
  readonly file: string;
  readonly roads: SumoNetwork;
}

export interface ScenarioOptions {
  /** The folder in which the scenario may read and write files; by default its own. */
  readonly reach?: string | undefined;
  /** The variables that a configuration may use. */
  readonly environment?: Environment;
  /** Whether the scenario is not to be run: its routes are not looked at then. */
  readonly isForPrograms?: boolean;
}

/** Rejects with a `SumoError` that names the file. All paths are absolute. */
export const readScenario = async (
  file: string,
  { reach: root, environment = process.env, isForPrograms = false }: ScenarioOptions = {},
): Promise<SumoScenario> => {
  const reach = new Reach(file, root);
  const config = await naming(file, async () => {
    if ((await rootOf(file)) === 'net') {
      throw new SumoError('it is a network; name the scenario (.sumocfg) that uses it');
    }
    const read = readSumoConfig(await configText(file), environment);
    assertWithin(reach, read.values);
    if (!isForPrograms) assertMicroscopic(read.values);
    return read;
  });
  const path = (name: string) => reach.pathTo(name);
  const network = path(config.network);
  const [additional, routes] = [config.additional.map(path), config.routes.map(path)];
  const roads = await naming(network, () =>
    readSumoNetwork(plainText(network), reach.elementsOf(network)),
  );
  const more: SumoProgram[] = [];
  for (const one of additional) more.push(...(await readAdditional(one, reach)));
  if (!isForPrograms) for (const one of routes) await checkRoutes(one, reach);
  const programs = mergePrograms([...roads.programs, ...more], config);
  const paths = { file: reach.file, network, additional, routes };
  return { ...config, ...paths, roads: { ...roads, programs } };
};

/** Whether a file is a scenario's configuration, by its name or its first element. */
export const isConfiguration = async (file: string): Promise<boolean> => {
  if (file.endsWith('.sumocfg')) return true;
  return /configuration$/i.test((await rootOf(file)) ?? '');
};

/** The name of a file’s first element. */
const rootOf = async (file: string): Promise<string | undefined> => {
  let root: string | undefined;
  const reader = xmlReader({
    open: (name) => {
      root ??= name;
    },
    fail: (message) => {
      throw new SumoError(message);
    },
  });
  for await (const piece of plainText(file)) {
    reader.write(piece);
    if (root !== undefined) break;
  }
  return root;
};

/** SUMO’s mesoscopic model knows neither where vehicles are nor what they lose at lights. */
const assertMicroscopic = (values: SumoConfig['values']): void => {
  if (!isOn(values.get('mesosim'))) return;
  throw new SumoError('it asks for mesosim, in which no light can see traffic; remove that option');
};

/** Some options make SUMO write a file. */
const assertWithin = (reach: Reach, values: SumoConfig['values']): void => {
  const beyond = [...values].flatMap(([name, value]) => {
    const names = value
      .split(',')
      .map((one) => one.trim())
      .filter((one) => reach.isBeyond(one) && !name.endsWith('params'));
    return names.length > 0 ? [{ names, told: `<${name} value="${value.slice(0, 200)}"/>` }] : [];
  });
  if (beyond.length === 0) return;
  const advice = reach.adviceFor(beyond.flatMap(({ names }) => names));
  const list = beyond.map(({ told }) => told).join(', ');
  throw new SumoError(`it names what is outside of its folder: ${list}; ${advice}`);
};

/** Files that include each other would be read for ever. */
const INCLUDED_MAX = 16;

/** Between the programs of its own, a file may include others. */
type Part = { readonly programs: SumoProgram[]; readonly included?: string };

/**
 * The signal programs of an additional file and of those that it includes, in the order in which
 * SUMO reads them.
 */
const readAdditional = async (file: string, reach: Reach, depth = 0): Promise<SumoProgram[]> => {
  const programs: SumoProgram[] = [];
  for (const part of await naming(file, () => partsOf(file, reach, depth))) {
    programs.push(...part.programs);
    if (part.included) programs.push(...(await readAdditional(part.included, reach, depth + 1)));
  }
  return programs;
};

/**
 * Route files are long, so they are parsed only if they may name other files. Some SUMO reads while
 * it runs.
 */
const checkRoutes = async (file: string, reach: Reach, depth = 0): Promise<void> => {
  if (!(await naming(file, () => hasAnyOf(file, NAMING)))) return;
  for (const { included } of await naming(file, () => partsOf(file, reach, depth))) {
    if (included) await checkRoutes(included, reach, depth + 1);
  }
};

/** Without one of these, no vehicle has a device with a file, and no other file is included. */
const NAMING = ['.file', '<include', '&#', '<!DOCTYPE'];

const partsOf = async (file: string, reach: Reach, depth: number): Promise<Part[]> => {
  const parts: Part[] = [];
  let programs: SumoProgram[] = [];
  const check = reach.elementsOf(file);
  const reader = xmlReader({
    open: (name, attributes, fail) => {
      check(name, attributes, fail);
      if (name === 'include') {
        if (depth === INCLUDED_MAX) fail(`files include each other more than ${depth} deep`);
        const included = reach.pathTo(text({ name, attributes, fail }, 'href'), file);
        parts.push({ programs, included });
        programs = [];
      }
      const read = Object.hasOwn(programElements, name) ? programElements[name] : undefined;
      read?.({ programs }, { name, attributes, fail });
    },
    fail: (message) => {
      throw new SumoError(message);
    },
  });
  for await (const piece of plainText(file)) reader.write(piece);
  reader.end();
  return [...parts, { programs }];
};

const naming = async <T>(file: string, read: () => Promise<T>): Promise<T> => {
  try {
    return await read();
  } catch (error) {
    if (error instanceof SumoError || error instanceof NetworkError) {
      throw new SumoError(`${file}: ${error.message}`);
    }
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    throw new UnreadableFileError(file, error as NodeJS.ErrnoException);
  }
};

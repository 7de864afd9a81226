/**
 * Reads the parts of a SUMO scenario that are needed before SUMO starts, and checks its file
 * references, because a scenario is untrusted (see `file-scope.ts`).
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
  /** Absolute path of the configuration file. */
  readonly file: string;
  readonly roads: SumoNetwork;
}

export interface ScenarioOptions {
  /**
   * The directory in which the scenario may read and write files. Default: the scenario's
   * directory.
   */
  readonly reach?: string | undefined;
  /** The environment variables that the configuration may reference. */
  readonly environment?: Environment;
  /** True if the scenario is only imported and not run. Its route files are then not checked. */
  readonly isForPrograms?: boolean;
}

/**
 * Reads a scenario and makes all its paths absolute. Rejects with a `SumoError` that names the
 * file.
 */
export const readScenario = async (
  file: string,
  { reach: root, environment = process.env, isForPrograms = false }: ScenarioOptions = {},
): Promise<SumoScenario> => {
  const reach = new Reach(file, root);
  const config = await naming(file, async () => {
    if ((await rootOf(file)) === 'net') {
      throw new SumoError('the file is a network; specify the scenario (.sumocfg) that uses it');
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

/** True if a file is a SUMO configuration, based on its extension or its root element. */
export const isConfiguration = async (file: string): Promise<boolean> => {
  if (file.endsWith('.sumocfg')) return true;
  return /configuration$/i.test((await rootOf(file)) ?? '');
};

/** Returns the name of a file's root element. */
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

/**
 * Rejects SUMO's mesoscopic model, which has neither vehicle positions nor time loss at traffic
 * lights.
 */
const assertMicroscopic = (values: SumoConfig['values']): void => {
  if (!isOn(values.get('mesosim'))) return;
  throw new SumoError(
    'the scenario enables mesosim, in which traffic lights cannot detect traffic; remove that option',
  );
};

/**
 * Checks every option value for paths outside the allowed directory, because some options make SUMO
 * write files.
 */
const assertWithin = (reach: Reach, values: SumoConfig['values']): void => {
  const beyond = [...values].flatMap(([name, value]) => {
    const names = value
      .split(',')
      .map((one) => one.trim())
      .filter((one) => reach.isBeyond(one) && !name.endsWith('params'));
    return names.length > 0
      ? [{ names, element: `<${name} value="${value.slice(0, 200)}"/>` }]
      : [];
  });
  if (beyond.length === 0) return;
  const advice = reach.adviceFor(beyond.flatMap(({ names }) => names));
  const list = beyond.map(({ element }) => element).join(', ');
  throw new SumoError(
    `options reference files outside the scenario's directory: ${list}; ${advice}`,
  );
};

/** Maximum include depth, which stops circular includes. */
const INCLUDED_MAX = 16;

/**
 * A section of an additional file: its programs up to the next `<include>`, and the included file.
 */
type Part = { readonly programs: SumoProgram[]; readonly included?: string };

/** Returns the signal programs of an additional file and its includes, in SUMO's load order. */
const readAdditional = async (file: string, reach: Reach, depth = 0): Promise<SumoProgram[]> => {
  const programs: SumoProgram[] = [];
  for (const part of await naming(file, () => partsOf(file, reach, depth))) {
    programs.push(...part.programs);
    if (part.included) programs.push(...(await readAdditional(part.included, reach, depth + 1)));
  }
  return programs;
};

/**
 * Checks the file references in a route file, some of which SUMO only loads during the run. Route
 * files are large, so they are parsed only if they may contain a reference.
 */
const checkRoutes = async (file: string, reach: Reach, depth = 0): Promise<void> => {
  if (!(await naming(file, () => hasAnyOf(file, NAMING)))) return;
  for (const { included } of await naming(file, () => partsOf(file, reach, depth))) {
    if (included) await checkRoutes(included, reach, depth + 1);
  }
};

/** A route file that contains none of these strings has no device output files and no includes. */
const NAMING = ['.file', '<include', '&#', '<!DOCTYPE'];

const partsOf = async (file: string, reach: Reach, depth: number): Promise<Part[]> => {
  const parts: Part[] = [];
  let programs: SumoProgram[] = [];
  const check = reach.elementsOf(file);
  const reader = xmlReader({
    open: (name, attributes, fail) => {
      check(name, attributes, fail);
      if (name === 'include') {
        if (depth === INCLUDED_MAX) fail(`includes are nested more than ${depth} levels deep`);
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

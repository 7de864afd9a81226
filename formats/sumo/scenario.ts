/**
 * Reads the parts of a SUMO scenario that are needed before SUMO starts, and checks its file
 * references, because a scenario is untrusted (see `file-scope.ts`).
 */

import { existsSync } from 'node:fs';
import { JSON_BYTES_MAX } from '../../protocol/district/file-limits.ts';
import { TextFileError } from '../../runtime/files/text-file-error.ts';
import { assertRereadable } from '../../runtime/files/text-stream.ts';
import { FLEET_MARKERS, Fleet } from './fleet.ts';
import { isEnabled, optionOf, readSumoConfig, type SumoConfig } from './io/config.ts';
import { DEVICE_MARKERS, isDeviceParameter } from './io/device-parameters.ts';
import { readTextAttribute } from './io/element.ts';
import { SumoError, UnreadableFileError } from './io/error.ts';
import type { Environment } from './io/executables.ts';
import { FileScope } from './io/file-scope.ts';
import { mayContainAny, streamNetworkText as plainText, readConfigText } from './io/files.ts';
import {
  MISSING_RECORD_MESSAGE,
  parseStreetRecord,
  type StreetRecord,
} from './io/street-record.ts';
import { createXmlReader, type XmlHandler } from './io/xml.ts';
import { rejectStreetMap } from './map-commands.ts';
import { createNetworkReader, NetworkError, type SumoNetwork } from './network/sumo-network.ts';
import { mergePrograms, programElements, type SumoProgram } from './programs/signal-programs.ts';
import { readStateElement, resumePrograms, type SavedState } from './saved-state.ts';

export interface SumoScenario extends SumoConfig {
  /** Absolute path of the configuration file. */
  readonly file: string;
  readonly roads: SumoNetwork;
  readonly fleet?: Fleet;
  /** Set if `greenwave scenario` has built the scenario from a Synchro file. */
  readonly street?: StreetRecord;
  /** The absolute path of the street record, if it contains a district. `street` omits that. */
  readonly districtRecord?: string;
  /** The files whose vehicle parameters decide which vehicles SUMO's outputs cover. */
  readonly filesWithDeviceParameters?: ReadonlySet<string>;
  /** The state from which the scenario starts. `beginS` and the offsets in `roads` reflect it. */
  readonly state?: SavedState;
}

/** What the readers of a scenario's files share. */
interface FileContext {
  readonly scope: FileScope;
  readonly fleet: Fleet;
  readonly filesWithDeviceParameters: Set<string>;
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
  const scope = new FileScope(file, root);
  await assertNoStreetMap(file);
  const config = await withFileContext(file, async () => {
    if ((await readRootElement(file)) === 'net') {
      throw new SumoError('the file is a network; specify the scenario (.sumocfg) that uses it');
    }
    const read = readSumoConfig(await readConfigText(file), environment);
    assertOptionsInScope(scope, read.values);
    if (!isForPrograms) assertMicroscopic(read.values);
    return read;
  });
  const path = (name: string) => scope.resolveInput(name);
  const network = path(config.network);
  const [additional, routes] = [config.additional.map(path), config.routes.map(path)];
  const roads = await withFileContext(network, () => readNetworkFile(network, scope));
  const additionalPrograms: SumoProgram[] = [];
  const demand = { fleet: new Fleet(), filesWithDeviceParameters: new Set<string>() };
  const context = { scope, ...demand };
  for (const one of additional) additionalPrograms.push(...(await readAdditional(one, context)));
  if (!isForPrograms) for (const one of routes) await readRoutes(one, context);
  const stateFile = isForPrograms ? undefined : config.values.get('load-state');
  const state = stateFile === undefined ? undefined : await readState(path(stateFile), context);
  const beginS = state && !optionOf(config.values, 'begin') ? state.timeS : config.beginS;
  const merged = mergePrograms([...roads.programs, ...additionalPrograms], { ...config, beginS });
  const programs = state ? resumePrograms(merged, state, beginS) : merged;
  const streetFile = isForPrograms ? undefined : config.streetFile;
  const recorded = streetFile !== undefined && (await readStreet(path(streetFile)));
  const paths = { file: scope.file, network, additional, routes };
  return {
    ...config,
    ...paths,
    ...demand,
    ...(state && { state }),
    ...recorded,
    beginS,
    roads: { ...roads, programs },
  };
};

/** Maximum number of files that a network may include, which stops circular includes. */
const NETWORK_INCLUDES_MAX = 1000;

/**
 * Reads a network, and then the files that it includes. Its output files are checked only if it
 * `isRun`. Rejects with `NetworkError` or `SumoError`.
 */
export const readNetworkFile = async (
  file: string,
  scope: FileScope,
  { isRun = true } = {},
): Promise<SumoNetwork> => {
  const included: string[] = [];
  const createChecker = (from: string): XmlHandler['open'] => {
    const check = scope.createElementChecker(from);
    return (name, attributes, fail) => {
      if (isRun) check(name, attributes, fail);
      if (name !== 'include') return;
      if (included.length === NETWORK_INCLUDES_MAX)
        fail(
          `the network includes more than ${NETWORK_INCLUDES_MAX} files; remove any circular include`,
        );
      included.push(
        scope.resolveInput(readTextAttribute({ name, attributes, fail }, 'href'), from),
      );
    };
  };
  const reader = createNetworkReader(createChecker(file), { followsIncludes: true });
  for await (const chunk of plainText(file)) reader.write(chunk);
  for (const one of included) {
    await withFileContext(one, async () => {
      const part = reader.include(createChecker(one));
      for await (const chunk of plainText(one)) part.write(chunk);
      part.end();
    });
  }
  return reader.end();
};

const readStreet = (file: string): Promise<Pick<SumoScenario, 'street' | 'districtRecord'>> =>
  withFileContext(file, async () => {
    if (!existsSync(file)) throw new SumoError(MISSING_RECORD_MESSAGE);
    const { district, ...street } = parseStreetRecord(await readConfigText(file, JSON_BYTES_MAX));
    return { street, ...(district && { districtRecord: file }) };
  });

const readState = (file: string, { scope, fleet }: FileContext): Promise<SavedState> =>
  withFileContext(file, async () => {
    const state: SavedState = { timeS: 0, endedVehicles: 0, programs: [] };
    const check = scope.createElementChecker(file);
    const reader = createXmlReader({
      open: (name, attributes, fail) => {
        check(name, attributes, fail);
        fleet.read(name, attributes);
        readStateElement(state, { name, attributes, fail });
      },
    });
    for await (const chunk of plainText(file)) reader.write(chunk);
    reader.end();
    return state;
  });

/** Rejects with a `SumoError` that says how to make a scenario, if the file is a map. */
export const assertNoStreetMap = (file: string): Promise<void> =>
  withFileContext(file, () => rejectStreetMap(file));

/** True if a file is a SUMO configuration, based on its extension or its root element. */
export const isConfiguration = async (file: string): Promise<boolean> => {
  if (file.endsWith('.sumocfg')) return true;
  return /configuration$/i.test((await readRootElement(file)) ?? '');
};

/** Returns the name of a file's root element. */
const readRootElement = async (file: string): Promise<string | undefined> => {
  await assertRereadable(file);
  let root: string | undefined;
  const reader = createXmlReader({
    open: (name) => {
      root ??= name;
    },
  });
  for await (const chunk of plainText(file)) {
    reader.write(chunk);
    if (root !== undefined) break;
  }
  return root;
};

/**
 * Rejects SUMO's mesoscopic model, which has neither vehicle positions nor time loss at traffic
 * lights.
 */
const assertMicroscopic = (values: SumoConfig['values']): void => {
  if (!isEnabled(values.get('mesosim'))) return;
  throw new SumoError(
    'the scenario enables mesosim, in which traffic lights cannot detect traffic; remove that option',
  );
};

/**
 * Checks every option value for paths outside the allowed directory, because some options make SUMO
 * write files.
 */
const assertOptionsInScope = (scope: FileScope, values: SumoConfig['values']): void => {
  const violations = [...values].flatMap(([name, value]) => {
    const names = value
      .split(',')
      .map((one) => one.trim())
      .filter((one) => scope.isOutside(one) && !name.endsWith('params'));
    return names.length > 0
      ? [{ names, element: `<${name} value="${value.slice(0, 200)}"/>` }]
      : [];
  });
  if (violations.length === 0) return;
  const remedy = scope.suggestRemedy(violations.flatMap(({ names }) => names));
  const list = violations.map(({ element }) => element).join(', ');
  throw new SumoError(
    `options reference files outside the scenario's directory: ${list}; ${remedy}`,
  );
};

/** Maximum include depth, which stops circular includes. */
export const INCLUDE_DEPTH_MAX = 16;

/**
 * One section of a SUMO additional file: the signal programs before an `<include>` element, and the
 * file that the element includes.
 */
type FileSection = { readonly programs: SumoProgram[]; readonly included?: string };

/** Returns the signal programs of an additional file and its includes, in SUMO's load order. */
const readAdditional = async (
  file: string,
  context: FileContext,
  depth = 0,
): Promise<SumoProgram[]> => {
  const programs: SumoProgram[] = [];
  for (const section of await withFileContext(file, () => parseSections(file, context, depth))) {
    programs.push(...section.programs);
    if (section.included)
      programs.push(...(await readAdditional(section.included, context, depth + 1)));
  }
  return programs;
};

/**
 * Reads the vehicle types of a route file and checks its file references, some of which SUMO only
 * loads during the run. Route files are large, so they are parsed only if they may contain either.
 */
const readRoutes = async (file: string, context: FileContext, depth = 0): Promise<void> => {
  const markers = [...REFERENCE_MARKERS, ...FLEET_MARKERS, ...DEVICE_MARKERS];
  if (!(await withFileContext(file, () => mayContainAny(file, markers)))) return;
  for (const { included } of await withFileContext(file, () =>
    parseSections(file, context, depth),
  )) {
    if (included) await readRoutes(included, context, depth + 1);
  }
};

/**
 * A route file that includes another file or specifies a device output file always contains one of
 * these strings.
 */
const REFERENCE_MARKERS = ['.file', '<include', '&#', '<!DOCTYPE'];

const parseSections = async (
  file: string,
  { scope, fleet, filesWithDeviceParameters }: FileContext,
  depth: number,
): Promise<FileSection[]> => {
  const sections: FileSection[] = [];
  let programs: SumoProgram[] = [];
  const check = scope.createElementChecker(file);
  const reader = createXmlReader({
    open: (name, attributes, fail) => {
      check(name, attributes, fail);
      fleet.read(name, attributes);
      const { key } = attributes;
      if (isDeviceParameter(name, key)) filesWithDeviceParameters.add(file);
      if (name === 'include') {
        if (depth === INCLUDE_DEPTH_MAX) fail(`includes are nested more than ${depth} levels deep`);
        const included = scope.resolveInput(
          readTextAttribute({ name, attributes, fail }, 'href'),
          file,
        );
        sections.push({ programs, included });
        programs = [];
      }
      const read = Object.hasOwn(programElements, name) ? programElements[name] : undefined;
      read?.({ programs }, { name, attributes, fail });
    },
  });
  for await (const chunk of plainText(file)) reader.write(chunk);
  reader.end();
  return [...sections, { programs }];
};

const withFileContext = async <T>(file: string, read: () => Promise<T>): Promise<T> => {
  try {
    return await read();
  } catch (error) {
    if (
      error instanceof SumoError ||
      error instanceof NetworkError ||
      error instanceof TextFileError
    ) {
      throw new SumoError(`${file}: ${error.message}`);
    }
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    throw new UnreadableFileError(file, error as NodeJS.ErrnoException);
  }
};

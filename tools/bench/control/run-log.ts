/** Makes SUMO log the collisions, routes and lamp changes of a run, and reads that log. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Element } from '../../../formats/sumo/io/element.ts';
import { createXmlReader } from '../../../formats/sumo/io/xml.ts';
import { groupBy } from '../../../protocol/collections.ts';

export interface RunLog {
  readonly collisionsXml: string;
  /** SUMO's `vehroute-output` with exit times, and only the last route of a vehicle. */
  readonly routesXml: string;
  /** The output of SUMO's `SaveTLSSwitchStates`. */
  readonly lampsXml: string;
}

/**
 * Calls `run` with a copy of a SUMO configuration that writes the log. `run` must keep the scenario's
 * output files. The scenario's directory must be writable. Runs may be concurrent.
 */
export const runWithLog = async <T>(
  file: string,
  run: (logged: string) => Promise<T>,
): Promise<{ result: T; log: RunLog }> => {
  const folder = await mkdtemp(join(dirname(file), 'log-'));
  const [logged, request] = [`${folder}.sumocfg`, `${folder}.add.xml`];
  try {
    const text = await readFile(file, 'utf8');
    const additional = /<additional-files\s+value="([^"]*)"\s*\/>/;
    const options = Object.entries({
      'additional-files': [additional.exec(text)?.[1] ?? [], basename(request)].flat().join(','),
      'output-prefix': `${basename(folder)}/`,
      'collision-output': 'collisions.xml',
      'vehroute-output': 'routes.xml',
      'vehroute-output.exit-times': 'true',
      'vehroute-output.internal': 'true',
      'vehroute-output.last-route': 'true',
      'vehroute-output.write-unfinished': 'true',
    }).map(([name, value]) => `<${name} value="${value}"/>`);
    await writeFile(
      request,
      '<additional><timedEvent type="SaveTLSSwitchStates" dest="lamps.xml"/></additional>',
    );
    await writeFile(
      logged,
      text.replace(additional, '').replace(/<\/\w*configuration>/i, `${options.join('')}$&`),
    );
    const result = await run(logged);
    const read = (name: string) => readFile(join(folder, `${name}.xml`), 'utf8');
    const log = {
      collisionsXml: await read('collisions'),
      routesXml: await read('routes'),
      lampsXml: await read('lamps'),
    };
    return { result, log };
  } finally {
    for (const path of [folder, logged, request]) await rm(path, { recursive: true, force: true });
  }
};

const listElements = (xml: string) => {
  const elements: Pick<Element, 'name' | 'attributes'>[] = [];
  const reader = createXmlReader({
    open: (name, attributes) => {
      elements.push({ name, attributes });
    },
  });
  reader.write(xml);
  reader.end();
  return elements;
};

/** An edge of a vehicle's route. `exitS` is infinite if the vehicle did not leave it. */
export interface Passage {
  readonly edge: string;
  readonly exitS: number;
}

/** Returns the route of each vehicle. */
export const readTrips = (routesXml: string): ReadonlyMap<string, readonly Passage[]> =>
  new Map(
    listElements(routesXml).flatMap(({ name, attributes }, k, all) => {
      const vehicle = all[k - 1];
      if (name !== 'route' || vehicle?.name !== 'vehicle') return [];
      const [{ id = '' }, { edges = '', exitTimes = '' }] = [vehicle.attributes, attributes];
      const exitsS = exitTimes.split(' ').map(Number.parseFloat);
      const passages = edges.split(' ').map((edge, n) => {
        const exitS = exitsS[n] ?? -1;
        return { edge, exitS: exitS >= 0 ? exitS : Number.POSITIVE_INFINITY };
      });
      return [[id, passages] as const];
    }),
  );

export interface Collision {
  readonly vehicles: readonly string[];
  readonly lane: string;
  readonly timeS: number;
}

/** SUMO repeats a collision in every step for which it lasts. This returns only its first step. */
export const readCollisions = (collisionsXml: string): Collision[] => {
  const all = listElements(collisionsXml)
    .filter(({ name }) => name === 'collision')
    .map(({ attributes: { collider = '', victim = '', lane = '', time } }) => ({
      vehicles: [collider, victim].sort(),
      lane,
      timeS: Number(time),
    }));
  const byVehicles = groupBy(all, ({ vehicles }) => vehicles.join(' '));
  return [...byVehicles.values()].flatMap((repeats) => repeats.slice(0, 1));
};

/** The link states that a traffic light shows from `timeS`. */
export interface LampSwitch {
  readonly light: string;
  readonly timeS: number;
  readonly state: string;
}

/** Returns the changes of each traffic light in time order. */
export const readLampSwitches = (lampsXml: string): ReadonlyMap<string, readonly LampSwitch[]> =>
  groupBy(
    listElements(lampsXml)
      .filter(({ name }) => name === 'tlsState')
      .map(({ attributes: { id = '', time, state = '' } }) => ({
        light: id,
        timeS: Number(time),
        state,
      })),
    ({ light }) => light,
  );

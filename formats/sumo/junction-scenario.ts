/**
 * Writes a SUMO scenario for one signal of a UTDF file: four straight legs with the file's lanes
 * and speeds, random arrivals with its volumes, and a presence detector at each stop line.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRandom } from '../../simulation/district/random.ts';
import { findSumo } from './io/executables.ts';
import { FolderLinks } from './io/folder-links.ts';

const LEG_M = 300;
const MPS_PER_MPH = 0.44704;
/** Tempe's stop-line detectors are 50 feet long. */
export const DETECTOR_M = 15.24;
/** The position of each approach's upstream node. */
const LEGS: Readonly<Record<string, readonly [number, number]>> = {
  NB: [0, -LEG_M],
  SB: [0, LEG_M],
  EB: [-LEG_M, 0],
  WB: [LEG_M, 0],
};
const EXIT_LANES = 3;

/** A column of the UTDF table [Lanes]. */
export interface JunctionMovement {
  /** The name of the column, such as `NBL`. */
  readonly column: string;
  readonly upNode: string;
  readonly destNode: string;
  readonly protectedPhases: readonly number[];
  readonly permittedPhases: readonly number[];
  readonly lanes: number;
  readonly volumePerHour: number;
  readonly speedMph: number;
}

/** A movement from one lane. `lane` and `exit` are SUMO ids. */
export interface LaneMovement<Movement> {
  readonly movement: Movement;
  readonly lane: string;
  readonly exit: string;
}

export interface Junction<Movement = JunctionMovement> {
  readonly network: string;
  readonly detectors: string;
  readonly laneMovements: readonly LaneMovement<Movement>[];
}

const element = (name: string, attributes: Readonly<Record<string, string | number>>): string =>
  `<${name} ${Object.entries(attributes)
    .map(([key, value]) => `${key}="${value}"`)
    .join(' ')}/>`;

const writeXml = (file: string, root: string, elements: readonly string[]): string => {
  writeFileSync(file, `<${root}>\n${elements.join('\n')}\n</${root}>\n`);
  return file;
};

/** Assigns lanes from the right. A turn without lanes shares the nearest through lane. */
const assignLanes = <Movement extends JunctionMovement>(movements: readonly Movement[]) => {
  const [right, through, left] = ['R', 'T', 'L'].map((turn) =>
    movements.find(({ column }) => column.slice(2) === turn),
  );
  const [rightLanes, throughLanes] = [right?.lanes ?? 0, through?.lanes ?? 0];
  const range = (movement: Movement | undefined, first: number, shared: number) =>
    Array.from({ length: movement ? Math.max(1, movement.lanes) : 0 }, (_, k) =>
      movement ? [{ movement, fromLane: movement.lanes > 0 ? first + k : shared, nth: k }] : [],
    ).flat();
  const lastThrough = rightLanes + throughLanes - 1;
  return [
    ...range(right, 0, 0),
    ...range(through, rightLanes, 0),
    ...range(left, lastThrough + 1, lastThrough).map((one) => ({
      ...one,
      nth: EXIT_LANES - Math.max(1, one.movement.lanes) + one.nth,
    })),
  ];
};

export const writeJunction = <Movement extends JunctionMovement>(
  { id, movements }: { readonly id: string; readonly movements: readonly Movement[] },
  folder: string,
): Junction<Movement> => {
  const approaches = Object.entries(LEGS).flatMap(([heading, [x, y]]) => {
    const own = movements.filter(({ column }) => column.startsWith(heading));
    const [first] = own;
    return first ? [{ x, y, node: first.upNode, mph: first.speedMph, uses: assignLanes(own) }] : [];
  });
  const nodes = [
    element('node', { id, x: 0, y: 0, type: 'traffic_light' }),
    ...approaches.map(({ node, x, y }) => element('node', { id: node, x, y })),
  ];
  const edges = approaches.flatMap(({ node, mph, uses }) => {
    const speed = mph * MPS_PER_MPH;
    const numLanes = Math.max(...uses.map(({ fromLane }) => fromLane)) + 1;
    return [
      element('edge', { id: `in${node}`, from: node, to: id, numLanes, speed }),
      element('edge', { id: `out${node}`, from: id, to: node, numLanes: EXIT_LANES, speed }),
    ];
  });
  const uses = approaches.flatMap((approach) => approach.uses);
  const connections = uses.map(({ movement: { upNode, destNode }, fromLane, nth }) =>
    element('connection', { from: `in${upNode}`, to: `out${destNode}`, fromLane, toLane: nth }),
  );
  const network = join(folder, 'junction.net.xml');
  const inputs = [
    ['-n', writeXml(join(folder, 'junction.nod.xml'), 'nodes', nodes)],
    ['-e', writeXml(join(folder, 'junction.edg.xml'), 'edges', edges)],
    ['-x', writeXml(join(folder, 'junction.con.xml'), 'connections', connections)],
  ];
  const options = ['--no-turnarounds', '--xml-validation', 'never', '-o', network];
  const links = new FolderLinks([...inputs.flat(), ...options]);
  try {
    execFileSync(findSumo('netconvert', process.env), links.args, { stdio: 'pipe' });
  } finally {
    links.remove();
  }
  const laneMovements = uses.map(({ movement, fromLane }) => ({
    movement,
    lane: `in${movement.upNode}_${fromLane}`,
    exit: `out${movement.destNode}`,
  }));
  const zones = [...new Set(laneMovements.map(({ lane }) => lane))].map((lane) =>
    element('laneAreaDetector', {
      id: lane,
      lane,
      pos: -DETECTOR_M,
      endPos: -0.1,
      period: 1_000_000,
      file: 'NUL',
    }),
  );
  const detectors = writeXml(join(folder, 'detectors.add.xml'), 'additional', zones);
  return { network, detectors, laneMovements };
};

/** Writes the vehicles of one run, so that both controllers get exactly the same traffic. */
export const writeTraffic = (
  { laneMovements }: Junction,
  { seed, durationS, folder }: { seed: number; durationS: number; folder: string },
): string => {
  const random = createRandom(seed, 'arrivals');
  const movements = [...new Set(laneMovements.map(({ movement }) => movement))];
  const trips: string[] = [];
  for (let depart = 0; depart < durationS; depart += 1) {
    for (const { column, upNode, destNode, volumePerHour } of movements) {
      if (random.next() >= volumePerHour / 3600) continue;
      const route = { from: `in${upNode}`, to: `out${destNode}` };
      const start = { depart, departLane: 'best', departSpeed: 'max' };
      trips.push(element('trip', { id: `${column}${depart}`, ...route, ...start }));
    }
  }
  return writeXml(join(folder, 'traffic.rou.xml'), 'routes', trips);
};

/**
 * Builds the SUMO network of a layout with netconvert. Every connection is stated, so that lanes are
 * used as in the Synchro file. Junctions keep Synchro's node numbers, by which programs are matched.
 */
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { SumoError } from '../../formats/sumo/io/error.ts';
import { findSumo } from '../../formats/sumo/io/executables.ts';
import { inTemporaryFolder } from '../retime-sumo/plain-run.ts';
import type { DetectorLink } from './detector-links.ts';
import type { Layout, Road, RoadTurn } from './layout.ts';
import { type Edge, type EdgesOf, type RoadEdges, TAPER_M } from './road-edges.ts';
import { formatDocument, formatElement } from './xml-elements.ts';

/** With SUMO's default of 4 m, the paths of opposite left turns would cross. */
const CORNER_RADIUS_M = 9;
/** With SUMO's default of 4.5 m, a left turn slows down even if nobody is oncoming. */
const LEFT_TURN_VISIBILITY_M = 60;
const NETWORK_FILE = 'network.net.xml';
/** The time in netconvert's header, which would make the file differ in every run. */
const TIMESTAMP = /(?<=<!-- generated) on .*?(?= by )/;

interface NetworkOptions<T> {
  readonly edgesOf: EdgesOf;
  readonly links: readonly DetectorLink[];
  /** Other work, which is done while netconvert runs. */
  readonly meanwhile: () => T;
}

/**
 * Returns the text of the network, and the result of `meanwhile`. Rejects with `SumoError` if
 * netconvert is missing or fails.
 */
export const buildNetwork = <T>(
  layout: Layout,
  { edgesOf, links, meanwhile }: NetworkOptions<T>,
): Promise<{ readonly text: string; readonly result: T }> =>
  inTemporaryFolder(async (cwd) => {
    const netconvert = findSumo('netconvert', process.env);
    const edges = layout.roads.flatMap((road) => edgesOf(road).all);
    const inputs = {
      node: listNodes(layout, edges),
      edge: edges.map(formatEdge),
      connection: [
        ...layout.roads.flatMap((road) => connectRoad(road, edgesOf(road))),
        ...layout.turns.flatMap((turn) => connectTurn(turn, edgesOf)),
        ...links.map((link) => formatElement('connection', { ...link, disallow: 'all' })),
      ],
    };
    const args = ['--no-turnarounds', '--no-warnings', '-X', 'never', '-o', NETWORK_FILE];
    for (const [kind, elements] of Object.entries(inputs)) {
      await writeFile(join(cwd, `${kind}s.xml`), formatDocument(`${kind}s`, elements));
      args.push(`--${kind}-files`, `${kind}s.xml`);
    }
    const running = promisify(execFile)(netconvert, args, { cwd }).catch(({ stderr, message }) => {
      throw new SumoError(`netconvert could not build the network:\n${stderr || message}`.trim());
    });
    // Even if the other work fails, the folder can be removed only once netconvert has ended.
    const result = await Promise.resolve()
      .then(meanwhile)
      .finally(() => running);
    const text = await readFile(join(cwd, NETWORK_FILE), 'utf8');
    return { text: text.replace(TIMESTAMP, ''), result };
  });

const listNodes = ({ positions, signals }: Layout, edges: readonly Edge[]): string[] => {
  const starts = edges.map(({ from, start }) => [from, start] as const);
  return [...new Map([...starts, ...positions])].map(([id, [x, y]]) => {
    const tl = signals.get(id);
    const control = tl
      ? { type: 'traffic_light_right_on_red', tl, radius: CORNER_RADIUS_M }
      : { type: 'priority', radius: TAPER_M / 2 };
    return formatElement('node', { id, x, y, ...control });
  });
};

const formatEdge = ({ id, from, to, name, lanes, speedMps, lengthM }: Edge): string =>
  formatElement('edge', { id, from, to, name, numLanes: lanes, speed: speedMps, length: lengthM });

const clamp = (lane: number, last: number): number => Math.max(0, Math.min(lane, last));

/** Feeds each lane from the nearest lane of the previous edge. */
const connectRoad = (road: Road, { all }: RoadEdges): string[] =>
  all.flatMap((from, k) => {
    const to = all[k + 1];
    // A connection without a target stops netconvert from guessing one at the boundary.
    if (!to) return road.lanes.length > 0 ? [] : [formatElement('connection', { from: from.id })];
    return Array.from({ length: to.lanes }, (_, toLane) => {
      const fromLane = clamp(toLane - to.rightLanes + from.rightLanes, from.lanes - 1);
      return formatElement('connection', { from: from.id, to: to.id, fromLane, toLane });
    });
  });

/** A turn enters the nearest lanes, and a through movement the through lanes. */
const connectTurn = ({ column, from, to, lanes }: RoadTurn, edgesOf: EdgesOf): string[] => {
  const exit = edgesOf(to).first;
  const spare = exit.lanes - lanes.length;
  const first = { r: 0, s: Math.min(exit.rightLanes, spare), l: spare, t: spare }[column.turn];
  return lanes.map((fromLane, k) =>
    formatElement('connection', {
      from: edgesOf(from).last.id,
      to: exit.id,
      fromLane,
      toLane: first + k,
      uncontrolled: column.isFree ? 'true' : undefined,
      visibility: column.turn === 'l' ? LEFT_TURN_VISIBILITY_M : undefined,
    }),
  );
};

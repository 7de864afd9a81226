/**
 * Compares the conflicts of generated junctions with the foes that SUMO's netconvert computes.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Description } from '../../../formats/intersection-design/description.ts';
import { findMethod } from '../../../formats/intersection-design/methods.ts';
import { resolveSite } from '../../../formats/intersection-design/resolve-site.ts';
import { findSumo, hasSumo } from '../../../formats/sumo/io/executables.ts';
import { hasPair } from '../../../protocol/district/signal-rules.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';
import { sized } from '../../size.ts';
import { createRandomJunction, design } from './sites.ts';

const canRun = hasSumo('netconvert', process.env);
if (!canRun) console.warn('skipped because netconvert is not installed: comparison of conflicts');

const SITES = sized(10, 100);
const ARM_LENGTH_M = 200;

/** Splits `W_0` or `E-exit_1` into its arm and its lane, counting the footway as lane 0. */
const parseLane = (lane: string) => {
  const [, arm, index] = /^(\w+?)(?:-exit)?_(\d)$/.exec(lane) ?? [];
  return { arm, index: Number(index) + 1 };
};

/** Describes a junction in SUMO's plain XML, and maps its connections to our signal groups. */
const describeJunction = (description: Description, k: number) => {
  const { arms } = resolveSite(description, findMethod(description.country));
  const { intersection } = design(description);
  const [id, x] = [`j${k}`, 1000 * k];
  const nodes = [`<node id="${id}" x="${x}" y="0" type="traffic_light"/>`];
  const edges: string[] = [];
  for (const { id: arm, bearingDeg, lanes, exitLanes } of arms) {
    const [end, angle] = [`${id}.${arm}`, (bearingDeg * Math.PI) / 180];
    const place = `x="${x + ARM_LENGTH_M * Math.sin(angle)}" y="${ARM_LENGTH_M * Math.cos(angle)}"`;
    nodes.push(`<node id="${end}" ${place}/>`);
    const addEdge = (name: string, ends: string, count: number) =>
      count > 0 &&
      edges.push(
        `<edge id="${name}" ${ends} numLanes="${count}" sidewalkWidth="2" disallow="pedestrian"/>`,
      );
    addEdge(`${end}.in`, `from="${end}" to="${id}"`, lanes.length);
    addEdge(`${end}.out`, `from="${id}" to="${end}"`, exitLanes);
  }
  const groups = new Map<string, string>();
  const connections = intersection.groups.flatMap(({ id: group, kind, movements = [] }) =>
    movements.map((movement) => {
      if (kind === 'pedestrian') {
        const own = ['in', 'out'].map((way) => `${id}.${group.replace('-ped', '')}.${way}`);
        const crossed = own.filter((edge) => edges.some((line) => line.includes(`"${edge}"`)));
        for (const edge of crossed) groups.set(edge, group);
        return `<crossing node="${id}" edges="${crossed.join(' ')}"/>`;
      }
      const [from, to] = [parseLane(movement.from), parseLane(movement.to)];
      const key = `from="${id}.${from.arm}.in" to="${id}.${to.arm}.out" fromLane="${from.index}" toLane="${to.index}"`;
      groups.set(key, group);
      return `<connection ${key}/>`;
    }),
  );
  return { id, intersection, nodes, edges, connections, groups };
};

type Junction = ReturnType<typeof describeJunction>;

const runNetconvert = (junctions: readonly Junction[], side: string): string => {
  const folder = temporaryFolder();
  const args = (['nodes', 'edges', 'connections'] as const).flatMap((part) => {
    const lines = junctions.flatMap((junction) => junction[part]);
    writeFileSync(join(folder, part), `<${part}>\n${lines.join('\n')}\n</${part}>`);
    return [`--${part.slice(0, -1)}-files`, part];
  });
  const options = `--lefthand ${side === 'left'} --no-turnarounds --xml-validation never -o net.xml`;
  execFileSync(findSumo('netconvert', process.env), [...args, ...options.split(' ')], {
    cwd: folder,
    stdio: 'pipe',
  });
  return readFileSync(join(folder, 'net.xml'), 'utf8');
};

/** Returns the pairs of signal groups with links that are foes. */
const readFoes = (network: string, { id, groups }: Junction): [string, string][] => {
  const links: string[] = [];
  const pattern = `<connection (from="\\S+" to="(\\S+)" fromLane="\\d" toLane="\\d").* tl="${id}" linkIndex="(\\d+)"`;
  for (const [, key = '', to, index] of network.matchAll(new RegExp(pattern, 'g'))) {
    const crossing =
      to?.startsWith(':') && new RegExp(`<edge id="${to}" .*crossingEdges="([^" ]+)`);
    links[Number(index)] = groups.get(crossing ? (crossing.exec(network)?.[1] ?? '') : key) ?? '';
  }
  // Both networks must have the same movements and crossings.
  expect(new Set(links)).toEqual(new Set(groups.values()));
  const junction = new RegExp(`<junction id="${id}" .*?</junction>`, 's').exec(network)?.[0] ?? '';
  return [...junction.matchAll(/ foes="([01]+)"/g)].flatMap(([, foes = ''], link) =>
    [...foes]
      .reverse()
      .flatMap((bit, other): [string, string][] =>
        bit === '1' ? [[links[link] ?? '', links[other] ?? '']] : [],
      ),
  );
};

describe.skipIf(!canRun).each(['right', 'left'])('in %s-hand traffic', (side) => {
  test('every foe of netconvert is a conflict, and only turns have more', () => {
    const common = { country: 'US', side, crossings: 'all' };
    const descriptions: Description[] = [
      { ...common, layout: 'crossroads', lanes: 'l/s/r' },
      { ...common, layout: 'crossroads', lanes: 'l/s/r', arms: 'W,E,NE,SW' },
      { ...common, layout: 'crossroads', lanes: 'l/s/r', arm: ['N:exits=0', 'S:lanes=none'] },
      { ...common, layout: 't-junction', lanes: 'l/s/r', arms: 'N,S,SE' },
      ...Array.from({ length: SITES }, (_, seed) => createRandomJunction(seed, side)),
    ];
    const junctions = descriptions.map(describeJunction);
    const network = runNetconvert(junctions, side);
    junctions.forEach((junction, k) => {
      const foes = readFoes(network, junction);
      const { conflicts, groups } = junction.intersection;
      const missing = foes.filter(
        ([a, b]) => !hasPair(conflicts, a, b) && !hasPair(conflicts, b, a),
      );
      expect(foes.length).toBeGreaterThan(0);
      expect(missing, JSON.stringify(descriptions[k])).toEqual([]);
      const hasTurn = (id: string) =>
        groups
          .find((one) => one.id === id)
          ?.movements?.some(({ direction = 's' }) => direction !== 's');
      const extra = conflicts.filter(([a, b]) => !hasPair(foes, a, b));
      expect(extra.filter((pair) => !pair.some(hasTurn) || pair[1].endsWith('-ped'))).toEqual([]);
    });
  });
});

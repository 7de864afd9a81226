/** The mean delay of an approach counts every vehicle whose time loss it sums. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { findSumo } from '../../../../formats/sumo/io/executables.ts';
import { findApproachZones } from '../../../../formats/sumo/network/approach-zones.ts';
import { readScenario } from '../../../../formats/sumo/scenario.ts';
import { createRandom } from '../../../../simulation/district/random.ts';
import { runBaselinePrograms } from '../../../../studies/random-towns/baseline-run.ts';
import { canRun, FROM_WEST, makeCrossroads } from '../summary/crossroads.ts';

const options = {
  end: 400,
  tripinfo: 'trips.xml',
  'tripinfo-output.write-unfinished': 'true',
  'tripinfo-output.write-undeparted': 'true',
};

const makeStreets = (grid: string, routes = '') => {
  const file = makeCrossroads({ routes, options });
  const args = `--grid ${grid} --no-turnarounds -o town.net.xml`.split(' ');
  execFileSync(findSumo('netgenerate', process.env), args, { cwd: dirname(file) });
  return file;
};

const run = async (file: string, { seed = 1, measuredFromS = 0 } = {}) => {
  const { intersections } = await runBaselinePrograms(await readScenario(file), {
    control: 'filed',
    seed,
    teleportS: 300,
    measuredFromS,
    keepsOutputs: true,
  });
  const trips = readFileSync(join(dirname(file), 'trips.xml'), 'utf8');
  const lossesS = [...trips.matchAll(/departDelay="(.*?)".*?timeLoss="(.*?)"/g)].map(
    ([, waitS, lossS]) => Number(waitS) + Number(lossS),
  );
  const approaches = intersections.flatMap((one) => one.approaches);
  for (const { meanDelayS } of [...approaches, ...intersections])
    expect(meanDelayS).toBeLessThanOrEqual(Math.max(...lossesS));
  return new Map(approaches.map(({ edge, vehicles }) => [edge, vehicles]));
};

describe.skipIf(!canRun)('no mean delay exceeds the loss of the worst trip', () => {
  test.each([1, 2, 3, 4, 5, 6])('if trips end anywhere (seed %d)', async (seed) => {
    const random = createRandom(seed, 'trips');
    const file = makeStreets(
      `--grid.number 4 --grid.length ${random.pick([170, 200, 240])} -L ${random.pick([1, 2])} --tls.set B1,C2,D1 --tls.cycle.time 30`,
    );
    const { roads } = await readScenario(file);
    const turns = roads.connections.filter(({ from }) => !from.startsWith(':'));
    // A few busy routes among many single trips give some stop lines a small share of the traffic.
    const flows = Array.from({ length: 40 }, (_, k) => {
      const edges = [random.pick(turns).from];
      for (let more = random.below(k < 8 ? 2 : 5); more > 0; more--)
        edges.push(random.pick(turns.filter(({ from }) => from === edges.at(-1))).to);
      return { edges, count: k < 8 ? 30 : 1 };
    });
    const elements = flows.map(
      ({ edges, count }, k) =>
        `<flow id="${k}" begin="${k}" end="280" number="${count}" arrivalPos="random"><route edges="${edges.join(' ')}"/></flow>`,
    );
    writeFileSync(join(dirname(file), 'town.rou.xml'), `<routes>${elements.join('')}</routes>`);
    const counts = await run(file, { seed });
    for (const { edge, upstream } of findApproachZones(roads).filter(
      ({ feeders }) => feeders.length === 0,
    )) {
      const visits = flows.flatMap(({ edges, count }) =>
        edges
          .filter((id, k) => upstream.includes(id) && !upstream.includes(edges[k + 1] ?? ''))
          .map(() => count),
      );
      expect(counts.get(edge), edge).toBe(visits.reduce((sum, count) => sum + count, 0));
    }
  });

  test.each([
    ['end before the stop line', 'from="C0D0" to="D0E0"', ''],
    ['turn off before the stop line', 'from="C0D0" to="D0top3"', ''],
    [
      'turn off in a network without internal lanes',
      'from="C0D0" to="D0top3"',
      ' --no-internal-links',
    ],
  ])('if all trips but one %s', async (_, route, option) => {
    const file = makeStreets(
      `--grid.x-number 5 --grid.y-number 1 --grid.length 200 --grid.attach-length 200 --tls.set E0${option}`,
      `<trip id="through" depart="0" from="C0D0" to="E0right0"/><flow id="local" ${route} begin="2" end="300" number="75"/>`,
    );
    expect((await run(file)).get('D0E0')).toBe(76);
  });

  test('if trips wait to enter far upstream, and end there', async () => {
    const file = makeStreets(
      '--grid.x-number 4 --grid.y-number 1 --grid.length 600 --tls.set C0',
      '<trip id="through" depart="0" from="A0B0" to="C0D0"/><flow id="local" from="A0B0" to="A0B0" begin="2" end="50" number="75"/>',
    );
    expect((await run(file)).get('B0C0')).toBe(76);
  });

  test('if a queue stands from the warm-up to the end', async () => {
    const routes = `<flow id="early" ${FROM_WEST} begin="0" end="15" number="5"/><trip id="late" depart="22" ${FROM_WEST}/>`;
    const file = makeCrossroads({ routes, options: { ...options, end: 44 } });
    expect((await run(file, { measuredFromS: 20 })).get('left0A0')).toBe(6);
  });
});

/** A study leaves lights without room for a queue to SUMO, and says so. Every option still runs. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { findSumo } from '../../formats/sumo/io/executables.ts';
import { performRun } from '../../studies/comparison/study-run.ts';
import { prepareDrive } from '../../studies/drive/drive-setup.ts';
import { Sandbox } from '../e2e/processes.ts';
import { canRun } from '../studies/drive/summary/crossroads.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

/** Writes a street with actuated lights x0, x1 and so on, at these positions. */
const writeStreet = (name: string, positionsM: readonly number[]) => {
  const write = (extension: string, root: string, elements: readonly string[]) =>
    writeFileSync(sandbox.path(`${name}.${extension}`), `<${root}>${elements.join('')}</${root}>`);
  const street = ['w', ...positionsM.map((_, k) => `x${k}`), 'e'];
  const routes = [
    street,
    street.toReversed(),
    ...positionsM.map((_, k) => [`n${k}`, `x${k}`, `s${k}`]),
  ].map((nodes) => nodes.slice(1).map((to, k) => ({ id: nodes[k] + to, from: nodes[k], to })));
  write('nod.xml', 'nodes', [
    '<node id="w" x="-100" y="0"/><node id="e" x="300" y="0"/>',
    ...positionsM.flatMap((x, k) => [
      `<node id="x${k}" x="${x}" y="0" type="traffic_light" tlType="actuated"/>`,
      `<node id="n${k}" x="${x}" y="100"/><node id="s${k}" x="${x}" y="-100"/>`,
    ]),
  ]);
  write(
    'edg.xml',
    'edges',
    routes.flat().map(({ id, from, to }) => `<edge id="${id}" from="${from}" to="${to}"/>`),
  );
  write(
    'rou.xml',
    'routes',
    routes.map(
      (edges, k) =>
        `<flow id="f${k}" from="${edges[0]?.id}" to="${edges.at(-1)?.id}" end="90" period="8"/>`,
    ),
  );
  write('sumocfg', 'configuration', [
    `<net-file value="${name}.net.xml"/><route-files value="${name}.rou.xml"/>`,
    '<end value="90"/><tripinfo-output value="trips.xml"/>',
    '<tripinfo-output.write-unfinished value="true"/>',
    '<tripinfo-output.write-undeparted value="true"/>',
  ]);
  const words = `-n ${name}.nod.xml -e ${name}.edg.xml -o ${name}.net.xml --xml-validation never`;
  execFileSync(findSumo('netconvert', process.env), words.split(' '), { cwd: sandbox.folder });
};

const run = async (words: string) => {
  const command = sandbox.launch(words.split(' '));
  expect(await command.ended(900_000), command.stderr).toBe(0);
  return command;
};
const drive = async (words: string) =>
  JSON.parse((await run(`drive ${words} --json`)).stdout.trim().split('\n').at(-1) ?? '');

describe.skipIf(!canRun)('two lights with no room between them', () => {
  beforeAll(() => {
    writeStreet('pair', [0, 14]);
    writeStreet('street', [0, 14, 100]);
    writeStreet('divided', [0, 40, 100]);
  });

  test('stay with SUMO, and the summary begins with the comparison', async () => {
    const { stdout, stderr } = await run('drive street.sumocfg');
    expect(stdout).toMatch(
      /^Delay per vehicle .*one seed.*\n.*this one run.*\nThe study is .*\n\ndelay per vehicle: \S+ s with Greenwave, \S+ s with the existing program \(\S+ %\)\nGreenwave controlled 1 of 3 .*--lights all.*\n.*clearly worse.*\n.*one seed/,
    );
    expect(stderr.match(/^warning: x\d: .*/gm)).toEqual([
      expect.stringMatching(/x0: has no room .* x1.*SUMO keeps control/),
      expect.stringMatching(/x1: has no room .* x0.*SUMO keeps control/),
    ]);
  });

  test('leave the output files to the run under Greenwave', async () => {
    const { meanDelayS, existingDelayS } = await drive('street.sumocfg --control fixed');
    const trips = [
      ...readFileSync(sandbox.path('trips.xml'), 'utf8').matchAll(
        /departDelay="(.*?)".*?timeLoss="(.*?)"/g,
      ),
    ];
    const totalS = trips.reduce((sum, [, wait, loss]) => sum + Number(wait) + Number(loss), 0);
    expect(totalS / trips.length).toBeCloseTo(meanDelayS, 1);
    expect(existingDelayS).not.toBeCloseTo(meanDelayS, 0);
  });

  test.each([
    '--amber 6 --red-clearance 3 --max-intersections 1 --priority',
    '--detection loops,dead=1 --event-log log --svg drawn --corridor x0,x1',
    '--control max-pressure',
  ])('have the delay of their actuated programs with %s', async (options) => {
    const result = await drive(`pair.sumocfg ${options}`);
    expect(result).toMatchObject({ controlledLights: [], changePercent: 0, unsafe: 0 });
    expect(result.arrivalsOnGreenPercent).toBeGreaterThan(0);
    expect(JSON.stringify(result)).not.toContain('null');
  });

  test('are named in a report, whose baseline keeps their amber too', async () => {
    const { means } = await drive('pair.sumocfg --seeds 1..1 --amber 6 --report report.html');
    expect(means[1]).toMatchObject({ changePercent: 0, controlledLightCount: 0, lightCount: 2 });
    expect(readFileSync(sandbox.path('report.html'), 'utf8')).toMatch(
      /controlled 0 of 2.*x0 keeps its program, because it has no room/s,
    );
  });

  test.each([
    ['street.sumocfg --lights x0', 'x0'],
    ['street.sumocfg --lights all', 'x0 x1 x2'],
    ['street.sumocfg --kill n2@1', 'x1 x2'],
    ['street.sumocfg --cut n1-n3@1', 'x0 x2'],
    ['street.sumocfg --kill leader@1', 'x2'],
    ['pair.sumocfg --kill leader@1', 'x0 x1'],
    ['pair.sumocfg --controller cat', 'x0 x1'],
  ])('keep the nodes that %s needs', async (words, lights) => {
    expect((await drive(`${words} --until 5`)).controlledLights.join(' ')).toBe(lights);
  });

  test.each([
    [{}, []],
    [{ sensing: 'loops' }, ['x0', 'x1']],
    [{ sensing: 'vehicles,connected=20%' }, ['x0', 'x1']],
    [{ control: 'actuated' }, ['x0', 'x1']],
    [{ control: 'max-pressure' }, ['x0', 'x1']],
  ] as const)('with room for three cars, a run with %j keeps %j', async (options, lights) => {
    const { keptPrograms } = await prepareDrive(sandbox.path('divided.sumocfg'), options, () => {});
    expect([...(keptPrograms?.keys() ?? [])]).toEqual(lights);
  });

  test('are imported with a warning, and that file runs as it is', async () => {
    const { stdout, stderr } = await run('import pair.sumocfg -o pair.json');
    expect(stdout + stderr).toContain('has no room for a queue');
    expect(readFileSync(sandbox.path('pair.json'), 'utf8')).not.toContain('"fixed"');
    const { controlledLights } = await drive('pair.sumocfg --district pair.json --until 5');
    expect(controlledLights).toEqual(['x0', 'x1']);
  });
});

test.skipIf(!canRun)('a baseline that never clears its traffic ends at its timeout', async () => {
  writeStreet('stuck', [0]);
  const edit = (name: string, from: RegExp, to: string) =>
    writeFileSync(sandbox.path(name), readFileSync(sandbox.path(name), 'utf8').replace(from, to));
  edit('stuck.sumocfg', /<end .*?>/, '');
  edit('stuck.net.xml', /(?<=<phase [^>]*state="\w*)\w/g, 'r');
  const options = { control: 'filed', teleportAfterS: 0, timeoutS: 1 } as const;
  await expect(performRun({ file: sandbox.path('stuck.sumocfg'), options })).rejects.toThrow(
    /not finished after 1 s.*--until/,
  );
});

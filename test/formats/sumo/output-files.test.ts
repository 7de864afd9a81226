/** The figures count every trip that they should, wherever current versions of SUMO write it. */
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readSumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { Results, type ResultsOptions } from '../../../studies/drive/results/results.ts';
import { removeFolder } from '../../remove-folder.ts';
import { buildNetwork } from './import/network-sketch.ts';

const OUTPUTS = {
  trips: `<tripinfo id="f.0" depart="30" departDelay="20" departLane="W-in-C_0" timeLoss="10"/>
    <tripinfo id="f.1" depart="-1" departDelay="170" departLane=""/>`,
  people: '<personinfo id="p" depart="0"><walk arrival="9" timeLoss="4"/></personinfo>',
  statistics: '<vehicles loaded="2" inserted="1" waiting="1"/>',
  summary: '',
  edges:
    '<interval id="greenwave-delay"><edge id="W-in-C" timeLoss="10" departed="1" left="1"/></interval>',
};

const run = async (values: Record<string, string>, options?: ResultsOptions) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-outputs-'));
  onTestFinished(() => removeFolder(folder));
  const [own, routes] = [join(folder, 'own'), join(folder, 'town.rou.xml')];
  mkdirSync(own);
  writeFileSync(routes, '<routes><flow id="f"><route edges="W-in-C E-out-0"/></flow></routes>');
  const roads = await readSumoNetwork([buildNetwork({ links: ['W>E s'], program: '9 G, 9 r' })]);
  const scenario = {
    file: join(folder, 'town.sumocfg'),
    values: new Map(Object.entries(values)),
    network: '',
    additional: [],
    routes: [routes],
    beginS: 0,
    roads,
  };
  const results = await Results.in(own, scenario, options);
  for (const [name, xml] of Object.entries(OUTPUTS))
    writeFileSync(
      join(own, `greenwave-${name}${values['output-suffix'] ?? ''}.xml`),
      `<root>\n    ${xml}\n</root>\n`,
    );
  return {
    figures: await results.read(),
    read: (name: string) => readFileSync(join(folder, name), 'utf8'),
  };
};

test('pedestrians are counted if they have an output of their own', async () => {
  const { figures, read } = await run({ 'personinfo-output': 'p.xml' });
  expect(figures).toMatchObject({ vehicles: 2, people: 1, meanPeopleDelayS: 4 });
  expect(read('p.xml')).toContain('<personinfo');
});

test('an output gets the suffix and the format that the scenario asks for', async () => {
  const { figures, read } = await run({ 'output-suffix': '-am', 'tripinfo-output': 't.csv' });
  expect(figures).toEqual((await run({})).figures);
  expect(read('t-am.csv')).toMatch(/^tripinfo_id;tripinfo_depart;.*\nf.0;30;20;W-in-C_0;10\n$/);
});

test('the delay of an approach counts the vehicles that waited to enter', async () => {
  const { figures } = await run({}, { byIntersection: true });
  expect(figures.intersections[0]?.approaches).toMatchObject([{ vehicles: 2, meanDelayS: 100 }]);
});

test('a vehicle that was due during the warm-up is left out', async () => {
  const { figures } = await run({}, { measuredFromS: 15 });
  expect(figures).toMatchObject({ vehicles: 1, meanDelayS: 170, unmeasured: 0, notDue: 0 });
});

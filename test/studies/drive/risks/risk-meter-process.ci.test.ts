/** Each risk is counted on a crossroads with so few vehicles that the right value is known. */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { readScenario } from '../../../../formats/sumo/scenario.ts';
import { RISK_MEASURES } from '../../../../studies/comparison/risk-measures.ts';
import { performRun, type StudyOptions } from '../../../../studies/comparison/study-run.ts';
import { runBaselinePrograms } from '../../../../studies/random-towns/baseline-run.ts';
import { canRun, FROM_NORTH, FROM_WEST, makeCrossroads } from '../summary/crossroads.ts';

const FROM_SOUTH = 'from="bottom0A0" to="A0top0"';
const EXACT = '<vType id="DEFAULT_VEHTYPE" sigma="0" speedDev="0"/>';
const RECKLESS = EXACT.replace(
  '/>',
  ' maxSpeed="3" jmIgnoreJunctionFoeProb="1" jmIgnoreFoeProb="1" jmIgnoreFoeSpeed="9"/>',
);

/** A duration, and the link state of each approach that is not red. */
type Phase = readonly [durationS: number, states: Readonly<Record<string, string>>];

/** Returns a scenario whose only program has these phases. */
const makeScenario = async (
  phases: readonly Phase[],
  crossroads: Parameters<typeof makeCrossroads>[0],
): Promise<string> => {
  const file = makeCrossroads({ ...crossroads, options: { end: 120, ...crossroads.options } });
  const { roads } = await readScenario(file);
  const links = roads.connections
    .flatMap(({ from, signal }) => (signal ? { side: from.replace('0A0', ''), ...signal } : []))
    .sort((a, b) => a.link - b.link);
  const elements = phases.map(
    ([durationS, states]) =>
      `<phase duration="${durationS}" state="${links.map(({ side }) => states[side] ?? 'r').join('')}"/>`,
  );
  writeFileSync(
    join(dirname(file), 'town.add.xml'),
    `<additional><tlLogic id="A0" programID="test" type="static">${elements.join('')}</tlLogic></additional>`,
  );
  return file;
};

const run = async (file: string, options: StudyOptions = {}) =>
  (await performRun({ file, options: { control: 'filed', ...options } })).figures;

describe.skipIf(!canRun)('the risks of a run', () => {
  // The first turn waits for the oncoming stream, whose green lasts until that of the cross street.
  // The second turn has an arrow.
  const makeTrap = (exit: string, crossroads: Partial<Parameters<typeof makeCrossroads>[0]> = {}) =>
    makeScenario(
      [
        [20, { top: 'g', bottom: 'G' }],
        [3, { top: 'y', bottom: 'G' }],
        [12, { bottom: 'G' }],
        [20, { left: 'G' }],
        [65, { top: 'G' }],
      ],
      {
        ...crossroads,
        routes: `${EXACT}<flow id="oncoming" ${FROM_SOUTH} end="40" period="2" departSpeed="max"/>
          <trip id="permitted" from="top0A0" to="${exit}" depart="2"/>
          <trip id="protected" from="top0A0" to="${exit}" depart="60"/>`,
      },
    );

  test.each([
    ['right-hand traffic', 'A0right0', {}],
    ['left-hand traffic', 'A0left0', { network: ['--lefthand'] }],
    ['steps of 0.2 s', 'A0right0', { options: { 'step-length': 0.2 } }],
  ])('a yellow trap strands one of two turns, and catches it, with %s', async (_, exit, rest) => {
    const figures = await run(await makeTrap(exit, rest));
    expect(figures.riskCounts).toMatchObject({
      leftTurns: 2,
      permittedTurns: 1,
      strandedTurns: 1,
      caughtChanges: 1,
    });
    expect(RISK_MEASURES.strandedTurnsPer1000.figure(figures)).toBe(500);
    expect(RISK_MEASURES.caughtChangesPer1000.figure(figures)).toBe(500);
  });

  test('a warm-up is not counted, and a network may be compressed', async () => {
    const file = await makeTrap('A0right0');
    const network = join(dirname(file), 'town.net.xml');
    writeFileSync(`${network}.gz`, gzipSync(readFileSync(network)));
    writeFileSync(file, readFileSync(file, 'utf8').replace('net.xml', 'net.xml.gz'));
    const { riskCounts } = await run(file, { warmUpS: 30 });
    // The turn is stranded at 28 s, and caught at 35 s.
    expect(riskCounts).toMatchObject({
      leftTurns: 1,
      strandedTurns: 0,
      caughtChanges: 1,
      ambers: 0,
    });
    expect(riskCounts?.approachHours).toBeCloseTo((4 * 90) / 3600);
  });

  test.each([
    [20, 1, 50],
    [20, 0.5, 50],
    [17, 1, undefined],
  ])('at %i m/s and steps of %d s, the dilemma zone has %s %', async (speedMps, stepS, percent) => {
    // At 20 m/s, the amber finds them about 1, 3 and 5 s from the stop line.
    const trips = [85, 35, 0].map(
      (atM) => `<trip id="${atM}" ${FROM_NORTH} depart="17" departPos="${atM}" departSpeed="max"/>`,
    );
    const file = await makeScenario(
      [
        [20, { top: 'G', bottom: 'G' }],
        [5, { top: 'y', bottom: 'y' }],
        [25, {}],
      ],
      {
        // The slow vehicle is 4 s from its stop line.
        routes: `${EXACT}<vType id="slow" sigma="0" maxSpeed="5"/>${trips.join('')}
          <trip id="slow" type="slow" ${FROM_SOUTH} depart="17" departPos="113" departSpeed="max"/>`,
        network: ['-W', '--default.speed', `${speedMps}`],
        options: { 'step-length': stepS },
      },
    );
    const figures = await run(file);
    expect(RISK_MEASURES.dilemmaZonePercent.figure(figures)).toBe(percent);
    // Two of four approaches have an amber at 20 s and at 70 s of two minutes.
    expect(RISK_MEASURES.ambersPerHour.figure(figures)).toBeCloseTo(30);
  });

  test.each([
    [10, 50],
    [2, 0],
  ])('a green for one vehicle, and a red of %i s, fail %i % of four', async (redS, percent) => {
    const file = await makeScenario(
      [
        [40, {}],
        [1, { left: 'G' }],
        [redS, {}],
        [80, { left: 'G' }],
      ],
      {
        routes: `${EXACT}<flow id="queue" ${FROM_WEST} end="9" number="3"/>
          <trip id="late" ${FROM_WEST} depart="70"/>`,
      },
    );
    const figures = await run(file);
    expect(RISK_MEASURES.splitFailurePercent.figure(figures)).toBe(percent);
    expect(RISK_MEASURES.arrivalsOnGreenPercent.figure(figures)).toBe(25);
  });

  const makeCrash = (options = {}) =>
    makeScenario([[120, { top: 'G', left: 'G' }]], {
      routes: `${RECKLESS}
        <trip id="north" ${FROM_NORTH} depart="0" departPos="100"/>
        <trip id="west" ${FROM_WEST} depart="0" departPos="97"/>`,
      options,
    });

  test('a collision counts once, and looking for it changes no trip', async () => {
    const file = await makeCrash();
    const figures = await run(file);
    expect(figures.riskCounts).toMatchObject({ signalCollisions: 1, otherCollisions: 0 });
    expect(RISK_MEASURES.signalCollisionsPer1000.figure(figures)).toBe(500);
    const options = { control: 'filed', seed: 1, teleportS: 300 } as const;
    const unchecked = await runBaselinePrograms(await readScenario(file), options);
    const { meanTripS, meanDelayS, co2Kg } = figures;
    expect(unchecked).toMatchObject({ collisions: 0, meanTripS, meanDelayS, co2Kg });
  });

  // The vehicle ignores pedestrians, and either stops on the crossing of its exit or drives over it.
  test.each([
    [
      'a stopped vehicle is no collision',
      '<stop lane=":A0_1_0" endPos="14" duration="99"/>',
      20,
      0,
    ],
    ['a moving vehicle is a collision', '', 12, 1],
  ])('a pedestrian who meets %s', async (_, stop, departS, signalCollisions) => {
    const file = makeCrossroads({
      network: ['--sidewalks.guess', '--crossings.guess'],
      additional: `<tlLogic id="A0" programID="test" type="static">
        <phase duration="200" state="${'G'.repeat(16)}"/></tlLogic>`,
      routes: `${RECKLESS.replace('maxSpeed="3"', 'maxSpeed="1"')}
        <trip id="car" ${FROM_NORTH} depart="0" departPos="140">${stop}</trip>
        <person id="walker" depart="${departS}" departPos="1">
          <walk from="A0bottom0" to="bottom0A0" arrivalPos="-1"/></person>`,
      options: { end: 60 },
    });
    const { collisions, riskCounts } = await run(file);
    expect(collisions).toBeGreaterThan(0);
    expect(riskCounts).toMatchObject({ signalCollisions, otherCollisions: 0 });
  });

  test.each([{ 'collision.action': 'teleport' }, { 'collision.stoptime': 10 }])(
    'a scenario with %o keeps its traffic, and has no rate of collisions',
    async (options) => {
      const figures = await run(await makeCrash(options));
      expect(figures).toMatchObject({ junctionCollisionsChecked: false, collisions: 0 });
      expect(RISK_MEASURES.signalCollisionsPer1000.figure(figures)).toBeUndefined();
    },
  );

  test('the same lamps give the same counts, whether SUMO or a node shows them', async () => {
    const routes = `<flow id="left" from="top0A0" to="A0right0" period="20"/>
      <flow id="oncoming" ${FROM_SOUTH} period="4"/><flow id="cross" ${FROM_WEST} period="9"/>`;
    const file = makeCrossroads({ routes, network: ['-W', '--default.speed', '20'] });
    const [existing, own] = [await run(file), await run(file, { control: 'fixed' })];
    expect(existing.riskCounts?.permittedTurns).toBeGreaterThan(0);
    expect(own.riskCounts).toEqual(existing.riskCounts);
  });
});

/** Compares the analysis with Synchro's own columns and with the manual's worked examples. */
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { readControllers } from '../../../formats/synchro/utdf/controller-reader.ts';
import { readLaneColumns } from '../../../formats/synchro/utdf/lanes.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { buildLaneGroups } from '../../../studies/retime-synchro/analysis/lane-groups.ts';
import { externalData } from '../../external-data.ts';
import { compareGreens } from './existing-greens.ts';
import { analyse, street } from './street-fixture.ts';

const hasData = existsSync(externalData('field/capacity'));
if (!hasData) console.log('skipping reference results: GREENWAVE_TEST_DATA is not set');
const read = (path: string) => readFileSync(externalData(`field/${path}`), 'utf8');

const COMPUTED = /^(SatFlow\w*|Lane Group Flow|LostTime|ActGreen),.*\r?\n/gm;
const APPROACHES = ['NB', 'SB', 'EB', 'WB'];

interface ExamplePhase {
  readonly duration_s: number;
}
interface Example {
  readonly cycle_length_s: number;
  readonly approaches: {
    direction: string;
    left_phase: ExamplePhase | null;
    through_phase: ExamplePhase;
  }[];
}

/** Returns the rows of a signal with the greens of an example. Every phase loses 4 s. */
const describeTiming = (name: string): string[] => {
  const example: Example = JSON.parse(read(`capacity/hcm/${name}-example.json`));
  const [nb, sb, eb, wb] = APPROACHES.map((one) =>
    example.approaches.find(({ direction }) => direction === one),
  );
  const splitsS = [
    wb?.left_phase,
    eb?.through_phase,
    nb?.left_phase,
    sb?.through_phase,
    eb?.left_phase,
    wb?.through_phase,
    sb?.left_phase,
    nb?.through_phase,
  ].map((phase) => phase?.duration_s ?? 0);
  const row = (record: string, valueOfPhase: (k: number) => number) =>
    `${record},1,${splitsS.map((splitS, k) => (splitS ? valueOfPhase(k).toFixed(1) : ''))}`;
  const startS = (k: number) => splitsS.slice(k - (k % 4), k).reduce((a, b) => a + b, 0);
  return [
    `Cycle Length,1,${example.cycle_length_s}`,
    `Control Type,1,${name === 'pretimed' ? 0 : 2}`,
    ...['Walk', 'DontWalk', 'MaxGreen', 'LocalStart', 'Allow RTOR'].map((record) => `${record},1,`),
    row('Start', startS),
    row('End', (k) => startS(k) + (splitsS[k] ?? 0)),
    // The examples state the average greens, so the phases may neither gap out nor be skipped.
    row('MinGreen', (k) => (splitsS[k] ?? 0) - 4),
    row('Yellow', () => 4),
    row('AllRed', () => 0),
    row('Recall', () => 1),
    'PHF,1,1,1,1,1,1,1,1,1,1,1,1,1',
  ];
};

const readExpected = (name: string) =>
  read('capacity/hcm/expected.csv')
    .split('\n')
    .map((line) => line.split(','))
    .filter(([example]) => example === name)
    .map(([, approach = '', turns = '', ...figures]) => {
      const [flow = 0, saturation = 0, , degree = 0, delayS = 0] = figures.map(Number);
      return { approach, turns, flow, saturation, degree, delayS };
    });

describe.skipIf(!hasData)('with reference data', () => {
  test.each([
    'tempe/UTDF.csv',
    ...['sedona-optimized', 'bullhead', 'i19-ruby-am-110', 'i19-ruby-am-120'].map(
      (name) => `capacity/utdf/${name}.csv`,
    ),
  ])('nine in ten flows and saturation flows of %s are within 3 percent of Synchro’s', (file) => {
    const [full, tables] = [readTables(read(file)), readTables(read(file).replace(COMPUTED, ''))];
    const groups = readControllers(tables).flatMap((controller) =>
      controller.nodes.flatMap((node) =>
        buildLaneGroups(readLaneColumns(tables, node), controller),
      ),
    );
    for (const [record, field] of [
      ['satflow', 'saturationVph'],
      ['lanegroupflow', 'flowVph'],
    ] as const) {
      const errors = groups.flatMap(({ column: { node, key }, [field]: ours }) => {
        expect(tables.lanes.get(node)?.has(record)).toBe(false);
        const theirs = full.number(full.lanes.get(node)?.get(record)?.get(key)) ?? 0;
        return theirs === 0 && ours === 0 ? [] : Math.abs(ours / theirs - 1);
      });
      const close = errors.filter((error) => error <= 0.03).length;
      console.log(`${file}, ${record}: ${close} of ${errors.length}`);
      expect(close / errors.length).toBeGreaterThanOrEqual(0.9);
    }
  });

  test('85 % of the estimated greens of coordinated signals are within 3 s of ActGreen', () => {
    const others = ['sedona-optimized', 'i19-ruby-am-110', 'i19-ruby-am-120'];
    for (const files of [['tempe/UTDF.csv'], others.map((name) => `capacity/utdf/${name}.csv`)]) {
      const phases = files.flatMap((file) => compareGreens(read(file)));
      const [share] = ['coordinated', 'actuated'].map((control) => {
        const own = phases.filter((one) => one.control === control);
        const close = own.filter(
          ({ meanGreenS, existingS }) => Math.abs(meanGreenS - existingS) <= 3,
        );
        console.log(`${files}, greens of ${control} signals: ${close.length} of ${own.length}`);
        return close.length / own.length;
      });
      expect(share).toBeGreaterThanOrEqual(0.85);
    }
  });

  test.each([
    ['pretimed', 4],
    ['actuated', 8],
  ])(
    'the through groups of the %s example agree within 0.02 in v/c and 4 s in delay',
    (name, count) => {
      const groups = readExpected(name).filter(({ turns }) => turns.startsWith('T'));
      expect(groups).toHaveLength(count);
      for (const { approach, turns, flow, saturation, degree, delayS } of groups) {
        const rows = [
          `Volume,1,${APPROACHES.map(() => [0, flow, 0])}`,
          `SatFlow,1,${APPROACHES.map(() => `,*${saturation},`)}`,
        ];
        const ours = analyse(street(1, ...describeTiming(name), ...rows))(`${approach}T`);
        console.log(
          `${name} ${approach} ${turns}: v/c ${ours.volumeToCapacity.toFixed(3)} (${degree}), ${ours.delayS.toFixed(1)} s (${delayS})`,
        );
        expect(Math.abs(ours.volumeToCapacity - degree)).toBeLessThanOrEqual(0.02);
        expect(Math.abs(ours.delayS - delayS)).toBeLessThanOrEqual(4);
      }
    },
  );

  test('the left turns of the actuated example are below capacity, as in the manual', () => {
    const expected = readExpected('actuated');
    const sum = (approach: string, turn: string, field: 'flow' | 'saturation') =>
      expected
        .filter((one) => one.approach === approach && one.turns.startsWith(turn))
        .reduce((total, one) => total + one[field], 0);
    // The example's 702 and 825 veh/h already allow for gaps, so all get the flow of a protected turn.
    const find = analyse(
      street(
        1,
        ...describeTiming('actuated'),
        `Volume,1,${APPROACHES.map((one) => [sum(one, 'L', 'flow'), sum(one, 'T', 'flow'), 0])}`,
        `SatFlow,1,${APPROACHES.map((one) => `*${sum('NB', 'L', 'saturation')},*${sum(one, 'T', 'saturation')},`)}`,
      ),
    );
    for (const { approach, degree, delayS } of expected.filter(({ turns }) => turns === 'L')) {
      const ours = find(`${approach}L`);
      console.log(
        `${approach} L: v/c ${ours.volumeToCapacity.toFixed(2)} (${degree}), ${ours.delayS.toFixed(1)} s (${delayS})`,
      );
      expect(ours.volumeToCapacity).toBeLessThan(1);
    }
  });
});

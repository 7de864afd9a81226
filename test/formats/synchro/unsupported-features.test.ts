/** The import warns of the features that Greenwave lacks, and of traffic without a number of lanes. */
import { expect, test } from 'vitest';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { importNode, mainStreet, withRows } from './utdf-fixture.ts';

/** Adds rows to the end of [Lanes] and of [Phases]. */
const addRows = (lanes: readonly string[], phases: readonly string[] = [], text = mainStreet) =>
  `${text.replace('\n[Timeplans]', `${[...lanes, ''].join('\n')}\n[Timeplans]`)}${[...phases, ''].join('\n')}`;

const listFeatures = (...texts: readonly [string, ...string[]]): string[] => {
  const plans = texts.map((text, k) => ({ id: `p${k}`, tables: readTables(text) }));
  return importUtdf(texts[0], { name: 'main', plans })
    .warnings.filter(({ code }) => code === 'unsupported-features')
    .map(({ message }) => /^Greenwave does not have (.*?)\. /.exec(message)?.[1] ?? message);
};

test.each<[string[], string[], string[]]>([
  [['DetectDelay1,1,0,0', 'SwitchPhase,1,0'], ['TimeToReduce,1,0,0', 'TimeBeforeReduce,1,9'], []],
  [[], ['TimeBeforeReduce,2,9', 'MinGap,2,1'], ['gap reduction at 1 signal (2)']],
  [['DetectExtend2,2,,1.5'], [], ['detector extension at 1 signal (2)']],
  [['DetectQueue1,1,5'], [], ['queue detectors at 1 signal (1)']],
  [['SwitchPhase,1,2'], [], ['detector switching at 1 signal (1)']],
  [
    ['DetectDelay1,1,8,,8'],
    ['TimeToReduce,1,,15,,15', 'TimeToReduce,2,10'],
    ['gap reduction at 2 signals (1, 2); detector delay at 1 signal (1)'],
  ],
])('the rows %j and %j give the warning %j', (lanes, phases, expected) => {
  expect(listFeatures(addRows(lanes, phases))).toEqual(expected);
});

test('a feature counts in any plan, but not while the signal is pretimed', () => {
  const pretimed = addRows([], ['TimeToReduce,2,10'], withRows('Control Type,2,0'));
  expect(listFeatures(pretimed)).toEqual([]);
  const actuated = addRows([], ['TimeToReduce,2,10']);
  expect(listFeatures(pretimed, actuated, actuated)).toEqual(['gap reduction at 1 signal (2)']);
});

test('a recall that differs between plans counts, unless it is that of a coordinated phase', () => {
  expect(listFeatures(mainStreet, withRows('Control Type,2,2', 'Recall,2,1,0'))).toEqual([]);
  expect(listFeatures(mainStreet, withRows('Recall,2,3,1'))).toEqual([
    'passage times or recalls that change by time of day at 1 signal (2)',
  ]);
});

test.each([
  ['1,,0', 'Volume,1,50,200,0', ['NBT', 'it has no lane of its own']],
  [',,', 'Volume,1,0,200,0', ['NBT', 'one lane is assumed']],
  ['1,1,', 'Volume,1,50,200,0', []],
  ['1,1,0', 'Volume,1,50,200,30', []],
])('the northbound lanes %s with %s give the warning %j', (lanes, volumes, [column, outcome]) => {
  const text = addRows([volumes], [], withRows(`Lanes,1,${lanes},1,1,0,1,2,0,1,2,0`));
  expect(importNode(text).messages.filter((message) => message.includes('has no Lanes'))).toEqual(
    column ? [`${column} of node 1 has no Lanes in [Lanes]; ${outcome}`] : [],
  );
});

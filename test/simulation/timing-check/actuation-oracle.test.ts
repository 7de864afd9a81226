/** Breaks each rule of the actuation oracle on purpose, with written records of lamps and detectors. */
import { describe, expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import {
  type ActuatedSheet,
  type ActuationRule,
  judgeActuation,
} from '../../../simulation/timing-check/actuation-oracle.ts';
import { findAt } from '../../../simulation/timing-check/intervals.ts';
import type { ActuatedPhase } from '../../../simulation/timing-check/phase-record.ts';

/** Reads seconds such as `0-20 30-45`. */
const parsePeriods = (text = '') =>
  (text.match(/\S+/g) ?? []).map((period) => {
    const [fromS = 0, untilS = 0] = period.split('-').map(Number);
    return { fromMs: fromS * 1000, untilMs: untilS * 1000 };
  });

const phase = (id: number, green: string, changes: Partial<ActuatedPhase> = {}): ActuatedPhase => ({
  id: `${id}`,
  ring: id <= 4 ? 0 : 1,
  side: id === 4 ? 1 : 0,
  green: parsePeriods(green)[0] ?? { fromMs: 0, untilMs: 0 },
  minGreenMs: 5000,
  passageMs: 3000,
  clearanceMs: 5000,
  recall: 'none',
  isThrough: id % 2 === 0,
  permitsTurn: false,
  crossing: undefined,
  pedestrianRecall: 'none',
  ...changes,
});

/** A leading turn, the main street with maximum greens of 20 and 35 s, and a side street. */
const createSheet = (
  recall: ActuatedPhase['recall'],
  plan?: ActuatedSheet['plan'],
): ActuatedSheet => ({
  phases: [
    phase(1, '0-10'),
    phase(2, '15-35', { recall }),
    phase(6, '0-35', { recall }),
    phase(4, '40-55'),
  ],
  plan,
});

type ByPhase = Readonly<Record<string, string>>;

interface Run {
  readonly greens: ByPhase;
  readonly permissive?: ByPhase;
  /** Every detector also sees a vehicle in the first half second, so that none counts as silent. */
  readonly occupied?: ByPhase;
}

const listViolatedRules = (sheet: ActuatedSheet, { greens, permissive, occupied }: Run) => {
  const mapPhases = <T>(getValue: (id: string) => T) =>
    Object.fromEntries(sheet.phases.map(({ id }) => [id, getValue(id)]));
  const changes = Array.from({ length: 300 }, (_, second) => {
    const atMs = second * 1000;
    const lamps = mapPhases((id): Lamp => {
      if (findAt(parsePeriods(greens[id]), atMs)) return 'green';
      return findAt(parsePeriods(permissive?.[id]), atMs) ? 'greenPermissive' : 'red';
    });
    return { atMs, lamps };
  });
  const detectors = mapPhases((id) => ({
    stopLine: parsePeriods(`0-0.5 ${occupied?.[id] ?? ''}`),
    pressesMs: [],
  }));
  const period = { fromMs: 10_000, untilMs: 250_000 };
  const verdicts = judgeActuation(sheet, { changes, detectors, period });
  return [...new Set(verdicts.flatMap(({ rule, violation }) => (violation ? rule : [])))];
};

/** The main street stops at `fromS` for the side street, which then has `greenS` of green. */
const serveSide = (fromS: number, greenS: number) => {
  const main = `0-${fromS} ${fromS + greenS + 10}-999`;
  return { 2: main, 6: main, 4: `${fromS + 5}-${fromS + 5 + greenS}` };
};

type Case = [string, ActuationRule[], Run];

describe('a free signal', () => {
  const sideQueue = { 4: '29-42' };
  const platoon = { 2: '90-130', 4: '100-127' };
  const loneTurn = { 1: '29-37' };
  const turn = { 1: '35-40', 2: '0-30 45-999' };

  test.each<Case>([
    ['serves a queue and gaps out', [], { greens: serveSide(30, 10), occupied: sideQueue }],
    ['ends an occupied green', ['extension'], { greens: serveSide(30, 5), occupied: sideQueue }],
    ['gaps out early', ['passage'], { greens: serveSide(30, 8), occupied: { 4: '29-41.5' } }],
    ['gaps out late', ['passage'], { greens: serveSide(30, 12), occupied: sideQueue }],
    ['rests without calls', [], { greens: { 2: '0-999', 6: '0-999' } }],
    ['serves a phase without a call', ['skipping'], { greens: serveSide(30, 5) }],
    [
      'runs an uncalled turn after the side street',
      ['skipping'],
      {
        greens: { 2: '0-30 60-999', 6: '0-30 50-999', 4: '35-45', 1: '50-55' },
        occupied: sideQueue,
      },
    ],
    ['runs a turn in one ring', [], { greens: { ...turn, 6: '0-999' }, occupied: loneTurn }],
    [
      'stops both rings for a turn',
      ['rings'],
      { greens: { ...turn, 6: '0-30 45-999' }, occupied: loneTurn },
    ],
    [
      'holds a turn that has gapped out while the other ring extends',
      ['rings'],
      {
        greens: { 1: '35-50', 2: '0-30 55-999', 6: '0-999' },
        occupied: { ...loneTurn, 6: '20-47' },
      },
    ],
    [
      'backs up to a leading turn that has its permissive green',
      ['rings'],
      { greens: { ...turn, 6: '0-999' }, permissive: { 1: '0-30' }, occupied: loneTurn },
    ],
    [
      'passes a waiting call',
      ['rings'],
      {
        greens: { 1: '35-40 55-60', 2: '0-30 45-50 75-999', 6: '0-60 75-999', 4: '65-70' },
        occupied: { 1: '29-37 46-57', 4: '25-67', 6: '20-57' },
      },
    ],
    ['maxes out 20 s after the call', [], { greens: serveSide(120, 5), occupied: platoon }],
    [
      'times the maximum from the start of green',
      ['maximum'],
      { greens: serveSide(101, 5), occupied: { ...platoon, 4: '100-107' } },
    ],
    [
      'extends a green beyond its maximum, and so delays a gap-out in the other ring,',
      ['maximum', 'passage'],
      { greens: serveSide(123, 5), occupied: { 2: '90-130', 4: '100-130' } },
    ],
  ])('that %s violates %j', (_, rules, run) => {
    expect(listViolatedRules(createSheet('minimum'), run)).toEqual(rules);
  });

  test.each([
    [35, []],
    [30, ['maximum']],
  ])('that ends a maximum recall of 35 s after %d s violates %j', (endS, rules) => {
    const run = { greens: serveSide(endS, 5), occupied: { 4: `25-${endS + 7}` } };
    expect(listViolatedRules(createSheet('maximum'), run)).toEqual(rules);
  });
});

describe('a coordinated signal', () => {
  const sheet = createSheet('coordinated', { cycleMs: 60_000, hasFixedForceOffs: false });
  const longQueue = { 4: '30-55' };

  test.each<Case>([
    ['serves a queue until its force-off', [], { greens: serveSide(35, 15), occupied: longQueue }],
    [
      'ends an occupied green',
      ['extension'],
      { greens: serveSide(35, 10), occupied: { 4: '30-50' } },
    ],
    ['misses a force-off', ['maximum'], { greens: serveSide(35, 18), occupied: { 4: '30-58' } }],
    ['yields early', ['maximum'], { greens: serveSide(30, 5), occupied: { 4: '25-37' } }],
    ['serves a phase without a call', ['skipping'], { greens: serveSide(35, 5) }],
  ])('that %s violates %j', (_, rules, run) => {
    expect(listViolatedRules(sheet, run)).toEqual(rules);
  });
});

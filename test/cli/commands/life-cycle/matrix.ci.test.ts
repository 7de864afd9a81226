/** Runs every command during every fault, and interrupts it in each state of its statechart. */
import { describe, expect, test } from 'vitest';
import { sized } from '../../../size.ts';
import {
  checkInterrupts,
  checkRow,
  checkUndo,
  FAULTS,
  type FaultName,
  fill,
  interrupt,
  openFaultyScene,
  openScene,
  ROWS,
  succeed,
} from './matrix.ts';

const faults = Object.keys(FAULTS) as FaultName[];
const rows = Object.keys(ROWS) as (keyof typeof ROWS)[];

const MATRIX = rows.flatMap((row) => faults.map((fault) => [row, fault] as const));
const SAMPLE: typeof MATRIX = [
  ['the commands that leave no order', 'nodeDead'],
  ['the commands that leave no order', 'latched'],
  ['the commands that need no green', 'cutOff'],
  ['dark', 'driverDead'],
  ['flash, clear and retire', 'noMajority'],
];

describe('commands tell the truth', { tags: ['posix'] }, () => {
  test.each(sized(SAMPLE, MATRIX))('%s while %s', checkRow);

  // The subject of `acknowledge` depends on the fault.
  test.each([
    ['healthy', 'xK', 1],
    ['nodeDead', 'nK', 0],
    ['cutOff', 'nK', 0],
    ['driverDead', 'xK', 0],
    ['latched', 'xK', 0],
    ['underFlash', 'xK', 1],
    ['preempted', 'xK', 1],
    ['noMajority', 'nO', 0],
    ['nothingRuns', 'nK', 2],
  ] as const)('acknowledge while %s', async (fault, about, code) => {
    const scene = await openFaultyScene([], fault);
    const line = fill(`acknowledge ${about} FILE --by ann`, scene);
    const isAcknowledged = async () =>
      (await scene.town.run('status FILE --json')).stdout.includes('"by":"ann"');
    await interrupt(scene, line, 'connecting');
    await interrupt(scene, line, 'preparing');
    expect(await isAcknowledged()).toBe(false);
    expect(await scene.town.run(line)).toMatchObject({ code });
    expect(await isAcknowledged()).toBe(code === 0);
    await interrupt(scene, line, 'sending');
  });

  test.each(['an election', 'the start of the district'])(
    'a preemption waits for %s',
    async (event) => {
      const scene = await openScene();
      const { town, k, leader } = scene;
      if (event === 'an election') town.killNode(leader);
      else {
        FAULTS.nothingRuns.inject(scene);
        FAULTS.nothingRuns.repair(scene);
      }
      await succeed(scene, 'preempt xK NS FILE');
      expect(await town.until(() => town.lamps(k)['NS'] === 'green', 5_000)).toBe(true);
      expect(town.servedCall(k)).toBe('NS');
    },
  );

  test.each(sized<FaultName[]>(['healthy'], faults))('after Ctrl-C while %s', checkInterrupts);

  test.each([
    ['plan', 'healthy'],
    ['stage', 'nodeDead'],
    ['normal', 'latched'],
    ['dark', 'underFlash'],
  ] as const)('about how to undo %s while %s', checkUndo);
});

/** Buses and emergency vehicles in SUMO call the signals, and lose less time for it. */
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { hasSumo } from '../../../../formats/sumo/io/executables.ts';
import type { DriveOptions } from '../../../../studies/drive/drive-options.ts';
import { drive } from '../../../../studies/drive/drive-run.ts';
import { prepareDrive } from '../../../../studies/drive/drive-setup.ts';
import { makeSquare } from '../../../formats/sumo/square-network.ts';
import { isInstalled, warnIfSumoMissing } from '../../../simulation/traffic/small-town.ts';

warnIfSumoMissing('the tests of priority and preemption in SUMO');
const canRun = isInstalled && hasSumo('netgenerate', process.env);

describe.skipIf(!canRun)('a vehicle that crosses a busy street', () => {
  const file = canRun ? makeSquare() : '';

  /** Runs one vehicle of a class across the light A0, and returns its delay and the commands. */
  const run = async (vClass: string, options: DriveOptions, stop = '') => {
    writeFileSync(
      join(dirname(file), 'square.rou.xml'),
      `<routes><vType id="special" vClass="${vClass}"/>
        <flow id="cars" from="left0A0" to="A0B0" begin="0" end="120" period="2.5" departSpeed="max"/>
        <trip id="one" type="special" from="bottom0A0" to="A0A1" depart="30" departSpeed="max">${stop}</trip>
      </routes>`,
    );
    const commands: { t: number; kind: string; checksOut?: boolean }[] = [];
    const onJournalLine: DriveOptions['onJournalLine'] = (line) => {
      if (line.kind !== 'fact' || line.event.type !== 'replica.committed') return;
      const { command } = line.event;
      if (/^(priority|preempt)\./.test(command.kind)) commands.push({ t: line.t, ...command });
    };
    const outcome = await drive(
      await prepareDrive(file, { endS: 120, lights: ['A0'], onJournalLine, ...options }, () => {}),
    );
    expect(outcome.unsafe).toBe(0);
    const delayS = outcome.classes.find(({ vehicleClass }) => vehicleClass === vClass)?.meanDelayS;
    return { delayS, commands, calls: outcome.calls };
  };

  test('loses time as a bus whose calls are not enabled', async () => {
    const { delayS, commands } = await run('bus', { usePreemption: true });
    expect(delayS).toBeGreaterThan(15);
    expect(commands).toEqual([]);
  });

  test.each<[string, DriveOptions, object | undefined]>([
    ['bus', { usePriority: true }, { kind: 'priority.call', checksOut: true }],
    ['bus', { usePriority: true, sensing: 'loops' }, { kind: 'priority.call', checksOut: true }],
    ['emergency', { usePreemption: true }, { kind: 'preempt.clear' }],
    ['bus', { weigh: 'people' }, undefined],
  ])('is barely delayed as a %s with %o', async (vClass, options, last) => {
    const { delayS, commands, calls } = await run(vClass, options);
    expect(delayS).toBeLessThan(8);
    expect(commands.at(-1)).toEqual(last && expect.objectContaining(last));
    expect(calls?.uncommitted ?? 0).toBe(0);
  });

  test('checks in only when it has left a stop before the signal', async () => {
    const checkInS = async (stop: string) => {
      const { commands, calls } = await run('bus', { usePriority: true }, stop);
      expect(calls?.priority).toBe(1);
      return (commands[0]?.t ?? 0) / 1000;
    };
    const beyondS = await checkInS('<stop lane="A0A1_0" endPos="50" duration="30"/>');
    const beforeS = await checkInS('<stop lane="bottom0A0_0" endPos="200" duration="30"/>');
    expect(beforeS - beyondS).toBeGreaterThan(40);
  });
});

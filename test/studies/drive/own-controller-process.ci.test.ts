/** Own controllers drive SUMO through real nodes, which keep the timing rules and fall back. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { hasSumo } from '../../../formats/sumo/io/executables.ts';
import { type CreateController, type DriveOptions, driveScenario } from '../../../library/sumo.ts';
import { makeSquare } from '../../formats/sumo/square-network.ts';
import { PROGRAM } from '../../program.ts';
import { isInstalled, warnIfSumoMissing } from '../../simulation/traffic/small-town.ts';
import { ROOT } from '../../source-text.ts';

warnIfSumoMissing('the tests of own controllers');
const canRun = isInstalled && hasSumo('netgenerate', process.env);
const hasPython = spawnSync('python3', ['--version']).status === 0;
const EXAMPLES = join(ROOT, 'examples/controllers');

test.each<[DriveOptions, string]>([
  [{ controller: ' ' }, '--controller needs a command'],
  [{ controller: 'cat', control: 'fixed' }, 'omit --control fixed'],
  [{ controllerTimeoutS: 0 }, 'controllerTimeoutS must be a number from 0.01'],
])('the options %o are rejected: %s', async (options, message) => {
  await expect(driveScenario('missing.sumocfg', options)).rejects.toThrow(message);
});

describe.skipIf(!canRun)('with SUMO', () => {
  const file = canRun ? makeSquare() : '';
  const run = (options: DriveOptions) =>
    driveScenario(file, { endS: 100, controllerTimeoutS: 60, ...options });
  let builtIn: ReturnType<typeof run> | undefined;

  test.for([
    ['JavaScript', `"${process.execPath}" "${EXAMPLES}/max-pressure.js"`],
    ['Python', `python3 "${EXAMPLES}/max_pressure.py"`],
  ])(
    'the example in %s gives the same run as the built-in max-pressure',
    async ([language, controller], { skip }) => {
      skip(language === 'Python' && !hasPython, 'python3 is not installed');
      const result = await run({ controller });
      expect(result.controller?.fallbackS).toBe(0);
      builtIn ??= run({ control: 'max-pressure' });
      expect(result).toEqual(await builtIn);
    },
  );

  test('a controller that never changes the stage delays traffic, but only up to the limit', async () => {
    const controller: CreateController =
      ({ intersections }) =>
      () =>
        Object.fromEntries(intersections.map(({ id, stages }) => [id, stages[0]?.id ?? '']));
    const result = await run({ controller, endS: 200, lights: ['A0'] });
    expect(result.controller?.overruledCount).toBeGreaterThan(0);
    expect(result.maxRedWaitS).toSatisfy((waitS: number) => waitS > 30 && waitS <= 180);
    expect(result.violationCount).toBe(0);
  });

  test('wrong answers are announced and counted, and the controller resumes after them', async () => {
    const notices: string[] = [];
    const controller: CreateController =
      ({ intersections }) =>
      ({ timeS }) => {
        if (timeS === 30) throw new Error('a bug');
        const isWrong = (k: number) => k === 0 && timeS > 10 && timeS <= 20;
        return Object.fromEntries(
          intersections.map(({ id, stages }, k) => [
            id,
            isWrong(k) ? 'none' : (stages[0]?.id ?? ''),
          ]),
        );
      };
    const result = await run({
      controller,
      endS: 50,
      onControllerNotice: (text) => notices.push(text),
    });
    expect(result.controller).toMatchObject({
      fallbackS: 11,
      fallbackPercent: 7,
      fallbacks: [
        { atS: 11, durationS: 10, reason: 'invalid' },
        { atS: 30, durationS: 1, message: 'threw "a bug"' },
      ],
    });
    expect(notices[0]).toContain('at 11 s, the controller named "none" for A0');
    expect(notices[1]).toBe('at 21 s, the controller is in control again');
  });

  test('with a dead controller, the traffic is that of adaptive control', async () => {
    const result = await run({ controller: 'exit 1', lights: ['A0'] });
    expect(result.controller?.fallbackSByReason).toMatchObject({ exited: 100, late: 0 });
    expect(result.vehicles).toEqual((await run({ lights: ['A0'] })).vehicles);
  });

  test('a controller does not outlive a command that is killed', async () => {
    const pidFile = `${file}.pid`;
    // The controller shares the command's standard error, which therefore closes after both end.
    const controller = `trap '' TERM HUP PIPE; echo $PPID > '${pidFile}'; echo started >&2; sleep 600`;
    const args = [PROGRAM, 'drive', file, '--controller', controller];
    const command = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'pipe'] });
    const closed = once(command, 'close');
    await new Promise((resolve) =>
      command.stderr.on('data', (text) => `${text}`.includes('started') && resolve(text)),
    );
    process.kill(Number(readFileSync(pidFile, 'utf8')), 'SIGKILL');
    expect(await closed).toEqual([1, null]);
  });
});

/** `greenwave lamp-test`: lights every bulb of an intersection in turn, to verify the wiring. */
import { createInterface } from 'node:readline';
import { Option } from 'commander';
import type { LampStep } from '../../cabinet/hardware/lamp-test.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { selectIntersections } from '../../runtime/district/files/intersection-selection.ts';
import type { LampsKind } from '../../runtime/district/lamp-driver/lamp-hardware.ts';
import { runLampTest } from '../../runtime/district/lamp-driver/run-lamp-test.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { printLine } from '../../runtime/io/live-output.ts';
import { onLampStopSignal } from '../../runtime/io/process-io.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { positiveDurationUpTo } from '../options/durations.ts';
import { parseLampsKind } from '../options/options.ts';

const HOLD_S_MAX = 60;

interface Options {
  readonly driver: LampsKind;
  readonly latch?: string;
  readonly roadClosed?: true;
  readonly hold: number;
  readonly json?: true;
}

/** Throws unless the user types `yes` at a terminal. */
const confirmRoadClosed = async (intersection: string): Promise<void> => {
  const warning = `the test shows greens at ${intersection}, without amber or clearance times`;
  if (!process.stdin.isTTY)
    throw new OperatorError(`${warning}; close the road, then confirm with --road-closed`);
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await new Promise<string>((resolve) => {
    terminal.once('close', () => resolve(''));
    terminal.question(
      `Warning: ${warning}.\nIs the road closed to all traffic? Type yes: `,
      resolve,
    );
  });
  terminal.close();
  if (answer.trim().toLowerCase() !== 'yes')
    throw new OperatorError('the test was cancelled; no bulb was switched');
};

const formatStep = ({ group = 'all heads', bulbs, problem }: LampStep): string =>
  `${group}: ${bulbs.join(' and ') || 'dark'}${problem === undefined ? '' : ` FAILED: ${problem}`}`;

export const lampTestCommand: DocumentedCommand = new DocumentedCommand('lamp-test')
  .argument('<district>', 'district file')
  .argument('[intersection]', 'intersection to test (default: the only one)')
  .addOption(
    new Option('--driver <kind>', 'lamp output: files:DIR, as for greenwave lamps')
      .argParser(parseLampsKind)
      .makeOptionMandatory(),
  )
  .option(
    '--latch <dir>',
    'the lamp driver’s --latch, unless it is the default or the directory latch beside DIR',
  )
  .option('--road-closed', 'confirm that the road is closed, instead of being asked')
  .option(
    '--hold <seconds>',
    'time for which each step stays lit',
    positiveDurationUpTo(HOLD_S_MAX, 's'),
    2,
  )
  .option('--json', 'print the result as JSON')
  .document({
    notes: [
      'The test lights each bulb of one signal head at a time, while all other heads show red, ' +
        'and reads the outputs back. Watch the heads and compare them with the printed steps: ' +
        'without feedback inputs, only you can see a blown bulb or two swapped wires.',
      'The test shows greens, so it asks whether the road is closed. It refuses to run while a ' +
        'lamp driver uses the bulbs or has left them dark by order, and for an unreviewed ' +
        'intersection. It feeds the watchdog output, and ends with all heads red, also after Ctrl-C.',
    ],
    examples: [
      {
        does: 'Test the bulbs of a3',
        run: 'greenwave lamp-test districts/arterial.json a3 --driver files:/var/lib/greenwave/bulbs',
        needs: 'wired bulbs and a closed road',
      },
    ],
    exits: {
      0: 'every output read back as commanded',
      1: 'an output failed, or the test was interrupted',
      2: 'invalid arguments or input file, no confirmation, a running lamp driver, or a dark order',
    },
  })
  .action(async (file: string, id: string | undefined, options: Options) => {
    const { driver, latch, roadClosed, hold, json } = options;
    const district = readDistrict(file);
    const selected = selectIntersections(file, district, id === undefined ? [] : [id]);
    const [intersection] = selected;
    if (!intersection || selected.length > 1)
      throw new OperatorError(`name one intersection: ${selected.map((one) => one.id).join(', ')}`);
    if (driver.kind !== 'files') throw new OperatorError('--driver must be files:DIR');
    const { problems, isComplete } = await runLampTest({
      district,
      intersection,
      folder: driver.folder,
      latch,
      holdMs: hold * 1000,
      confirm: async () => {
        if (!roadClosed) await confirmRoadClosed(intersection.id);
        const stop = new AbortController();
        onLampStopSignal(() => stop.abort());
        return stop.signal;
      },
      onStep: (step) => json || printLine(formatStep(step)),
    });
    const passed = isComplete ? 'every output read back as commanded' : 'the test was interrupted';
    const text = problems.length > 0 ? ['the test failed:', ...problems].join('\n  ') : passed;
    const result = { intersection: intersection.id, isComplete, problems };
    printLine(json ? JSON.stringify(result) : `${intersection.id}: ${text}`);
    if (problems.length > 0 || !isComplete) process.exitCode = 1;
  });

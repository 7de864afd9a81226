/** `greenwave inputs`: connects detectors, push buttons and preemption contacts to a node. */
import { Option } from 'commander';
import { sensorSocket } from '../../cabinet/host/address.ts';
import { runInputs } from '../../gateways/inputs/run-inputs.ts';
import { readWiring } from '../../gateways/inputs/wiring/read-wiring.ts';
import { listLoopLengths } from '../../gateways/inputs/wiring/wiring.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { waitForStopSignal } from '../../runtime/io/process-io.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { parseSocketPath } from '../options/options.ts';
import {
  createLineView,
  createLiveView,
  formatLoopLengths,
  summariseWiring,
} from '../output/inputs-view.ts';
import { printOutput } from '../output/result.ts';

interface Options {
  readonly check?: true;
  readonly dryRun?: true;
  readonly lamps?: string;
  readonly quiet?: true;
  readonly json?: true;
}

export const inputsCommand: DocumentedCommand = new DocumentedCommand('inputs')
  .argument('<district>', 'district file')
  .argument('<wiring>', 'wiring table of one intersection')
  .addOption(new Option('--check', 'only validate the wiring table').conflicts('dryRun'))
  .option('--dry-run', 'show the channels, but send nothing to the node or the lamp driver')
  .option(
    '--lamps <socket>',
    'Unix socket of the lamp driver (default: that of the intersection)',
    parseSocketPath,
  )
  .option('--quiet', 'print only failures and recoveries')
  .option('--json', 'print the changes as JSON lines')
  .document({
    notes: [
      'The wiring table maps files or GPIO pins, Modbus TCP inputs and MQTT topics to loops, ' +
        'camera zones, push buttons and preemption contacts. docs/connect/inputs.md describes its format. ' +
        'Run the command on the host of the node, as the same user and with the same TMPDIR.',
      'In a terminal, the command shows a live table of all channels. Otherwise it prints one ' +
        'line for each change. With `--dry-run`, it can run beside the process that serves the node.',
    ],
    examples: [
      {
        does: 'Validate a wiring table',
        run: 'greenwave inputs districts/arterial.json examples/inputs/wiring.json --check',
        prints: 'a1: 6 channels…',
      },
      {
        does: 'Show each channel while you test the wiring',
        run: 'greenwave inputs districts/arterial.json examples/inputs/wiring.json --dry-run',
        isEndless: true,
      },
    ],
    exits: {
      0: 'stopped by a signal, or the table is valid',
      2: 'invalid arguments or input file, or another process serves the sensor socket',
    },
  })
  .action(async (districtFile: string, wiringFile: string, options: Options) => {
    const { check, dryRun = false, quiet, json = false } = options;
    const district = readDistrict(districtFile);
    const wiring = readWiring(wiringFile, district.intersections);
    if (check) {
      const { intersection, channels, undetected } = wiring;
      const socket = sensorSocket(district, intersection.id);
      const lengths = listLoopLengths(channels);
      const result = {
        intersection: intersection.id,
        channels: channels.length,
        undetected,
        ...(lengths.length > 0 && { lengths }),
        socket,
      };
      printOutput(
        json ? JSON.stringify(result) : summariseWiring(wiring) + formatLoopLengths(lengths),
      );
      return;
    }
    const stopped = waitForStopSignal();
    const isLive = process.stdout.isTTY && !json && !quiet;
    const view = isLive ? await createLiveView(wiring) : createLineView({ isJson: json });
    try {
      const inputs = await runInputs({
        district,
        wiring,
        lampsSocket: options.lamps,
        isDryRun: dryRun,
        onEvent: (event) => {
          const isHidden = event.kind === 'ready' ? !isLive : event.kind === 'changed' && quiet;
          if (!isHidden) view.show(event);
        },
        onWarning: (message) => printError(`greenwave: ${message}`),
      });
      if (!isLive) printError(summariseWiring(wiring));
      await stopped;
      inputs.close();
    } finally {
      view.close();
    }
  });

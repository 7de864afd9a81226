/**
 * `greenwave up`: runs a whole district on this machine, one process per node and one for the lamp
 * driver. It shows the district live, stops it cleanly, and reports at the end whether unsafe lamps
 * were shown.
 */

import { Option } from 'commander';
import { SENSING, type Sensing } from '../../protocol/cabinet/sensor-readings.ts';
import { readDistrict, shippedDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { warnIfInsecure } from '../../runtime/keys/insecure-warning.ts';
import { keyringOf } from '../../runtime/keys/keyring.ts';
import { absence } from '../../transport/host-addresses.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import {
  contentsOption,
  crashesOption,
  insecureOption,
  inspectOption,
  interfaceOption,
  keyFileOption,
  perHour,
  seconds,
  ttlOption,
  wholeNumber,
} from '../options/options.ts';
import { supervisorAddress } from '../options/rsmp-options.ts';
import { QueueModelTraffic } from '../up/queue-model-traffic.ts';
import { restartOptions } from '../up/restart-policy.ts';
import { type DistrictSetup, Supervisor, type UpOptions } from '../up/supervisor.ts';

interface Options extends UpOptions {
  readonly demand?: number;
  readonly traffic: boolean;
  readonly seed: number;
  readonly sumo?: string;
  readonly sense?: Sensing;
  readonly gui?: true;
  readonly reach?: string;
}

export const upCommand: DocumentedCommand = new DocumentedCommand('up')
  .argument('[district]', 'district file (default: districts/arterial.json, or the scenario’s)')
  .option('--for <seconds>', 'stop after this time and print a summary', seconds)
  .option('--data <dir>', 'folder for the stores of the nodes (default: a temporary one)')
  .addOption(interfaceOption())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .addOption(ttlOption())
  .addOption(restartOptions()[0])
  .addOption(restartOptions()[1])
  .addOption(crashesOption())
  .option('--demand <vehicles>', 'vehicles an hour (default: what the greens can serve)', perHour)
  .option('--seed <number>', 'seed of the traffic', wholeNumber(0, Number.MAX_SAFE_INTEGER), 1)
  .option('--no-traffic', 'leave the roads empty')
  .option('--sumo <scenario>', 'run the traffic of a SUMO scenario (.sumocfg) in real time')
  .addOption(
    new Option('--sense <level>', 'with --sumo: what nodes know of the traffic').choices(SENSING),
  )
  .option('--gui', 'with --sumo: watch it in sumo-gui')
  .option('--reach <folder>', 'with --sumo: where the scenario may read and write files')
  .option(
    '--page-port <number>',
    'port of the page (default: the first free one)',
    wholeNumber(0, 65_535),
  )
  .option('--no-page', 'serve no page (with --json there is one only if --page-port is given)')
  .option(
    '--supervisor <host:port>',
    'show the district to a control room that speaks RSMP (greenwave rsmp can do more)',
    supervisorAddress,
  )
  .addOption(inspectOption())
  .option('--json', 'print the journal as JSON lines')
  .addOption(contentsOption())
  .document({
    notes: [
      'Each node is a process of its own, and one process drives all lamps. Ctrl-C stops them cleanly, which may take as long as a green and its amber. A second Ctrl-C stops them at once.',
    ],
    examples: [
      {
        does: 'Run the six intersections that come with Greenwave',
        run: 'greenwave up',
        isEndless: true,
      },
      {
        does: 'Run them for a minute, and keep the journal',
        run: 'greenwave up --for 60 --json > journal.ndjson',
      },
      {
        does: 'Run a scenario of your own',
        run: 'greenwave up --sumo town.sumocfg',
        needs: 'SUMO',
        isEndless: true,
      },
    ],
    exits: {
      0: 'all ran, and no lamp was unsafe',
      1: 'lamps were unsafe, or none was lit',
    },
  })
  .action(async (file: string | undefined, options: Options) => {
    const laid = await setUp(file, options);
    // Checked here, because otherwise each node would fail by itself.
    keyringOf(laid.district.name, options.interface, options);
    const absent = absence(options.interface);
    if (absent !== undefined) throw new OperatorError(absent);
    warnIfInsecure(options.interface, options);
    process.exitCode = await new Supervisor(laid, options).run();
  });

/** The district and its traffic. A SUMO scenario has both. */
const setUp = async (file: string | undefined, options: Options): Promise<DistrictSetup> => {
  if (options.sumo !== undefined) {
    const { setUpSumo } = await import('../up/sumo-traffic.ts');
    return setUpSumo(options.sumo, file, options);
  }
  const alone = (['sense', 'gui', 'reach'] as const).filter((name) => options[name] !== undefined);
  if (alone.length > 0) throw new OperatorError(`--${alone.join(' and --')} needs --sumo`);
  const named = file ?? shippedDistrict;
  const district = readDistrict(named);
  return {
    file: named,
    district,
    traffic: ({ tell }) =>
      options.traffic ? new QueueModelTraffic({ district, ...options, tell }) : undefined,
  };
};

/**
 * `greenwave up`: runs a whole district on this machine, with one process per node and one for the
 * lamp driver. Shows the district live, shuts it down gracefully, and reports any lamp safety
 * violations at the end.
 */

import { Option } from 'commander';
import { shippedDistrict } from '../../runtime/district/files/district-file.ts';
import { readStartUpDistrict } from '../../runtime/district/files/start-up-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { warnIfInsecure } from '../../runtime/keys/insecure-warning.ts';
import { loadKeyring } from '../../runtime/keys/keyring.ts';
import { checkStoreLocation } from '../../runtime/store/store-location.ts';
import {
  DETECTION_LEVELS,
  type DetectionLevel,
} from '../../studies/drive/simulator/detection-levels.ts';
import { validateLocalAddress } from '../../transport/host-addresses.ts';
import type { Selection } from '../../visualizer/inspector/local-nodes.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { machinesOption, nodesOption } from '../options/inspector-selection.ts';
import {
  contentsOption,
  crashesOption,
  insecureOption,
  inspectOption,
  integerInRange,
  keyFileOption,
  networkOptions,
  parseSeconds,
  parseVehiclesPerHour,
  ttlOption,
} from '../options/options.ts';
import { collectSupervisor } from '../options/rsmp-options.ts';
import { statelyOptions } from '../options/stately-options.ts';
import { type TimingWarningOptions, timingWarningsOption } from '../options/timing-warnings.ts';
import { formatTimingWarnings } from '../output/timing-warning-text.ts';
import { runWithInspector } from '../up/inspector.ts';
import { findBoardKeys } from '../up/node-keys.ts';
import { QueueModelTraffic } from '../up/queue-model-traffic.ts';
import { restartOptions } from '../up/restart-policy.ts';
import { isStoredByAll, resumeDistrict } from '../up/stored-district.ts';
import { type DistrictSetup, Supervisor, type UpOptions } from '../up/supervisor.ts';

interface Options extends UpOptions, TimingWarningOptions, Selection {
  readonly city?: true;
  readonly demand?: number;
  readonly traffic: boolean;
  readonly seed: number;
  readonly sumo?: string;
  readonly detection?: DetectionLevel;
  readonly gui?: true;
  readonly scenarioRoot?: string;
  readonly withInspector?: true;
  readonly stately?: true;
  readonly frame?: URL;
}

/** The options that a city sets itself, or that apply to a single district only. */
const NOT_WITH_CITY = [
  'data',
  'interface',
  'peers',
  'keyFile',
  'insecure',
  'ttl',
  'restart',
  'crashes',
  'demand',
  'sumo',
  'detection',
  'gui',
  'scenarioRoot',
  'ui',
  'supervisor',
  'inspect',
  'withInspector',
  'stately',
  'frame',
  'nodes',
  'machines',
  'contents',
];

export const upCommand: DocumentedCommand = new DocumentedCommand('up')
  .argument(
    '[district]',
    'district file (default: districts/arterial.json, or imported from the SUMO scenario)',
  )
  .addOption(
    new Option(
      '--city',
      'split the district in two or three, and run them as a city with NATS servers and a control centre',
    ).conflicts(NOT_WITH_CITY),
  )
  .option('--for <seconds>', 'stop after this time and print a summary', parseSeconds)
  .option('--data <dir>', 'data directory for the nodes (default: a temporary directory)')
  .addOptions(networkOptions())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .addOption(ttlOption())
  .addOption(restartOptions()[0])
  .addOption(restartOptions()[1])
  .addOption(crashesOption())
  .option(
    '--demand <vehicles>',
    'traffic demand in vehicles per hour (default: derived from the capacity of the signals)',
    parseVehiclesPerHour,
  )
  .option(
    '--seed <number>',
    'random seed for the traffic',
    integerInRange(0, Number.MAX_SAFE_INTEGER),
    1,
  )
  .option('--no-traffic', 'do not simulate traffic')
  .option('--sumo <scenario>', 'simulate the traffic of a SUMO scenario (.sumocfg) in real time')
  .addOption(
    new Option(
      '--detection <level>',
      'with --sumo: level of vehicle detection available to the nodes',
    ).choices(DETECTION_LEVELS),
  )
  .option('--gui', 'with --sumo: show the simulation in sumo-gui')
  .addOption(
    new Option(
      '--scenario-root <folder>',
      'with --sumo: directory in which the scenario may read and write files',
    ),
  )
  .option(
    '--page-port <number>',
    'port of the web UI (default: the first free port)',
    integerInRange(0, 65_535),
  )
  .addOption(
    new Option(
      '--no-ui',
      'do not serve the web UI (with --json, it is served only if --page-port is given)',
    ),
  )
  .option(
    '--supervisor <host:port>',
    'connect the district read-only to an RSMP supervisor (see greenwave rsmp for more options)',
    collectSupervisor,
  )
  .addOption(inspectOption())
  .addOption(
    new Option(
      '--with-inspector',
      'also serve the Stately inspector, and print its address',
    ).conflicts('inspect'),
  )
  .addOptions(statelyOptions('with --with-inspector: '))
  .addOption(nodesOption('with --with-inspector: '))
  .addOption(machinesOption('with --with-inspector: '))
  .option('--json', 'print the journal as JSON lines')
  .addOption(contentsOption())
  .addOption(timingWarningsOption())
  .document({
    notes: [
      'Each node runs in its own process, and a separate lamp driver process controls all ' +
        'lamps. Press Ctrl-C to shut down gracefully; the processes may keep running until the ' +
        'current greens and ambers have ended. Press Ctrl-C again to kill the nodes; the lamp ' +
        'driver still ends its greens. A run that ends with a green or an amber counts as unsafe.',
      'With the key of a holder, such as `--key-file admin.key`, each node uses the file NODE.key ' +
        'in the same directory, which `greenwave key add --all-boards` creates.',
      'With `--city`, every district has its own gateway and NATS server, and the web UI is ' +
        'that of the control centre. Everything listens on 127.0.0.1 only, and all files are ' +
        'temporary. This needs `nats-server` 2.9 or later. With `--json`, the command prints ' +
        'the lines of `greenwave centre` instead of a journal.',
    ],
    examples: [
      {
        does: 'Run the bundled district of six intersections',
        run: 'greenwave up',
        isEndless: true,
      },
      {
        does: 'Run for one minute and save the journal',
        run: 'greenwave up --for 60 --json > journal.ndjson',
      },
      {
        does: 'Run a city of two districts and its control centre',
        run: 'greenwave up --city',
        needs: 'nats-server',
        isEndless: true,
      },
      {
        does: 'Run your own SUMO scenario',
        run: 'greenwave up --sumo town.sumocfg',
        needs: 'SUMO',
        isEndless: true,
      },
    ],
    exits: {
      0: 'the district ran without a safety violation',
      1: 'a safety violation occurred, no lamp was lit, or Ctrl-C was pressed again',
    },
  })
  .action(async (file: string | undefined, options: Options) => {
    if (options.city) {
      const { runCity } = await import('../up/city/run-city.ts');
      process.exitCode = await runCity(file ?? shippedDistrict, options);
      return;
    }
    const inspectorOption = (['stately', 'frame', 'nodes', 'machines'] as const).find(
      (key) => options[key],
    );
    if (inspectorOption !== undefined && !options.withInspector)
      throw new OperatorError(`--${inspectorOption} can only be used with --with-inspector`);
    const setup = await setUp(file, options);
    // Validate the keys and the network interface once here. Otherwise every node process would
    // fail with the same error.
    loadKeyring(setup.district.name, options.interface, options);
    const boardKeys = findBoardKeys(setup.district, { ...options, file });
    const interfaceError = validateLocalAddress(options.interface);
    if (interfaceError !== undefined) throw new OperatorError(interfaceError);
    warnIfInsecure(options.interface, options);
    const { district, list } = await readFile(setup.file, options);
    const warnings = formatTimingWarnings(district, { detail: options.timingWarnings, list });
    const storeWarning = options.data === undefined ? undefined : checkStoreLocation(options.data);
    for (const warning of [...warnings, storeWarning]) {
      if (warning !== undefined) printError(warning);
    }
    const resumed = { ...setup, district: await resumeDistrict(setup.district, options.data) };
    process.exitCode = options.withInspector
      ? await runWithInspector(resumed, { ...options, boardKeys })
      : await new Supervisor(resumed, { ...options, boardKeys }).run();
  });

const readFile = (file: string, { data }: Options) =>
  readStartUpDistrict(file, (district) => isStoredByAll(district, data));

/** Loads the district and prepares its traffic source. A SUMO scenario provides both. */
const setUp = async (file: string | undefined, options: Options): Promise<DistrictSetup> => {
  if (options.sumo !== undefined) {
    const { setUpSumo } = await import('../up/sumo-traffic.ts');
    return setUpSumo(options.sumo, file, options);
  }
  const sumoOptions = (['detection', 'gui', 'scenarioRoot'] as const).filter(
    (name) => options[name] !== undefined,
  );
  if (sumoOptions.length > 0)
    throw new OperatorError(
      `${sumoOptions.map((key) => upCommand.flagOf(key)).join(' and ')} can only be used with --sumo`,
    );
  const districtFile = file ?? shippedDistrict;
  const { district } = await readFile(districtFile, options);
  return {
    file: districtFile,
    district,
    traffic: ({ onJournalLine }) =>
      options.traffic ? new QueueModelTraffic({ district, ...options, onJournalLine }) : undefined,
  };
};

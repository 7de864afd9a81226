/**
 * `greenwave drive`: runs a SUMO scenario under real nodes on the virtual clock, and prints the
 * result: the delay as published comparisons define it, and whether the lamps ever showed anything
 * unsafe.
 */
import { basename } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { splitCity } from '../../integrations/nats/split/split-city.ts';
import {
  type DiagramsWanted,
  type DriveOptions,
  type DriveOutcome,
  drive,
} from '../../integrations/sumo/drive/drive-run.ts';
import {
  filedDistrict,
  MIN_GREEN_S,
  soundDistrict,
} from '../../integrations/sumo/drive/driven-district.ts';
import { type Fault, readFaults } from '../../integrations/sumo/drive/fault-script.ts';
import { asOperatorError } from '../../integrations/sumo/operator-errors.ts';
import { readScenario, type SumoScenario } from '../../integrations/sumo/scenario.ts';
import { warningText } from '../../integrations/sumo/warnings.ts';
import { SENSING } from '../../protocol/cabinet/sensor-readings.ts';
import { CONTROLS, INTERSECTIONS_MAX } from '../../protocol/district/district.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { makeWritableFolder } from '../../runtime/files/system-errors.ts';
import { jsonPrinter, printer, rerunWith } from '../../runtime/io/process-io.ts';
import type { Span } from '../../simulation/traffic/lamp-strip.ts';
import { corridorThrough } from '../../visualizer/diagrams/diagrams.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { reachOption, redClearance, seconds, wholeNumber } from '../options/options.ts';
import { type DriveSettings, rounded, settingsOf, textOf } from '../output/drive-text.ts';
import { progress } from '../output/progress.ts';
import { CITY_FLAGS } from './simulate.ts';

interface Options extends DriveSettings {
  readonly until?: number;
  readonly reach?: string;
  readonly kill: readonly string[];
  readonly cut: readonly string[];
  readonly svg?: string;
  readonly eventLog?: string;
  readonly corridor?: readonly string[];
  readonly span?: Span;
  readonly gui?: true;
  readonly journal?: true;
  readonly json?: true;
}

const names = (text: string): string[] => text.split(',');

const span = (text: string): Span => {
  const [from, to] = text.split('..').map(Number);
  if (from !== undefined && to !== undefined && from >= 0 && to > from) {
    return { fromMs: from * 1000, toMs: to * 1000 };
  }
  throw new InvalidArgumentError('It must be seconds from when to when, such as 1200..1800.');
};

const list = (text: string, before: readonly string[]): string[] => [...before, text];

export const driveCommand: DocumentedCommand = new DocumentedCommand('drive')
  .argument('<scenario>', 'a SUMO configuration, SCENARIO.sumocfg')
  .addOption(new Option('--control <how>', 'kind of control').choices(CONTROLS).default('adaptive'))
  .addOption(
    new Option('--sense <level>', 'what nodes know of the traffic')
      .choices(SENSING)
      .default('vehicles'),
  )
  .option('--seed <number>', 'seed of SUMO and of the nodes', wholeNumber(0, 2 ** 31 - 1), 1)
  .option('--amber <seconds>', 'yellow, but for pedestrians (default: the network’s)', seconds)
  .option(
    '--red-clearance <seconds>',
    'red of all after yellow, or `network`: that of each signal',
    redClearance,
    0,
  )
  .option('--min-green <seconds>', 'minimum green', seconds, MIN_GREEN_S)
  .option('--teleport <seconds>', 'when SUMO removes stuck vehicles; 0 for never', seconds, 300)
  .option('--no-forecasts', 'nodes ignore what their neighbours report of vehicles on the way')
  .option(
    '--most <count>',
    'intersections that a district may have, as in greenwave split; each district has its own leader (default: one district)',
    wholeNumber(1, INTERSECTIONS_MAX),
  )
  .option('--until <seconds>', 'end, in the time of the scenario (default: its own)', seconds)
  .addOption(reachOption())
  .addOption(
    new Option(
      '--kill <node@from[..to]>',
      'kill a node, `leader`, or a `majority` of the voters; it is back after 10 s, or at `to`; repeatable',
    )
      .argParser(list)
      .default([], 'none'),
  )
  .addOption(
    new Option(
      '--cut <a-b@from[..to]>',
      'cut the link of two nodes, a `third` of all links, or `all`; repeatable',
    )
      .argParser(list)
      .default([], 'none'),
  )
  .option('--svg <folder>', 'write a time-space diagram and Purdue coordination diagrams')
  .option(
    '--corridor <a,b…>',
    'intersections of the diagram (default: the longest corridor)',
    names,
  )
  .option('--span <from..to>', 'seconds that the diagram shows (default: ten minutes)', span)
  .option(
    '--event-log <folder>',
    'write event logs for greenwave measures, with their detectors (see --sense loops)',
  )
  .option('--gui', 'watch it in sumo-gui')
  .option('--journal', 'print the journal as JSON lines, before the summary')
  .option('--json', 'print the summary as one line of JSON, the last')
  .document({
    notes: [
      'With `--red-clearance 0` and sensors, the next green waits until nobody is inside the intersection.',
    ],
    examples: [
      {
        does: 'Measure a scenario of your own',
        run: 'greenwave drive town.sumocfg --amber 3',
        needs: 'SUMO',
      },
      {
        does: 'Kill the leader after ten minutes',
        run: 'greenwave drive town.sumocfg --amber 3 --kill leader@600',
        needs: 'SUMO',
      },
    ],
    exits: { 0: 'no lamp was unsafe', 1: 'lamps were unsafe' },
  })
  .action(async (file: string, options: Options) => {
    const code = await rerunWith(CITY_FLAGS);
    process.exitCode = code ?? ((await run(file, options)) ? 0 : 1);
  });

const run = async (file: string, options: Options): Promise<boolean> => {
  const outcome = await asOperatorError(() => driveScenario(file, options));
  const print = printer();
  const settings = settingsOf(options);
  const { findings, ...figures } = outcome;
  if (options.json) print(JSON.stringify({ scenario: file, ...settings, ...rounded(figures) }));
  else print(textOf(outcome, settings));
  for (const finding of findings) process.stderr.write(`unsafe: ${finding}\n`);
  if (outcome.vehicles === 0) {
    process.stderr.write(
      `warning: no vehicle began a trip: look at the routes that ${file} names, and at its begin and end\n`,
    );
  }
  for (const warning of outcome.warnings) process.stderr.write(`${warningText(warning)}\n`);
  return outcome.unsafe === 0;
};

/** Of the import of the network. */
const WARNINGS_SHOWN_MAX = 10;

const driveScenario = async (file: string, options: Options): Promise<DriveOutcome> => {
  const scenario = await readScenario(file, options);
  const { beginS } = scenario;
  if (options.until !== undefined && options.until <= beginS) {
    throw new OperatorError(`--until must be after ${beginS} s, when the scenario begins`);
  }
  const filed = filedDistrict(scenario, options, (warnings) => {
    for (const { place, message } of warnings.slice(0, WARNINGS_SHOWN_MAX)) {
      process.stderr.write(`warning: ${place}: ${message}\n`);
    }
    const more = warnings.length - WARNINGS_SHOWN_MAX;
    if (more > 0) process.stderr.write(`and ${more} more, which greenwave import shows\n`);
  });
  const district = soundDistrict(filed, scenario);
  const faults = readFaults(options, district);
  const { most } = options;
  if (most !== undefined && faults.length > 0) {
    throw new OperatorError('--kill and --cut are for one district: leave out --most');
  }
  const parts =
    most === undefined
      ? [district]
      : splitCity(filed, most).districts.map((part) => soundDistrict(part, scenario));
  return drive({
    scenario,
    district,
    parts,
    sensing: options.sense,
    seed: options.seed,
    endS: options.until ?? scenario.endS,
    teleportS: options.teleport === 0 ? -1 : options.teleport,
    faults,
    diagrams: diagramsOf(scenario, district, options, faults),
    eventLog: options.eventLog,
    progress: tellProgress(scenario),
    ...(options.gui && { gui: true }),
    ...(options.journal && { journal: jsonPrinter() }),
  });
};

const tellProgress = ({ beginS }: SumoScenario): NonNullable<DriveOptions['progress']> => {
  const tell = progress();
  return (timeS, endS) =>
    tell(() => {
      const whole = endS === undefined ? '' : ` of ${endS - beginS}`;
      return `${Math.round(timeS - beginS)}${whole} s simulated`;
    });
};

/**
 * The time-space diagram shows ten minutes by default: around the first fault, or in the middle of
 * the run.
 */
const SHOWN_S = 600;
const BEFORE_FAULT_S = 120;

const diagramsOf = (
  { file, beginS, endS }: SumoScenario,
  district: District,
  { svg, corridor, span, until, control, sense, seed }: Options,
  [fault]: readonly Fault[],
): DiagramsWanted | undefined => {
  if (svg === undefined) return undefined;
  makeWritableFolder(svg);
  const lastS = Math.max(SHOWN_S, (until ?? endS ?? beginS + 2 * SHOWN_S) - beginS);
  const startS = fault ? fault.atS - BEFORE_FAULT_S : (lastS - SHOWN_S) / 2;
  const fromMs = 1000 * Math.max(0, Math.min(startS, lastS - SHOWN_S));
  return {
    folder: svg,
    corridor: corridorThrough(district, corridor),
    span: span ?? { fromMs, toMs: fromMs + SHOWN_S * 1000 },
    title: basename(file, '.sumocfg'),
    subtitle: `${control} control, sensing ${sense}, seed ${seed}`,
  };
};

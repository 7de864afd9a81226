/** `greenwave scenario UTDF.csv`: builds a SUMO scenario from the signals of a Synchro file. */

import { Option } from 'commander';
import { defaultDistrictName, toImportWarning } from '../../formats/import/import-result.ts';
import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { assertNoStreetMap } from '../../formats/sumo/scenario.ts';
import { describePeakHour } from '../../formats/synchro/counts/peak-hour.ts';
import {
  readSynchroInput,
  type SynchroInputOptions,
  withStudyErrors,
} from '../../formats/synchro/synchro-input.ts';
import type { ForceOption } from '../../runtime/files/output-file.ts';
import { makeWritableFolder, withWriteErrors } from '../../runtime/files/system-errors.ts';
import { layOutText } from '../../runtime/io/text-layout.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { describeUndetectedLanes } from '../../studies/scenario/detector-links.ts';
import { buildScenario, writeScenario } from '../../studies/scenario/scenario.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { forceOption } from '../options/force-option.ts';
import { synchroOptions } from '../options/synchro-options.ts';
import { withProgress } from '../output/progress.ts';
import { printOutput } from '../output/result.ts';

interface Options extends ForceOption, SynchroInputOptions {
  readonly output?: string;
  readonly fixedTime?: true;
  readonly pedestrians: boolean;
  readonly json?: true;
}

export const scenarioCommand: DocumentedCommand = synchroOptions()
  .reduce((command, option) => command.addOption(option), new DocumentedCommand('scenario'))
  .argument('<utdf>', 'Synchro file (UTDF.csv) with lanes, volumes and timing')
  .option('--nema', 'run actuated controllers as SUMO’s NEMA programs, which is the default')
  .addOption(
    new Option('--fixed-time', 'run actuated controllers on fixed times').conflicts('nema'),
  )
  .option('--no-pedestrians', 'omit the pedestrians of the file’s PedCalls')
  .option('-o, --output <folder>', 'directory for the scenario (default: UTDF-sumo)')
  .addOption(forceOption())
  .option('--json', 'print the summary as JSON')
  .document({
    notes: [
      'The directory gets corridor.sumocfg with its network, one hour of demand and the signal ' +
        'programs. corridor.street.json records the file’s detectors and counts, and the district that `greenwave drive` runs. The command needs SUMO’s netconvert.',
      'With `--counts`, the scenario records their peak hour, which selects the plan in ' +
        '`greenwave drive --district`.',
    ],
    examples: [
      {
        does: 'Try adaptive control on one street for five minutes',
        run: `greenwave scenario examples/corridor/UTDF.csv --street "Main Street" -o main-street
greenwave drive main-street/corridor.sumocfg --until 5m`,
        needs: 'SUMO',
      },
    ],
    exits: { 0: 'the scenario was written' },
  })
  .action(async (file: string, options: Options) => {
    const { fixedTime, pedestrians, output = `${defaultDistrictName(file)}-sumo` } = options;
    await asOperatorError(() => assertNoStreetMap(file));
    const input = await withProgress(`reading ${file}`, (onProgress) =>
      readSynchroInput(file, options, onProgress),
    );
    const { tables, ids, peakHour } = input;
    const scenario = await withStudyErrors(file, input, () =>
      withProgress('routing the traffic', (onProgress) =>
        asOperatorError(() => buildScenario(tables, { ids, fixedTime, pedestrians, onProgress })),
      ),
    );
    withWriteErrors(output, () => makeWritableFolder(output));
    const files = writeScenario(output, { ...scenario, peakHour }, { force: options.force });
    const all = [...input.warnings, ...scenario.warnings];
    all.push(...describeUndetectedLanes(scenario).map((message) => ({ place: file, message })));
    // A cell may be read several times, but is reported once.
    const warnings = new Map(all.map((one) => [`warning: ${one.place}: ${one.message}\n`, one]));
    const signals = scenario.programs.map(({ light }) => light);
    const vehiclesPerHour = scenario.routes.reduce((sum, { volumeVph }) => sum + volumeVph, 0);
    if (options.json) {
      const listed = [...warnings.values()].map(toImportWarning);
      const summary = { signals, vehiclesPerHour, peakHour, files, warnings: listed };
      process.stdout.write(`${JSON.stringify(summary)}\n`);
      return;
    }
    process.stderr.write(layOutText([...warnings.keys()].join(''), 'stderr'));
    const counts = `${pluralise(signals.length, 'signal')}, ${pluralise(vehiclesPerHour, 'vehicle')} per hour`;
    printOutput(`${counts}, written to ${files.scenario}`);
    if (peakHour) printOutput(`Traffic: ${describePeakHour(peakHour)}.`);
  });

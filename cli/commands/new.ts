/**
 * `greenwave new LAYOUT`: writes a commented district file from a short description. The summary is
 * written to standard error, so that the district can be written to standard output.
 */
import { Option } from 'commander';
import type { Description } from '../../formats/intersection-design/description.ts';
import { designIntersection, type Names } from '../../formats/intersection-design/design.ts';
import { LAYOUTS } from '../../formats/intersection-design/site.ts';
import { JSON_LIMITS } from '../../protocol/district/file-limits.ts';
import { relativeSchemaPath } from '../../runtime/district/files/district-writer.ts';
import { parseBytes } from '../../runtime/files/json-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { type ForceOption, writeOutputFiles } from '../../runtime/files/output-file.ts';
import { assertWritableFile, withWriteErrors } from '../../runtime/files/system-errors.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { forceOption } from '../options/force-option.ts';
import { formatDesign, summariseDesign } from '../output/design-text.ts';
import { type OutputWriter, stdioWriter } from '../output/output-writer.ts';
import { formatTimingWarnings } from '../output/timing-warning-text.ts';

export interface NewArguments extends Description, ForceOption, Omit<Names, 'schema'> {
  readonly output?: string;
  readonly json?: boolean;
}

export const newCommand: DocumentedCommand = new DocumentedCommand('new')
  .argument('<layout>', LAYOUTS.join(', '))
  .option('--country <code>', 'country whose method gives the times: DE, GB or US (required)')
  .option('--side <side>', 'side of the road: left or right (default: that of the country)')
  .option('--speed <limit>', 'speed limit, such as 30mph or 50km/h')
  .option('--width <length>', 'width of each road from kerb to kerb, such as 7m or 24ft')
  .option('--lanes <lanes>', 'approach lanes from left to right, such as l/s/sr (default: one)')
  .option('--arms <list>', 'compass points of the arms, main road first, such as N,S,E')
  .option(
    '--arm <values>',
    'values for one arm, such as N:lanes=l/sr,speed=30,bearing=20 (repeatable)',
    (text: string, earlier: readonly string[] = []) => [...earlier, text],
  )
  .option('--crossings <arms>', 'arms with a pedestrian crossing, such as N,E, or all')
  .option('--permissive <kinds>', 'what turns may yield to: oncoming, pedestrians or all')
  .option('--setback <length>', 'distance from a stop line to the crossing or corner')
  .option('--corner-radius <length>', 'radius of the kerb at the corners')
  .option('--crossing-width <length>', 'width of a crossing, measured along the road')
  .option('--length <length>', 'shuttle: distance between the stop lines (required)')
  .option('--clearing-speed <speed>', 'shuttle: speed of the slowest road user')
  .option('--name <name>', 'name of the district (default: the layout)')
  .option('--id <id>', 'id of the intersection', 'x1')
  .option('--node <id>', 'id of its node', 'n1')
  .addOption(
    new Option('-o, --output <file>', 'output file for the district').default(
      '-',
      'standard output',
    ),
  )
  .addOption(forceOption())
  .option('--json', 'print the summary as JSON')
  .document({
    notes: [
      'Lanes use the letters l (left), s (straight on) and r (right). The keys of `--arm` are ' +
        'lanes, exits, speed, width, bearing, grade, setback and permissive. A length without a ' +
        'unit is in metres, and a speed in the unit of the country. Every value that had to be ' +
        'assumed is listed.',
      'The file is marked as unreviewed. It runs with simulated lamps, but drivers of real lamps ' +
        'refuse it until a traffic engineer has checked it and removed the mark. See ' +
        'docs/operate/intersections.md.',
    ],
    examples: [
      {
        does: 'Describe a pedestrian crossing',
        run: 'greenwave new crossing --country GB --speed 20mph --width 7m -o crossing.json',
        prints: `…
crossing: 2 signal groups, 1 conflict, 2 stages, written to crossing.json
…`,
      },
      {
        does: 'Describe a crossroads with turn lanes, crossings and a skewed arm',
        run:
          'greenwave new crossroads --country US --speed 35 --lanes l/sr --crossings all ' +
          '--permissive pedestrians --arm N:bearing=20,speed=25 -o crossroads.json',
      },
      {
        does: 'Describe road works with a single lane',
        run: 'greenwave new shuttle --country DE --speed 30 --length 80m -o shuttle.json',
      },
    ],
    exits: { 0: 'the district file was written' },
  })
  .action((layout: string, options: Omit<NewArguments, 'layout'>) =>
    runNew({ ...options, layout }),
  );

/** Runs `greenwave new`. If it throws an `OperatorError`, no file has been written. */
export const runNew = (options: NewArguments, writer: OutputWriter = stdioWriter): void => {
  const { output = '-', json = false } = options;
  if (json && output === '-') {
    throw new OperatorError(
      '--json requires -o FILE, because the district would also be written to standard output',
    );
  }
  const schema = output !== '-' && { schema: relativeSchemaPath(output) };
  const design = designIntersection(options, { ...options, ...schema });
  if (output === '-') writer.writeResult(design.text);
  else {
    withWriteErrors(output, () => assertWritableFile(output));
    writeOutputFiles([{ path: output, contents: design.text }], options);
  }
  const { list } = parseBytes(output, Buffer.from(design.text), JSON_LIMITS.district);
  for (const line of formatTimingWarnings(design.district, { detail: 'all', list })) {
    writer.writeMessage(`${line}\n`);
  }
  if (json) writer.writeResult(`${JSON.stringify(summariseDesign(design, output))}\n`);
  else writer.writeMessage(formatDesign(design, output));
};

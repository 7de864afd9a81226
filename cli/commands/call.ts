/**
 * `greenwave call`: presses the push button of a crossing, at the cabinet on this host.
 */

import { duration } from '../../runtime/durations.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { setCabinetInput } from '../../runtime/operator/cabinet-input.ts';
import { chosenIntersections } from '../options/chosen-intersections.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { districtArgument } from '../options/options.ts';

/** The longest wait for green. In milliseconds. */
const WALK_MS_MAX = 300_000;

export const callCommand: DocumentedCommand = new DocumentedCommand('call')
  .argument('<intersection>', 'intersection')
  .argument('<group>', 'signal group of the crossing')
  .addArgument(districtArgument())
  .option('--json', 'print one JSON object')
  .document({
    notes: [
      'A group with `onCall` in the district file is served only after such a call. All others have their green in every cycle anyway; then the command just waits for it. Where several nodes serve the intersection, their leader lets the crossing into a stage that is still to come.',
    ],
    examples: [
      {
        does: 'Ask for green for pedestrians at a1',
        run: 'greenwave call a1 N-ped',
        prints: `green after 11.5 s`,
      },
    ],
    exits: {
      0: 'the crossing is green',
      1: 'no green came within five minutes',
      2: 'a mistake in the command line or in a file, or no lamp driver runs on this host',
    },
  })
  .action(async (intersection: string, group: string, file: string, { json }: { json?: true }) => {
    const district = readDistrict(file);
    chosenIntersections(file, district, [intersection]);
    const walkMs = await setCabinetInput({
      district,
      input: { intersection, input: 'call', group, active: true },
      isDone: (lamps) => lamps[group] === 'green',
      limitMs: WALK_MS_MAX,
    });
    const text = walkMs === null ? 'no green came' : `green after ${duration(walkMs)}`;
    const output = json ? JSON.stringify({ intersection, group, walkMs }) : text;
    process.stdout.write(`${output}\n`);
    process.exit(walkMs === null ? 1 : 0);
  });

/**
 * `greenwave call`: places a pedestrian call at the cabinet on this host, as a push button would.
 */

import { formatDuration } from '../../runtime/durations.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { selectIntersections } from '../../runtime/files/intersection-selection.ts';
import { setCabinetInput } from '../../runtime/operator/cabinet-input.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { districtArgument } from '../options/options.ts';

/** Maximum time to wait for the pedestrian green. */
const WALK_TIMEOUT_MS = 300_000;

export const callCommand: DocumentedCommand = new DocumentedCommand('call')
  .argument('<intersection>', 'intersection id')
  .argument('<group>', 'signal group of the pedestrian crossing')
  .addArgument(districtArgument())
  .option('--json', 'print the result as JSON')
  .document({
    notes: [
      'A signal group with `onCall` in the district file is served only after a call. Other ' +
        'signal groups are served in every cycle, so for them the command only waits for the ' +
        'next green. At a shared intersection, the leader adds the pedestrian crossing to an ' +
        'upcoming stage.',
    ],
    examples: [
      {
        does: 'Request a pedestrian green at a1',
        run: 'greenwave call a1 N-ped',
        prints: `green after 11.5 s`,
      },
    ],
    exits: {
      0: 'the crossing turned green',
      1: 'the crossing did not turn green within five minutes',
      2: 'invalid arguments or input file, or no lamp driver is running on this host',
    },
  })
  .action(async (intersection: string, group: string, file: string, { json }: { json?: true }) => {
    const district = readDistrict(file);
    selectIntersections(file, district, [intersection]);
    const walkMs = await setCabinetInput({
      district,
      input: { intersection, input: 'call', group, active: true },
      isDone: (lamps) => lamps[group] === 'green',
      limitMs: WALK_TIMEOUT_MS,
    });
    const text =
      walkMs === null ? 'timed out waiting for green' : `green after ${formatDuration(walkMs)}`;
    const output = json ? JSON.stringify({ intersection, group, walkMs }) : text;
    process.stdout.write(`${output}\n`);
    process.exit(walkMs === null ? 1 : 0);
  });

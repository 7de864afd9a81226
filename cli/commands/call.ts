/**
 * `greenwave call`: places a pedestrian call at the cabinet on this host, as a push button would.
 */

import { selectIntersections } from '../../runtime/district/files/intersection-selection.ts';
import { setCabinetInputs } from '../../runtime/district/operator/cabinet-input.ts';
import { ClusterCommand, nameDistrictSource } from '../options/cluster-command.ts';
import { type OutputOptions, runOperatorCommand } from '../options/operator-command.ts';
import { formatGreenDelay } from '../output/preemption-text.ts';

/** Maximum time to wait for the pedestrian green. */
const WALK_TIMEOUT_MS = 300_000;

export const callCommand: ClusterCommand = new ClusterCommand('call', {
  toleratesMistakes: true,
  search: 'host',
})
  .argument('<intersection>', 'intersection id')
  .argument('<group>', 'signal group of the pedestrian crossing')
  .addDistrictArgument()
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
        prints: `a1 N-ped: call placed
green after 11.5 s`,
      },
    ],
    exits: {
      0: 'the crossing turned green',
      1: 'the crossing did not turn green within five minutes, or an obstacle ended the wait',
      2: 'invalid arguments or input file, or no lamp driver is running on this host',
    },
  })
  .action(
    async (
      intersection: string,
      group: string,
      file: string | undefined,
      options: OutputOptions,
    ) => {
      const district = await callCommand.selectDistrict(file, [intersection]);
      selectIntersections(nameDistrictSource(file, district), district, [intersection]);
      const input = { input: 'call', active: true, limitMs: WALK_TIMEOUT_MS } as const;
      const command = setCabinetInputs(district, [{ intersection, group }], input);
      const { result, finish } = await runOperatorCommand(command, options, {
        file,
        committed: () => `${intersection} ${group}: call placed`,
        inForce: () => 'The call is not withdrawn, and may still be served.',
      });
      const walkMs = result[0]?.greenMs ?? null;
      finish(walkMs === null ? 1 : 0, { intersection, group, walkMs }, formatGreenDelay(walkMs));
    },
  );

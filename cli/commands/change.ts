/**
 * `greenwave change`: makes a running district use the description of an intersection in a district
 * file. Prints the differences, then waits until every cabinet has changed over.
 */

import { createFlashOrderCommand } from '../../protocol/district/alarms/alarm-advice.ts';
import { findChangeRefusal } from '../../runtime/district/files/district-check.ts';
import { readDistrictFile } from '../../runtime/district/files/district-file.ts';
import { selectIntersections } from '../../runtime/district/files/intersection-selection.ts';
import {
  changeIntersection,
  proposeChange,
} from '../../runtime/district/operator/intersection-change.ts';
import type { JoinOptions } from '../../runtime/district/operator/observer.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { ClusterCommand, nameDistrictSource } from '../options/cluster-command.ts';
import { auditOptions, readDistrictState, runInDistrict } from '../options/district-connection.ts';
import { UNKNOWN_OUTCOME } from '../options/documented-command.ts';
import { createProgressPrinter } from '../options/operator-command.ts';
import { insecureOption, keyFileOption, networkOptions } from '../options/options.ts';
import { formatChangeProposal, formatChangeResult } from '../output/change-text.ts';

interface Options extends JoinOptions {
  readonly dryRun?: true;
  readonly confirm?: string;
  readonly json?: true;
}

export const changeCommand: ClusterCommand = new ClusterCommand('change', {
  adHocRefusal: 'their intersections are generated',
})
  .argument('<intersection>', 'intersection to change')
  .addDistrictArgument({ description: 'district file with the new description' })
  .option('--dry-run', 'only show the differences; needs no permission')
  .option('--confirm <code>', 'confirm a removed rule or a shortened time, with the printed code')
  .addOptions(auditOptions())
  .addOptions(networkOptions())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .option('--json', 'print the result as JSON')
  .document({
    notes: [
      'First copy the new district file to the hosts of the intersection. The command shows the ' +
        'differences from the description that the district has agreed on, and commits the new ' +
        'one. Each cabinet then ends its greens and shows all-red for the longer of the old and ' +
        'the new clearance. It is safe to run the command again. The command refuses an ' +
        'unreviewed intersection, and a hazard that the file does not accept.',
      'Changed signal groups or wiring need a flash or dark order, and a restart of the lamp ' +
        'driver. The file may also name other nodes: those that it omits are retired. See ' +
        'docs/operate/intersections.md.',
    ],
    examples: [
      {
        does: 'Compare the file’s a3 with the running district',
        run: 'greenwave change a3 districts/arterial.json --dry-run',
        prints: 'the district already has this description of a3',
      },
    ],
    exits: {
      0: 'every cabinet of the intersection runs the description, or --dry-run was given',
      1: 'pending: the change is agreed, but the named nodes do not run it yet',
      2: 'refused: nothing was changed, and the message says what to do',
      5: UNKNOWN_OUTCOME,
    },
  })
  .action(async (id: string, given: string | undefined, options: Options) => {
    const file =
      given ?? nameDistrictSource(given, await changeCommand.selectDistrict(given, [id]));
    const { district, list } = readDistrictFile(file);
    const [next] = selectIntersections(file, district, [id]);
    if (!next) throw new OperatorError(`${file} has no intersection ${id}`);
    const { dryRun, confirm } = options;
    const refusal = findChangeRefusal(next, { district, list });
    if (!dryRun && refusal !== undefined) throw new OperatorError(refusal);
    if (dryRun) {
      const { result, finish } = await readDistrictState(
        district,
        { ...options, file },
        (session) => proposeChange(session.state(), next),
      );
      const text = formatChangeProposal(result);
      const reason = refusal ?? result.unfitEdits?.join('\n');
      if (reason === undefined) return finish(0, result, text);
      const refused = `${text}\nthe change would be refused: ${reason}`;
      return finish(0, { ...result, refusal: reason }, refused);
    }
    const { result, finish } = await runInDistrict(district, options, {
      file,
      about: [id],
      suggested: [createFlashOrderCommand(id)],
      prepare: async (session) => {
        const proposal = proposeChange(session.state(), next);
        createProgressPrinter(options)(formatChangeProposal(proposal));
        const dispatch = await changeIntersection(session, { next, proposal, confirm });
        return { ...dispatch, result: () => ({ ...proposal, ...dispatch.result() }) };
      },
      committed: ({ index }) => (index === undefined ? undefined : `committed as entry ${index}`),
      inForce: ({ index }) =>
        index === undefined
          ? 'The agreed description stays in force.'
          : 'The change stays in force. To restore the previous description, repeat the change with the previous file.',
    });
    finish(result.outcome === 'pending' ? 1 : 0, result, formatChangeResult(id, result));
  });

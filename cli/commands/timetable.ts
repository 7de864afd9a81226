/**
 * `greenwave timetable`: shows when which plan begins, or gives the district another timetable than
 * the hours in its file.
 */

import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import { duration } from '../../runtime/durations.ts';
import { readDistrict, shippedDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { LEADER, timetableOf } from '../../runtime/operator/timetable-rows.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import { operatorOptions } from '../options/options.ts';
import { withDistrict } from '../options/reach-district.ts';
import { printResult } from '../output/result.ts';
import { timetableText } from '../output/timetable-text.ts';

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly set?: readonly string[];
  readonly fromFile?: true;
  readonly interface: string;
  readonly json?: true;
}

export const timetableCommand: DocumentedCommand = new DocumentedCommand('timetable')
  .argument('[district]', 'district file (default: districts/arterial.json)')
  .option(
    '--set <row>',
    'begin a plan on these days at this time, such as "mon-fri 07:00 rush"; repeat it for each',
    (row: string, rows: readonly string[] = []) => [...rows, row],
  )
  .option('--from-file', 'go back to the hours in the district file')
  .addOptions(operatorOptions())
  .document({
    notes: [
      `Plans are those of the district file; \`${LEADER}\` leaves the choice to the leader. A plan stays until the next row, also over midnight. The rows replace all that were set before, and the hours of the file on ordinary days. On holidays and dates that the file names, its hours count.`,
      'Times are in the time zone of the district. The plan changes within a minute after its time, and a plan that somebody gave by `greenwave plan` stays until `greenwave plan --automatic`.',
    ],
    examples: [
      {
        does: 'Show when which plan begins',
        run: 'greenwave timetable',
        prints: 'The hours in the district file count.…',
      },
      {
        does: 'Leave the choice to the leader at all times, and go back to the file',
        run: `greenwave timetable --set "daily 00:00 ${LEADER}"\ngreenwave timetable --from-file`,
        prints: 'agreed as entry 45 after 12 ms\nagreed as entry 46 after 12 ms',
      },
    ],
    exits: { 0: 'shown, or agreed', 2: NOT_DONE },
  })
  .action(async (file: string | undefined, options: Options) => {
    const { set, fromFile } = options;
    if (set && fromFile) throw new OperatorError('--set and --from-file exclude each other');
    const district = readDistrict(file ?? shippedDistrict);
    if (!set && !fromFile) {
      const joining = { ...options, onlyWatches: true };
      const timetable = await withDistrict(
        district,
        joining,
        async (observer) => observer.state().timetable,
      );
      printResult({ timetable: timetable ?? null }, options, () =>
        timetableText(timetable, district),
      );
      process.exit(0);
    }
    const timetable = set && timetableOf(set, district);
    const command = { kind: 'timetable.set' as const, ...(timetable && { timetable }) };
    const { index, ms } = await withDistrict(district, options, (observer) =>
      observer.commit(command),
    );
    printResult(
      { timetable: timetable ?? null, index, commitMs: ms },
      options,
      () => `agreed as entry ${index} after ${duration(ms)}`,
    );
    process.exit(0);
  });

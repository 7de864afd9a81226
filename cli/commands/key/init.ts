/** `greenwave key init`: creates the root and the first administrator of a new district. */

import { createAdHocDistrict } from '../../../runtime/district/ad-hoc/district.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { initialiseKeys } from '../../../runtime/district/keys/administration/administration.ts';
import { DocumentedCommand } from '../../options/documented-command.ts';
import { readInvocation } from '../../options/invocation.ts';
import { administratorOption, outOption } from '../../options/key-options.ts';
import { districtFileArgument } from '../../options/options.ts';
import { toIssuedJson } from '../../output/holder-json.ts';
import { formatInitialisation } from '../../output/holder-text.ts';
import { printResult } from '../../output/result.ts';

interface Options {
  readonly administrator: string;
  readonly out: string;
  readonly adHoc?: true;
  readonly json?: true;
}

export const initCommand: DocumentedCommand = new DocumentedCommand('init')
  .description('Create the root and the first administrator of a new district')
  .addArgument(districtFileArgument())
  .addOption(administratorOption())
  .addOption(outOption())
  .option('--ad-hoc', 'create the keys for ad hoc nodes, which have no district file')
  .option('--json', 'print the result as JSON')
  .document({
    notes: [
      'The root only appoints and revokes administrators, and cannot be revoked itself, so move ' +
        '`root.key` to offline storage. A district that already runs with shared keys needs ' +
        '`greenwave key migrate` instead.',
    ],
    examples: [
      {
        does: 'Create root.key and admin.key',
        run: 'greenwave key init town.json',
      },
    ],
    exits: { 0: 'the keys were created, or exist already' },
  })
  .action(async (file: string, options: Options) => {
    const district = options.adHoc ? createAdHocDistrict() : readDistrict(file);
    const keys = await initialiseKeys(district, options.administrator, options.out);
    const invocation = readInvocation(options.adHoc ? undefined : file, {});
    printResult({ keys: keys.map(toIssuedJson) }, options, () =>
      formatInitialisation(keys, invocation),
    );
  });

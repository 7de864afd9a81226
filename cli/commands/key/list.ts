/** `greenwave key list`: lists the holders of a district's keys. */

import {
  type AdministrationOptions,
  listHolders,
} from '../../../runtime/district/keys/administration/administration.ts';
import { ClusterCommand } from '../../options/cluster-command.ts';
import { offlineOption, sessionOptions } from '../../options/key-options.ts';
import { toHolderJson } from '../../output/holder-json.ts';
import { formatListing } from '../../output/holder-text.ts';
import { printResult } from '../../output/result.ts';

export const listCommand: ClusterCommand = new ClusterCommand('list', { search: 'host' })
  .description('List the keys, and name the cabinets that lack a grant or a revocation')
  .addDistrictArgument()
  .addOption(offlineOption())
  .addOptions(sessionOptions('the key of any holder'))
  .document({
    notes: [
      'A warning names each record on this computer that is damaged, because it may be a revocation.',
    ],
    examples: [
      {
        does: 'List the keys of a running district',
        run: 'greenwave key list town.json --interface 10.0.0.9 --key-file admin.key',
      },
    ],
    exits: {
      0: 'the keys were listed',
      1: 'no node responded, so only the keys that this computer knows were listed',
    },
  })
  .action(async (file: string | undefined, options: AdministrationOptions & { json?: true }) => {
    const district = await listCommand.selectDistrict(file);
    const listing = await listHolders(district, options);
    const { holders, confirmation, ...rest } = listing;
    const isReached = confirmation !== undefined;
    printResult(
      { holders: holders.map(toHolderJson), ...rest, isReached, ...confirmation },
      options,
      () => formatListing(listing, district.timeZone),
    );
    process.exit(isReached || options.offline ? 0 : 1);
  });

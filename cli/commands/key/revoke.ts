/** `greenwave key revoke`: revokes a key in the whole district. */

import { Option } from 'commander';
import {
  type AdministrationOptions,
  revokeHolder,
} from '../../../runtime/district/keys/administration/administration.ts';
import { ClusterCommand } from '../../options/cluster-command.ts';
import { offlineOption, parsePastTime, sessionOptions } from '../../options/key-options.ts';
import { toRevocationJson } from '../../output/holder-json.ts';
import { formatRevocation } from '../../output/holder-text.ts';
import { printResult } from '../../output/result.ts';

interface Options extends AdministrationOptions {
  readonly voidSince?: number;
  readonly voidAll?: true;
  readonly keepAll?: true;
  readonly dryRun?: true;
  readonly json?: true;
}

export const revokeCommand: ClusterCommand = new ClusterCommand('revoke', { search: 'host' })
  .description('Revoke a key at every node, lamp driver and gateway')
  .argument('<name>', 'name of the key, or NAME@ID if several keys have had that name')
  .addDistrictArgument()
  .addOption(
    new Option(
      '--void-since <time>',
      'void its commands of a recent period (12h), or since a local time (2026-12-24T17:30)',
    )
      .argParser(parsePastTime)
      .conflicts('voidAll'),
  )
  .option('--void-all', 'void all its commands, and its grants except those of boards')
  .addOption(
    new Option(
      '--keep-all',
      'keep its commands and grants, because nobody else has used the key',
    ).conflicts(['voidSince', 'voidAll']),
  )
  .option('--dry-run', 'only show the warnings, and what would stay valid')
  .addOption(offlineOption())
  .addOptions(sessionOptions("an administrator's key, or the root"))
  .document({
    notes: [
      'A revocation cannot be undone. It spreads from node to node without a majority, and a ' +
        'cabinet that was off gets it when it returns. Repeat the command to see who has confirmed.',
      'The output starts with a warning if the district loses its majority, or if commands become ' +
        'void because no leader was reached. `--dry-run` shows the same warnings.',
      'If the key has signed commands or grants that still count, the command lists them, and ' +
        'revokes nothing until you add `--keep-all`, `--void-since` or `--void-all`. ' +
        'A cabinet keeps a voided override that is already in force, with an alarm, until an ' +
        'operator replaces it.',
      'With `--offline`, no command stays valid, and the revocation spreads when this computer ' +
        'next contacts the district. An administrator cannot be revoked offline.',
    ],
    examples: [
      {
        does: 'Revoke the key of a stolen board',
        run: 'greenwave key revoke n3 town.json --interface 10.0.0.9 --key-file admin.key',
      },
      {
        does: 'Revoke the key on a laptop that was lost two days ago',
        run: 'greenwave key revoke ann town.json --void-since 2d --interface 10.0.0.9 --key-file admin.key',
      },
    ],
    exits: {
      0: 'every node, lamp driver and gateway has confirmed, or --dry-run was given',
      1: 'pending: the key is revoked, but those that are named have not confirmed',
      2: 'refused, or no node responded: nothing was changed',
    },
  })
  .action(async (name: string, file: string | undefined, options: Options) => {
    const district = await revokeCommand.selectDistrict(file);
    const exclusions = { sinceMs: options.voidSince, isAll: options.voidAll === true };
    const revocation = await revokeHolder(district, name, { ...options, ...exclusions });
    const json = toRevocationJson(revocation);
    printResult(json, options, () => formatRevocation(revocation, district.timeZone));
    process.exit(json.outcome === 'pending' ? 1 : 0);
  });

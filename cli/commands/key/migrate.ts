/** `greenwave key migrate` and `key disable-shared`: move a running district to holders' keys. */

import { InvalidArgumentError } from 'commander';
import { type OperatorLimits, PERMISSIONS } from '../../../protocol/cluster/operator-limits.ts';
import {
  disableSharedKeys,
  type MigrationOptions,
  migrateKeys,
} from '../../../runtime/district/keys/administration/key-migration.ts';
import type { SessionOptions } from '../../../runtime/district/keys/administration/key-session.ts';
import { ClusterCommand } from '../../options/cluster-command.ts';
import { administratorOption, outOption, sessionOptions } from '../../options/key-options.ts';
import { commaSeparatedList } from '../../options/list-option.ts';
import { toDisablingJson, toMigrationJson } from '../../output/holder-json.ts';
import { formatDisabling, formatMigration } from '../../output/migration-text.ts';
import { printResult } from '../../output/result.ts';

type Gateways = MigrationOptions['gateways'];

/** Parses `NAME=order,plan`, `NAME=order@x1,x2` or `NAME=none`. */
const parseGateway = (text: string, previous: Gateways = new Map()): Gateways => {
  const [, name, commands, intersections] = /^([^=]+)=([^@]+)(?:@(.+))?$/.exec(text) ?? [];
  if (name === undefined || commands === undefined)
    throw new InvalidArgumentError(
      'It must be like NAME=order,plan, NAME=order@x1,x2 or NAME=none.',
    );
  const listed = commaSeparatedList(['none', ...PERMISSIONS])(commands);
  const limits: OperatorLimits = {
    commands: PERMISSIONS.filter((one) => listed.includes(one)),
    ...(intersections !== undefined && { intersections: commaSeparatedList()(intersections) }),
  };
  return new Map([...previous, [name, limits]]);
};

interface Options extends Omit<MigrationOptions, 'gateways'> {
  readonly gateway?: Gateways;
  readonly json?: true;
}

const SELECTION = {
  search: 'host',
  adHocRefusal: 'they can simply be started again with keys from `greenwave key init --ad-hoc`',
} as const;

export const migrateCommand: ClusterCommand = new ClusterCommand('migrate', SELECTION)
  .description('Give every node and gateway of a district with shared keys a key of its own')
  .addDistrictArgument()
  .addOption(administratorOption())
  .addOption(outOption())
  .option(
    '--gateway <name=permissions>',
    'permissions of a gateway, such as city-10.0.0.1=order,plan, NAME=order@x1,x2 or NAME=none; ' +
      'repeatable (default: those of its restricted key)',
    parseGateway,
  )
  .option('--dry-run', 'only show the names that are announced')
  .addOptions(sessionOptions('the shared operator key, usually NAME.operator.key'))
  .document({
    notes: [
      'The command creates a root and an administrator, and grants the keys that the running ' +
        'nodes and gateways have generated. Nothing restarts, and no file is copied to a cabinet. ' +
        'Repeat it with the same options after an interruption, or when a cabinet that was off ' +
        'has returned. The shared keys work until `greenwave key disable-shared`.',
    ],
    examples: [
      {
        does: 'Migrate a district',
        run: 'greenwave key migrate town.json --interface 10.0.0.9 --key-file town.operator.key',
      },
    ],
    exits: {
      0: 'every node, lamp driver and gateway has confirmed, or --dry-run was given',
      1: 'pending: those that are named were refused, or have not confirmed',
      2: 'refused, or no node responded: nothing was changed',
    },
  })
  .action(async (file: string | undefined, options: Options) => {
    const gateways = options.gateway ?? new Map();
    const migration = await migrateKeys(await migrateCommand.selectDistrict(file), {
      ...options,
      gateways,
    });
    const json = toMigrationJson(migration);
    printResult(json, options, () => formatMigration(migration, json.outcome));
    process.exit(json.outcome === 'pending' ? 1 : 0);
  });

export const disableSharedCommand: ClusterCommand = new ClusterCommand('disable-shared', SELECTION)
  .description('End a migration: refuse the node key, the operator key and all restricted keys')
  .addDistrictArgument()
  .option(
    '--without <names>',
    'do not wait for these nodes or gateways; any that has no grant is locked out',
    commaSeparatedList(),
  )
  .addOptions(sessionOptions("an administrator's key"))
  .document({
    notes: [
      'The command refuses until every node, lamp driver and gateway has confirmed the migration. ' +
        'It cannot be undone, so first give every person a key with `greenwave key add`. Overrides, ' +
        'plans and descriptions that the shared keys have signed stay valid.',
    ],
    examples: [
      {
        does: 'Disable the shared keys',
        run: 'greenwave key disable-shared town.json --interface 10.0.0.9 --key-file admin.key',
      },
    ],
    exits: {
      0: 'every node, lamp driver and gateway refuses the shared keys',
      1: 'pending: the shared keys are disabled, but those that are named have not confirmed',
      2: 'refused, or no node responded: nothing was changed',
    },
  })
  .action(async (file: string | undefined, options: SessionOptions & { json?: true }) => {
    const district = await disableSharedCommand.selectDistrict(file);
    const disabling = await disableSharedKeys(district, options);
    const json = toDisablingJson(disabling);
    printResult(json, options, () => formatDisabling(disabling, district.timeZone));
    process.exit(json.outcome === 'pending' ? 1 : 0);
  });

/** `greenwave key add`: creates the key of a board, a person, a gateway or an administrator. */

import { Option } from 'commander';
import { ROLES } from '../../../protocol/cluster/key-records.ts';
import { PERMISSIONS } from '../../../protocol/cluster/operator-limits.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { withAllAdHocNodes } from '../../../runtime/district/ad-hoc/district.ts';
import {
  type AdministrationOptions,
  addHolders,
} from '../../../runtime/district/keys/administration/administration.ts';
import type { GrantRequest } from '../../../runtime/district/keys/administration/key-issuing.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { ClusterCommand } from '../../options/cluster-command.ts';
import {
  offlineOption,
  outOption,
  parseFutureTime,
  sessionOptions,
} from '../../options/key-options.ts';
import { commaSeparatedList } from '../../options/list-option.ts';
import { toHolderJson, toIssuedJson } from '../../output/holder-json.ts';
import { formatAddition } from '../../output/holder-text.ts';
import { printResult } from '../../output/result.ts';

interface Options extends AdministrationOptions {
  readonly allBoards?: true;
  readonly board?: readonly string[];
  readonly person?: readonly string[];
  readonly gateway?: readonly string[];
  readonly administrator?: readonly string[];
  readonly commands?: readonly string[];
  readonly intersection?: readonly string[];
  readonly expires?: number;
  readonly out: string;
  readonly json?: true;
}

const WITHOUT_PERMISSIONS = ['allBoards', 'board', 'administrator'];

const assertKnown = (kind: string, ids: readonly string[], known: readonly string[]): void => {
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown === undefined) return;
  throw new OperatorError(
    `the district file has no ${kind} ${unknown}; it has ${known.join(', ')}`,
  );
};

const buildRequests = (district: District, options: Options): GrantRequest[] | 'all boards' => {
  const { allBoards, commands, intersection, expires } = options;
  const roles = ROLES.filter((role) => options[role]);
  if (roles.length + (allBoards ? 1 : 0) !== 1) {
    throw new OperatorError(
      'choose one of --all-boards, --board, --person, --gateway and --administrator',
    );
  }
  const [role] = roles;
  if (role === undefined) return 'all boards';
  const ids = district.intersections.map(({ id }) => id);
  const nodes = district.intersections.flatMap(nodesOf);
  const names = [...new Set(options[role])];
  assertKnown('intersection', intersection ?? [], ids);
  assertKnown('node', options.board ?? [], nodes);
  const node = names.find((name) => role !== 'board' && nodes.includes(name));
  if (node !== undefined)
    throw new OperatorError(`${node} is the id of a node: use --board, or choose another name`);
  return names.map((name) => ({
    name,
    role,
    ...(commands && {
      commands: PERMISSIONS.filter((one) => commands.includes(one) || commands.includes('all')),
    }),
    ...(intersection && { intersections: ids.filter((id) => intersection.includes(id)) }),
    ...(expires !== undefined && { expiresMs: expires }),
  }));
};

export const addCommand: ClusterCommand = new ClusterCommand('add', { search: 'host' })
  .description('Create the key of a board, a person, a gateway or an administrator')
  .addDistrictArgument()
  .option('--all-boards', 'add every node of the district file that has no valid key')
  .option('--board <ids>', 'add the boards with these node ids', commaSeparatedList())
  .option('--person <names>', 'add people', commaSeparatedList())
  .option('--gateway <names>', 'add gateways, such as `greenwave city`', commaSeparatedList())
  .option('--administrator <names>', 'add administrators; needs the root', commaSeparatedList())
  .addOption(
    new Option(
      '--commands <list>',
      `permissions: all, or some of ${PERMISSIONS.join(', ')} (default: read-only)`,
    )
      .argParser(commaSeparatedList(['all', ...PERMISSIONS]))
      .conflicts(WITHOUT_PERMISSIONS),
  )
  .addOption(
    new Option('--intersection <list>', 'restrict the permissions to these intersections')
      .argParser(commaSeparatedList())
      .conflicts(WITHOUT_PERMISSIONS),
  )
  .addOption(
    new Option(
      '--expires <time>',
      'for a person: refuse commands after a duration (7d) or from a local time (2026-12-24T17:30)',
    )
      .argParser(parseFutureTime)
      .conflicts([...WITHOUT_PERMISSIONS, 'gateway']),
  )
  .addOption(outOption())
  .addOption(offlineOption())
  .addOptions(sessionOptions("an administrator's key, or the root to add an administrator"))
  .document({
    notes: [
      'Each key is written to NAME.key, with mode 600. It works at once, even if the district was ' +
        'not reached, because a holder presents its own grant. Move the file to its holder over a ' +
        'secure channel such as scp, and keep no copy.',
    ],
    examples: [
      {
        does: 'Create the keys of all boards before the installation',
        run: 'greenwave key add town.json --all-boards --offline --key-file admin.key',
      },
      {
        does: 'Let a contractor give overrides and clear latches at x3 for one week',
        run: 'greenwave key add town.json --person ann --commands order,clear --intersection x3 --expires 7d --key-file admin.key',
      },
      {
        does: 'Appoint a second administrator',
        run: 'greenwave key add town.json --administrator bob --key-file root.key',
      },
    ],
    exits: { 0: 'the keys were created, or exist already' },
  })
  .action(async (file: string | undefined, options: Options) => {
    const district = withAllAdHocNodes(await addCommand.selectDistrict(file));
    const addition = await addHolders(district, buildRequests(district, options), options);
    const json = {
      keys: addition.keys.map(toIssuedJson),
      skipped: addition.skipped.map(toHolderJson),
      isStored: addition.isStored,
      isDelivered: addition.isDelivered,
    };
    printResult(json, options, () => formatAddition(addition, district.timeZone));
    process.exit(0);
  });

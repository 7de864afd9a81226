/**
 * `greenwave recover`: makes one remaining node the only voter of a new cluster, offline, after a
 * majority of the district's voters is lost for good. The other nodes join that cluster when they
 * meet it.
 */

import type { Store } from '../../actors/storage.ts';
import { intersectionOf } from '../../protocol/district/queries.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { namedKeyring } from '../../runtime/keys/keyring.ts';
import { openStoreThatIs } from '../../runtime/store/level-store.ts';
import { type Holding, holdingOf, recovered } from '../../runtime/store/new-group.ts';
import { assertOperatorOf } from '../../runtime/store/operator-key-pin.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { keyFileOption } from '../options/options.ts';

interface Options {
  readonly data: string;
  readonly yes?: true;
  readonly byFile?: true;
  readonly keyFile?: string;
  readonly insecure?: true;
  readonly json?: true;
}

export const recoverCommand: DocumentedCommand = new DocumentedCommand('recover')
  .argument('<district>', 'district file')
  .argument('<node>', 'the node whose store it is; it must not be running')
  .requiredOption('--data <dir>', 'folder of the store')
  .option('--yes', 'do it; without this, only show what the store holds')
  .option(
    '--by-file',
    'start with the timing of the district file, not with what `greenwave contract` put in force',
  )
  .addOption(keyFileOption())
  .option('--insecure', 'do without the key of the operators, if it is lost')
  .option('--json', 'print one JSON object')
  .document({
    notes: [
      'First run it without `--yes` on every node that is left, and choose the node whose log ends latest: in the highest term, and there at the highest entry. Run it with `--yes` on that one only, then start all nodes as usual. The others empty their stores and join; their lamps go on as after any restart. What the log holds beyond its snapshot is kept, though it may never have been committed. What was committed and is not in this store is lost.',
      'Never do this while most voters are only unreachable. They would continue on their own, then give up all they agreed on when they meet the recovered cluster.',
      'If the node ran with `--key-file`, `--yes` takes the key of the operators: name it with `--key-file`.',
      '`--by-file` is for changes that no running district can make: stop all nodes, change all files, recover one store this way, and start all.',
    ],
    examples: [
      {
        does: 'Show what the store of a stopped node holds',
        run: 'greenwave recover districts/arterial.json n1 --data store/n1',
      },
    ],
    exits: { 0: 'shown, or done' },
  })
  .action(async (file: string, node: string, options: Options) => {
    const district = readDistrict(file);
    if (!intersectionOf(district, node)) throw new OperatorError(`${file} has no node ${node}`);
    if (options.yes) assertOperatorOf(options.data, namedKeyring(district.name, options), options);
    const result = await recover(node, options);
    process.stdout.write(
      `${options.json ? JSON.stringify(result) : textOf(node, result, options)}\n`,
    );
  });

interface RecoveryResult extends Holding {
  readonly store: string;
  /** The new cluster and store, if the store was recovered. */
  readonly recovered?: { readonly group: string; readonly store: string };
}

/** Returns what the store holds and, with `yes`, makes it a cluster of its own. */
export const recover = async (
  node: string,
  { data, yes, byFile }: Options,
): Promise<RecoveryResult> => {
  let fail = (_: Error) => {};
  const failed = new Promise<never>((_, reject) => {
    fail = reject;
  });
  const store = await openStoreThatIs(data, (message) => fail(new OperatorError(message)));
  try {
    const holding = { ...holdingOf(store.recovered), store: store.id };
    if (holding.group === '' && !store.recovered.ballot?.accepted) {
      throw new OperatorError(
        `${data} holds no group, so there is nothing to recover: start ${node}`,
      );
    }
    if (!yes) return holding;
    return {
      ...holding,
      recovered: await Promise.race([startNewGroup(node, store, byFile), failed]),
    };
  } finally {
    await store.close();
  }
};

const startNewGroup = (node: string, from: Store, isByFile = false) =>
  new Promise<{ group: string; store: string }>((resolve) => {
    let now = { group: '', store: '' };
    from.reset(
      (store) => {
        const { group, puts } = recovered(from.recovered, { node, store }, isByFile);
        now = { group, store };
        return puts;
      },
      () => resolve(now),
    );
  });

const textOf = (node: string, result: RecoveryResult, { data }: Options): string => {
  const { group, generation, lastTerm, lastIndex, snapshotIndex, voters, members, plan } = result;
  const names = (list: readonly string[]) => (list.length === 0 ? 'none' : list.join(' '));
  const held = [
    `${data} held of ${node}:`,
    `  group    ${group === '' ? 'none, but a ballot that was under way' : group} (generation ${generation})`,
    `  log      up to entry ${lastIndex} of term ${lastTerm}; committed for sure up to ${snapshotIndex}`,
    `  voters   ${names(voters.map((voter) => voter.node))}`,
    `  members  ${names(members)}`,
    `  plan     ${plan ?? 'none'}`,
  ];
  const next = result.recovered
    ? `It is group ${result.recovered.group} now, with ${node} as its only voter. Start ${node}, then the others.`
    : `Nothing was changed. With --yes ${node} begins generation ${generation + 1} as its only voter.`;
  return [...held, next].join('\n');
};

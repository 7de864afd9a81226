/** `greenwave retire`: removes nodes or intersections from the roster of a running district. */

import { Option } from 'commander';
import type { State } from '../../protocol/district/log/log-commands.ts';
import type { Invocation } from '../../protocol/suggested-command.ts';
import { isAdHoc } from '../../runtime/district/ad-hoc/district.ts';
import {
  assertAdministrator,
  listRetiredKeys,
  revokeBoards,
} from '../../runtime/district/keys/administration/administration.ts';
import { KeyReports, KeySession } from '../../runtime/district/keys/administration/key-session.ts';
import type { Dispatch } from '../../runtime/district/operator/command-runner.ts';
import {
  connectDirectly,
  type DistrictSession,
} from '../../runtime/district/operator/district-session.ts';
import type { JoinOptions, Observer } from '../../runtime/district/operator/observer.ts';
import {
  commitRetirement,
  previewRetirement,
  resolveRetirement,
  waitUntilInformed,
} from '../../runtime/district/operator/retirement.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { formatLocalCommand } from '../../runtime/io/local-command.ts';
import type { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { loadKeyring } from '../../runtime/keys/keyring.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { auditOptions, findUserName, readDistrictState } from '../options/district-connection.ts';
import { UNKNOWN_OUTCOME } from '../options/documented-command.ts';
import { readInvocation } from '../options/invocation.ts';
import { KEY_WAIT_S } from '../options/key-options.ts';
import { runOperatorCommand, warn } from '../options/operator-command.ts';
import { insecureOption, keyFileOption, networkOptions } from '../options/options.ts';
import {
  formatRetirement,
  formatRetirementOutcome,
  type RetirementReport,
} from '../output/retirement-text.ts';

interface Options extends JoinOptions {
  readonly kind?: 'node' | 'intersection';
  readonly by?: string;
  readonly dryRun?: true;
  readonly json?: true;
}

/** A retirement that was interrupted or pending has left the key of its board valid. */
const warnOfRetiredKeys = (
  keyring: Keyring | undefined,
  state: State,
  invocation: Invocation,
): void => {
  for (const label of keyring ? listRetiredKeys(keyring, state) : []) {
    printError(
      `warning: ${label} is a valid key of a retired node; unless it is the key of a replacement, ` +
        `run ${formatLocalCommand({ name: 'key revoke', operands: [label] }, invocation)}`,
    );
  }
};

export const retireCommand: ClusterCommand = new ClusterCommand('retire')
  .argument('<ids>', 'node or intersection to remove, or several separated by commas')
  .addDistrictArgument()
  .addOption(
    new Option('--kind <kind>', 'needed if an id names both').choices(['node', 'intersection']),
  )
  .option('--dry-run', 'only show what would be removed; needs no permission')
  .addOptions(auditOptions())
  .addOptions(networkOptions())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .option('--json', 'print the result as JSON')
  .document({
    notes: [
      'An intersection is removed with its nodes, its description, its orders and its part of the ' +
        'plan. A node is removed with its vote, and its intersection stays for a replacement.',
      'The nodes may be running or not. A retired node that runs ends its greens and flashes. ' +
        'It joins again only with an empty data directory.',
      'With keys, the command needs an administrator, and also revokes the keys of the retired ' +
        'boards. It names the cabinets that have not confirmed that yet. A retired cabinet that ' +
        'is cut off learns of its retirement from the revocation, when its link returns.',
    ],
    examples: [
      {
        does: 'Show what retiring a6 would remove',
        run: 'greenwave retire a6 --dry-run',
        prints: 'would retire intersection a6, node n6',
      },
    ],
    exits: {
      0: 'done, or --dry-run was given',
      1: 'pending: the retirement is committed, but the named nodes still vote',
      2: 'refused: nothing was changed, and the message says what to do',
      5: UNKNOWN_OUTCOME,
    },
  })
  .action(async (ids: string, file: string | undefined, options: Options) => {
    const { dryRun = false, kind } = options;
    const district = await retireCommand.selectDistrict(file, ids.split(','));
    const keyring = loadKeyring(district.name, options.interface, options);
    if (keyring?.holder && !dryRun) assertAdministrator(keyring, 'retire');
    const invocation = readInvocation(file, options);
    const preview = (session: DistrictSession) => {
      warnOfRetiredKeys(keyring, session.state(), invocation);
      const retirement = resolveRetirement(session.state(), ids.split(','), kind);
      return { retirement, effect: previewRetirement(session.state(), retirement) };
    };
    if (dryRun) {
      const { result, finish } = await readDistrictState(
        district,
        { ...options, file, keyring },
        preview,
      );
      return finish(0, result.effect, formatRetirement(result.effect));
    }
    const reports = new KeyReports();
    const prepare = async (
      session: DistrictSession<Observer>,
    ): Promise<Dispatch<RetirementReport>> => {
      const { retirement, effect } = preview(session);
      const dispatch = await commitRetirement(session, retirement);
      let keys: RetirementReport['keys'];
      const followUp = async () => {
        if (keyring?.registry.root === undefined) return;
        // A node whose vote is still needed keeps its key.
        const { voting } = dispatch.result();
        const nodes = effect.nodes.filter((node) => !voting.includes(node));
        await waitUntilInformed(session, nodes);
        const link = { observer: session.client, reports };
        const keySession = new KeySession(district, keyring, link, {
          ...options,
          wait: KEY_WAIT_S,
        });
        keys = await revokeBoards(keySession, { nodes, retired: effect.nodes });
      };
      return {
        ...dispatch,
        followUp,
        result: () => ({ ...effect, ...dispatch.result(), ...(keys && { keys }) }),
      };
    };
    const user = options.by ?? findUserName();
    const connect = connectDirectly(district, {
      ...options,
      user,
      keyring,
      onEvent: reports.record,
    });
    const { result, finish } = await runOperatorCommand({ connect, prepare }, options, {
      file,
      committed: formatRetirement,
      inForce: () =>
        'The retirement stays in force. A retired node joins again only with an empty data directory.',
    });
    if (keyring?.holder && !result.keys)
      warn('the retirement is in force, but its keys may still be valid; see greenwave key list');
    finish(
      result.outcome === 'pending' ? 1 : 0,
      result,
      formatRetirementOutcome(result, invocation, { isAdHoc: isAdHoc(district) }),
    );
  });

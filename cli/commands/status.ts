/**
 * `greenwave status`: listens on the network and prints the status that the nodes
 * report. The command is a passive observer: it takes no part in consensus and does not become a
 * cluster member.
 */

import { styleText } from 'node:util';
import type { Command } from 'commander';
import type { NatsOptions } from '../../gateways/city/client/connection.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { completeObstacle, formatObstacle } from '../../protocol/district/status/obstacle.ts';
import { withAllAdHocNodes } from '../../runtime/district/ad-hoc/district.ts';
import { shippedDistrict } from '../../runtime/district/files/district-file.ts';
import { computeStatus, isIsolated } from '../../runtime/district/operator/district-status.ts';
import { ReceivedStatuses } from '../../runtime/district/operator/received-statuses.ts';
import { type Survey, surveyNodes } from '../../runtime/district/operator/status-survey.ts';
import {
  findRosterWarnings,
  findStatusWarnings,
} from '../../runtime/district/operator/status-warnings.ts';
import { layOutText } from '../../runtime/io/text-layout.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { multicastAdvice } from '../../runtime/multicast-advice.ts';
import type { NetworkOptions } from '../../runtime/network-options.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { readInvocation } from '../options/invocation.ts';
import { natsOptions } from '../options/nats-options.ts';
import { insecureOption, keyFileOption, networkOptions, parseSeconds } from '../options/options.ts';
import { printResult } from '../output/result.ts';
import { formatStatusLines, formatStatusSummary } from '../output/status-text.ts';

/**
 * Default time to listen for nodes. Nodes send three heartbeats per second and an announcement
 * every five seconds, so this is long enough to receive both.
 */
const LISTEN_S = 5.5;
const FULL_HINT = 'Add --full for control modes, times to green and every cause of an alarm.';

interface Options extends KeyOptions, NetworkOptions, Partial<NatsOptions> {
  readonly for: number;
  readonly full?: true;
  readonly json?: true;
}

export const statusCommand: ClusterCommand = new ClusterCommand('status', {
  toleratesMistakes: true,
  search: 'once',
})
  .addDistrictArgument()
  .addOptions(networkOptions())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .addOptions(natsOptions(false))
  .option(
    '--for <seconds>',
    'time to listen on the network; without this option, less if every node has reported; ignored with --nats',
    parseSeconds,
    LISTEN_S,
  )
  .option('--full', 'on a terminal, print every section, and every cause of the alarms')
  .option('--json', 'print the status as JSON')
  .document({
    notes: [
      'The command ends after a few heartbeats if every node of the file and of the roster has ' +
        'reported, and all follow one leader. On a narrow link, it also waits beyond `--for` for ' +
        'reports that are still arriving.',
      'On a terminal, the output shows the nodes, and whatever is wrong or overridden. With ' +
        '`--full`, or through a pipe, it also has the local time, the start-up status, the ' +
        'control modes, the intersections that the leader does not retime, the times to green, ' +
        'and every cause of the alarms.',
      'φ is the failure detector’s suspicion level for a node; peers suspect the node when ' +
        'φ reaches 8. It is missing for a follower that sends no heartbeats to commands. `contract` identifies the cluster configuration, the timing parameters ' +
        'that all nodes of a district share.',
    ],
    examples: [
      {
        does: 'Show the nodes on this machine, with all details',
        run: 'greenwave status --full',
        prints: `…
Cluster … of arterial: 6 nodes, leader n2, term 1, commit 12
contract …
voters …; tolerates 2 failures
┌──────┬──────────────┬──────────┬──────┬────────┬─────┬────────────────┐
│ node │ intersection │ role     │ term │ commit │ φ   │ address        │
├──────┼──────────────┼──────────┼──────┼────────┼─────┼────────────────┤
│ n1   │ a1           │ follower │ 1    │ 12     │ 0   │ 127.0.0.1:6001 │
…`,
      },
    ],
    exits: { 0: 'at least one node was found', 1: 'no node was found' },
  })
  .action(async (file: string | undefined, options: Options, command: Command) => {
    const district = await statusCommand.selectDistrict(file);
    // If no district file was given, also show other districts that use the same multicast address.
    const isDefault = file === undefined || file === shippedDistrict;
    const mayEndEarly = command.getOptionValueSource('for') === 'default';
    const surveyed = await survey(district, { ...options, asksAll: isDefault, mayEndEarly });
    const { received, warnings: surveyWarnings, rejections, silenceAdvice } = surveyed;
    const computed = computeStatus(received, isDefault ? undefined : district, district);
    // Without a file, a suggested command would address the default district instead of the one found.
    const isOther =
      isDefault &&
      computed.nodes.length > 0 &&
      computed.nodes.every((one) => one.district !== district.name);
    const invocation = readInvocation(isOther ? 'FILE' : file, options, district);
    const obstacles = computed.obstacles.map((one) => completeObstacle(one, invocation));
    const status = { ...computed, obstacles };
    const warnings = [
      // Programs look here for a lost majority.
      ...status.obstacles.filter(({ intersection }) => !intersection).map(formatObstacle),
      ...surveyWarnings,
      ...findStatusWarnings(received, status.nodes),
      ...findRosterWarnings(received, status),
    ];
    const isRejected = rejections.length > 0;
    const needsAdvice = options.nats === undefined && !isRejected && isIsolated(status);
    const advice = needsAdvice
      ? [multicastAdvice(options.interface, district.discovery, options.peers)]
      : [];
    if (silenceAdvice && status.nodes.length === 0) advice.push(silenceAdvice);
    const isBrief = process.stdout.isTTY === true && !options.full;
    printResult({ ...status, warnings: [...warnings, ...rejections, ...advice] }, options, () => {
      const text = [
        ...formatStatusLines(status, {
          district: withAllAdHocNodes(district),
          isRejected,
          isBrief,
          invocation,
        }),
        ...[...warnings, ...rejections].map((warning) => styleText('yellow', warning)),
        ...advice,
        ...(isBrief && status.nodes.length > 0 ? [styleText('dim', FULL_HINT)] : []),
      ].join('\n');
      const fitsScreen = isBrief && layOutText(text).split('\n').length < process.stdout.rows;
      return [text, ...(fitsScreen ? [] : formatStatusSummary(status))].join('\n');
    });
    if (status.nodes.length === 0) process.exitCode = 1;
    // Exit explicitly, so that SIGINT or SIGTERM ends the command before the listening time has
    // elapsed.
    process.exit();
  });

/**
 * Collects the status of the nodes: from the gateway with `--nats`, otherwise by listening on the
 * network.
 */
const survey = async (
  district: District,
  options: Options & { readonly asksAll: boolean; readonly mayEndEarly: boolean },
): Promise<Survey> => {
  const { nats } = options;
  if (nats === undefined) return surveyNodes(district, { ...options, forMs: options.for * 1000 });
  const { fetchRemoteNodeStatus: nodesOver } = await import(
    '../../gateways/city/client/remote-access.ts'
  );
  const known = new ReceivedStatuses();
  for (const message of await nodesOver(district, { ...options, nats })) known.record(message);
  return { received: known, warnings: [], rejections: [] };
};

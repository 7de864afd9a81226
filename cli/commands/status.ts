/**
 * `greenwave status`: listens for a while and prints what the nodes on the network report. It does
 * not take part: it makes no promises, does not vote and is in no node's view.
 */

import pc from 'picocolors';
import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { readDistrict, shippedDistrict } from '../../runtime/files/district-file.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { multicastAdvice } from '../../runtime/multicast-advice.ts';
import { computeStatus, isIsolated } from '../../runtime/operator/district-status.ts';
import { HeardNodes } from '../../runtime/operator/heard-nodes.ts';
import { type Survey, surveyNodes } from '../../runtime/operator/status-survey.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { natsOptions } from '../options/nats-options.ts';
import {
  districtArgument,
  insecureOption,
  interfaceOption,
  keyFileOption,
  seconds,
} from '../options/options.ts';
import { printResult } from '../output/result.ts';
import { statusLines } from '../output/status-text.ts';

/**
 * Heartbeats come three times a second and announcements every five seconds, so this is long enough
 * to receive both.
 */
const LISTEN_S = 5.5;

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly interface: string;
  readonly for: number;
  readonly json?: true;
}

export const statusCommand: DocumentedCommand = new DocumentedCommand('status')
  .addArgument(districtArgument())
  .addOption(interfaceOption())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .addOptions(natsOptions(false))
  .option('--for <seconds>', 'how long to listen, without --nats', seconds, LISTEN_S)
  .option('--json', 'print one JSON object')
  .document({
    notes: [
      'φ is how much the silence of a node speaks for its failure; from 8 on the others suspect it. The contract is the timing that all nodes of a district share. Below stand the times to green, what is wrong now, and what intersections do by order, if anything.',
    ],
    examples: [
      {
        does: 'Show the nodes on this machine',
        run: 'greenwave status',
        prints: `Group … of arterial: 6 nodes, leader n2, term 1, commit 12
contract …
┌──────┬──────────────┬────────┬──────┬────────┬─────┬────────────────┐
│ node │ intersection │ role   │ term │ commit │ φ   │ address        │
├──────┼──────────────┼────────┼──────┼────────┼─────┼────────────────┤
│ n1   │ a1           │ backup │ 1    │ 12     │ 0   │ 127.0.0.1:6001 │
…`,
      },
    ],
    exits: { 0: 'at least one node answered', 1: 'nobody answered' },
  })
  .action(async (file: string, options: Options) => {
    const district = readDistrict(file);
    const { known, warnings, rejections } = await survey(district, options);
    // Without a file, districts of other names at the same address are shown too.
    const status = computeStatus(known, file === shippedDistrict ? undefined : district);
    const isRejected = rejections.length > 0;
    const needsAdvice = options.nats === undefined && !isRejected && isIsolated(status);
    const advice = needsAdvice ? [multicastAdvice(options.interface, district.discovery)] : [];
    printResult({ ...status, warnings: [...warnings, ...rejections, ...advice] }, options, () =>
      [
        ...[...warnings, ...rejections].map((warning) => pc.yellow(warning)),
        ...statusLines(status, { district, isRejected }),
        ...advice,
      ].join('\n'),
    );
    if (status.nodes.length === 0) process.exitCode = 1;
    // A stop signal must not wait for the rest of the listening time.
    process.exit();
  });

/** Asks the gateway with `--nats`, and otherwise listens on the network. */
const survey = async (district: District, options: Options): Promise<Survey> => {
  const { nats } = options;
  if (nats === undefined) return surveyNodes(district, { ...options, forMs: options.for * 1000 });
  const { nodesOver } = await import('../../integrations/nats/client/remote-access.ts');
  const known = new HeardNodes();
  for (const message of await nodesOver(district, { ...options, nats })) known.record(message);
  return { known, warnings: [], rejections: [] };
};

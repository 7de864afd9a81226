/** Starts a district of real node processes for a test, and waits until it has committed a plan. */

import type { DistrictFile } from '../../protocol/district/district.ts';
import type { Fact } from '../../protocol/district/events/event.ts';
import { firstNodePort } from '../ports.ts';
import type { Process, Sandbox } from './processes.ts';

export interface RunningDistrict {
  readonly district: DistrictFile;
  readonly file: string;
  readonly lamps: Process;
  readonly nodes: ReadonlyMap<string, Process>;
  readonly leader: string;
  /** Restarts a node with its existing store. */
  readonly start: (node: string) => Process;
}

/**
 * Starts each node as a process with its own store, and starts one lamp driver process for all
 * intersections.
 */
export const startDistrict = async (
  sandbox: Sandbox,
  district: DistrictFile,
  /** Returns additional command-line arguments for a node. */
  extraArgs: (node: string) => readonly string[] = () => [],
): Promise<RunningDistrict> => {
  const file = sandbox.file(`${district.name}.json`, district);
  const lamps = sandbox.start('lamps', file, '--json');
  await lamps.until('lamps', () => lamps.lines.length > 0);
  const start = (node: string) => {
    const data = sandbox.path(`${district.name}-${node}`);
    const options = ['--json', '--data', data, '--port', `${firstNodePort}`];
    return sandbox.start('node', file, node, ...options, ...extraArgs(node));
  };
  const ids = district.intersections.map(({ node }) => node ?? '');
  const nodes = new Map(ids.map((id) => [id, start(id)]));
  const all = [...nodes.values()];
  for (const node of all) {
    const peers = ids.filter((id) => nodes.get(id) !== node);
    await node.until('all peers in the view', () => peers.every((id) => viewOf(node).has(id)));
    await node.fact(
      'replica.committed',
      ({ command }) =>
        command.kind === 'plan.adopt' && command.plan.intersections.length === ids.length,
    );
  }
  const first = all[0] as Process;
  await first.fact('election.elected');
  // Use the latest election result, because the first leader may already have been replaced on a
  // busy host.
  const leaders = first.lines.flatMap((line) =>
    line.kind === 'fact' && line.event.type === 'election.elected' ? [line.event.leader] : [],
  );
  const leader = leaders.at(-1) ?? '';
  return { district, file, lamps, nodes, start, leader };
};

/** Waits until the node's membership view contains `count` peers. */
export const waitForPeers = (node: Process, count: number) =>
  node.until(`${count} peers in the view`, () => viewOf(node).size === count);

export const viewOf = ({ lines }: Process): Set<string> => {
  const view = new Set<string>();
  for (const line of lines) {
    if (line.kind !== 'fact') continue;
    if (line.event.type === 'membership.joined') view.add(line.event.peer);
    if (line.event.type === 'membership.left') view.delete(line.event.peer);
  }
  return view;
};

export const isPlan = ({ command }: Extract<Fact, { type: 'replica.committed' }>) =>
  command.kind === 'plan.adopt';

/** True for `term.open`, the first entry that a new leader commits. */
export const opensTerm = ({ command }: Extract<Fact, { type: 'replica.committed' }>) =>
  command.kind === 'term.open';

/** Decides from their reports which nodes, lamp drivers and gateways have stored all key records. */

import { listRetirableNodes } from '../../../../machines/cluster/commands/roster.ts';
import type { InboundMessageOf } from '../../../../protocol/district/events/event.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../../protocol/district/queries.ts';
import type { District } from '../../../../protocol/district/resolved-district.ts';
import type { KeyRegistry } from '../../../keys/holders/key-registry.ts';
import { listValidHolders } from './holder-names.ts';

export type KeyReport = InboundMessageOf<'keys.report'>;

export interface Party {
  readonly kind: 'node' | 'driver' | 'gateway';
  /** For a lamp driver, the id of its node. */
  readonly name: string;
}

export interface Confirmation {
  readonly confirmed: readonly Party[];
  readonly unconfirmed: readonly Party[];
}

/** Lists the nodes of the district file and of the roster, without those that are retired. */
export const listDistrictNodes = (district: District, state: State): string[] => {
  const retired = new Set(state.retired?.map(({ node }) => node));
  const described = [...district.intersections, ...intersectionsOf(state)].flatMap(nodesOf);
  const nodes = [...listRetirableNodes(state), ...described.filter((id) => !retired.has(id))];
  return [...new Set(nodes)].sort();
};

/** A board whose keys are all revoked can no longer report. */
const isLockedOut = ({ holders }: KeyRegistry, node: string): boolean => {
  const keys = holders.filter(({ role, name }) => role === 'board' && name === node);
  return keys.length > 0 && keys.every(({ isRevoked }) => isRevoked);
};

export const computeConfirmation = (
  registry: KeyRegistry,
  nodes: readonly string[],
  reports: readonly KeyReport[],
): Confirmation => {
  const { digest } = registry;
  const current = reports.filter((report) => report.digest === digest);
  const holders = listValidHolders(registry);
  const reportingBoards = holders.filter(
    ({ role, name }) => role === 'board' && reports.some(({ from }) => from === name),
  );
  const boards = [...new Set([...nodes, ...reportingBoards.map(({ name }) => name)])]
    .filter((name) => !isLockedOut(registry, name))
    .flatMap((name): [Party, boolean][] => {
      const report = current.find(({ from }) => from === name);
      return [
        [{ kind: 'node', name }, report !== undefined],
        [{ kind: 'driver', name }, report?.driver === digest],
      ];
    });
  const gateways = holders
    .filter(({ role }) => role === 'gateway')
    .map(({ name, key }): [Party, boolean] => [
      { kind: 'gateway', name },
      current.some((report) => report.key === key),
    ]);
  const select = (wanted: boolean) =>
    [...boards, ...gateways].filter(([, is]) => is === wanted).map(([party]) => party);
  return { confirmed: select(true), unconfirmed: select(false) };
};

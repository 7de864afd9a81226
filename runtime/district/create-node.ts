/**
 * The public `createNode`. It wraps the transport so that a node ignores echoes of its own
 * multicast messages, and gives the leader's search a process of its own.
 */

import { createNode as assembleNode } from '../../actors/district/node/node.ts';
import type { GreenwaveNode, NodeOptions } from '../../actors/district/node/node-types.ts';
import { withoutEchoes } from '../../transport/echo-filter.ts';
import { startSearchProcess } from './io/search-process.ts';

/**
 * Creates a node from a transport, a store and a lamp driver connection. The node does nothing
 * until you call `start`. To run a node with this host's network, disk and lamp driver, use
 * `runNode` instead.
 *
 * @param options The node's id, its district and its I/O.
 * @returns The node, not yet started.
 * @throws `ConfigError` if the id is invalid or the district does not contain it.
 * @example
 * ```ts
 * const district = readDistrict('district.json');
 * const node = createNode({
 *   id: 'n1',
 *   district,
 *   transport: udpTcp({ discovery: district.discovery }),
 *   store: volatileStore({ id: newStoreId(), incarnation: newIncarnation() }),
 *   lamps: lampsAt({ door: { path: cabinetSocket(district, 'I1') } }),
 * });
 * node.start();
 * ```
 */
export const createNode = (options: NodeOptions): GreenwaveNode =>
  assembleNode({
    startSearch: startSearchProcess,
    ...options,
    transport: withoutEchoes(options.transport),
  });

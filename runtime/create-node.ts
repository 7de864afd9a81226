/** The public `createNode`: a node whose transport drops the echoes of its own multicast messages. */
import { createNode as assembleNode } from '../actors/node.ts';
import type { GreenwaveNode, NodeOptions } from '../actors/node-types.ts';
import { withoutEchoes } from '../transport/echo-filter.ts';

/**
 * Creates a node from a transport, a store and a lamp driver connection. Call `start` to run it.
 *
 * @throws A `ConfigError` if the id is invalid or the district does not contain it.
 */
export const createNode = (options: NodeOptions): GreenwaveNode =>
  assembleNode({ ...options, transport: withoutEchoes(options.transport) });

/**
 * A node with all that it can tell. The page makes its nodes without forecasts, which it loads when
 * somebody wants to see them.
 */
import {
  createNode as createPlainNode,
  type GreenwaveNode,
  type NodeOptions,
} from '../actors/node.ts';
import { foresight } from '../actors/observability/foresight.ts';
import { decode } from '../protocol/cluster/codec.ts';
import { withoutEchoes } from '../transport/echo-filter.ts';

/** Creates a node that runs at once. `node.stop` ends it. */
export const createNode = (options: NodeOptions): GreenwaveNode =>
  createPlainNode({ foresight, decode, ...options, transport: withoutEchoes(options.transport) });

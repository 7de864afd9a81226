/** Derives the supervisor machine's input from a node's options and its recovered store. */

import { toPlanFile } from '../../../machines/district/commands/plan-sources.ts';
import type { NodeInput } from '../../../machines/district/input/node-input.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { NODE_FEATURES } from '../../../protocol/district/log/features.ts';
import {
  countExpectedNodes,
  forcedMsMax,
  intersectionOf,
  nodesOf,
} from '../../../protocol/district/queries.ts';
import { createClusterInput, DEFAULT_EXPECT_MS } from '../../node/assembly.ts';
import type { Verifier } from '../command-verification/command-verifier.ts';
import { hasUnverifiedOrder } from '../command-verification/unverified-orders.ts';
import type { NodeOptions } from './node-types.ts';

export const createNodeInput = (
  options: NodeOptions,
  { file, verifier }: { file?: Intersection; verifier?: Verifier } = {},
): NodeInput => {
  const { id, district } = options;
  const intersection = intersectionOf(district, id) ?? null;
  return {
    ...createClusterInput(
      options,
      NODE_FEATURES.filter((feature) => !options.lacks?.some((one) => one === feature)),
    ),
    expect: countExpectedNodes(district),
    ...(district.expect === undefined && { expectForMs: DEFAULT_EXPECT_MS }),
    ...(options.omitsHistory && { omitsHistory: true }),
    intersection,
    ...(options.agreed && { agreed: options.agreed.intersection }),
    ...(file && options.agreed && { description: { file, agreed: options.agreed } }),
    peers: district.intersections.flatMap(nodesOf).filter((node) => node !== id),
    ...(options.waitForDistrict && { waitForDistrict: true }),
    ...(options.mayHaveRealLamps && { mayHaveRealLamps: true }),
    ...(options.districtWaitMs !== undefined && { districtWaitMs: options.districtWaitMs }),
    links: [...district.links, ...(district.borders ?? [])].filter(({ from, to }) =>
      [from, to].includes(intersection?.id ?? ''),
    ),
    planFile: toPlanFile(district),
    forcedMsMax: forcedMsMax(district),
    // An external controller has no lamp driver, and falls back on its own program.
    ...(district.fallbackCycle && !options.signalControl && { fallbackCycle: true }),
    ...(verifier && {
      storedOrders: verifier.storedOrders,
      hasUnverifiedOrder: hasUnverifiedOrder(verifier.followed),
    }),
  };
};

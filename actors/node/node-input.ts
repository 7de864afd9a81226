/** Derives the supervisor machine's input from a node's options and its recovered store. */

import type { NodeInput } from '../../machines/node-input.ts';
import type { Stored } from '../../machines/stored-state.ts';
import { PROTOCOL_VERSION } from '../../protocol/cluster/codec.ts';
import { VOLATILE_STORE } from '../../protocol/cluster/roster.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { NODE_FEATURES } from '../../protocol/district/log/features.ts';
import {
  countExpectedNodes,
  forcedMsMax,
  intersectionOf,
  nodesOf,
} from '../../protocol/district/queries.ts';
import { resolveSchedule } from '../../protocol/district/schedule.ts';
import type { Verifier } from '../district/command-verification/command-verifier.ts';
import { hasUnverifiedOrder } from '../district/command-verification/unverified-orders.ts';
import type { NodeOptions } from '../district/node/node-types.ts';

/** Covers a network that starts later than the nodes, such as radio links after a power cut. */
const DEFAULT_EXPECT_MS = 120_000;

/** Drops a stored cluster configuration (`contract`) that belongs to another cluster. */
const withoutForeignContract = ({ contract, ...stored }: Stored): Stored => ({
  ...stored,
  contract: contract && contract.group === stored.group?.group ? contract : null,
});

export const createNodeInput = (
  options: NodeOptions,
  { file, verifier }: { file?: Intersection; verifier?: Verifier } = {},
): NodeInput => {
  const { id, district, store } = options;
  const stored = withoutForeignContract(store.recovered);
  const intersection = intersectionOf(district, id) ?? null;
  return {
    id,
    incarnation: store.incarnation,
    outbids: options.outbids ?? 0,
    store: store.id,
    district: district.name,
    contract: {
      timing: stored.contract?.contract.timing ?? district.timing,
      discovery: district.discovery,
    },
    filed: district.timing,
    versions: [PROTOCOL_VERSION, PROTOCOL_VERSION],
    features: [
      ...NODE_FEATURES.filter((feature) => !options.lacks?.some((one) => one === feature)),
      ...(store.isVolatile ? [VOLATILE_STORE] : []),
    ],
    expect: countExpectedNodes(district),
    ...(district.expect === undefined && { expectForMs: DEFAULT_EXPECT_MS }),
    ...(options.founders !== undefined && { founders: options.founders }),
    isObserver: options.isObserver ?? false,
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
    filedPlans: resolveSchedule(district),
    ...(district.plans.length > 0 && {
      filedIntersections: district.intersections.map((one) => one.id),
    }),
    forcedMsMax: forcedMsMax(district),
    // An external controller has no lamp driver, and falls back on its own program.
    ...(district.fallbackCycle && !options.signalControl && { fallbackCycle: true }),
    stored,
    ...(verifier && {
      storedOrders: verifier.storedOrders,
      hasUnverifiedOrder: hasUnverifiedOrder(verifier.followed),
    }),
  };
};

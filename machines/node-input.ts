/** The input of a node's supervisor, and the parts of it that several child machines receive. */

import type { Contract, Timing } from '../protocol/cluster/timing.ts';
import type { Intersection, Link } from '../protocol/district/district.ts';
import type { ConfiguredPlan } from '../protocol/district/plan.ts';
import { replayLog } from './cluster/consensus/stored-log.ts';
import type { AgreedDescription } from './district/description/description-choice.ts';
import type { StoredOrders } from './district/orders/stored-orders.ts';
import { findStoredEnd } from './district/replicated-state/log-replay.ts';
import type { Stored } from './stored-state.ts';

/** Input of `nodeMachine`: the node's identity, configuration and persisted state. */
export interface NodeInput {
  readonly id: string;
  /** Incarnation number, which increases with every start of this node. */
  readonly incarnation: number;
  /**
   * Number of times that this process has restarted the node because a higher incarnation was
   * reported.
   */
  readonly outbids: number;
  /**
   * Id of the node's store. A node that has lost its disk gets a new store id and counts as a
   * different voter.
   */
  readonly store: string;
  readonly district: string;
  /**
   * The cluster configuration to start with: the one in the store if there is one, otherwise the
   * one in the district file.
   */
  readonly contract: Contract;
  /** Timing parameters from the district file. */
  readonly filed: Timing;
  /** Oldest and newest protocol version that the node supports. */
  readonly versions: readonly [number, number];
  /** The features that the node announces (`protocol/district/log/features.ts`). Defaults to all. */
  readonly features?: readonly string[];
  /** Expected number of nodes at cluster bootstrap. */
  readonly expect: number;
  /** If `expect` is only a default, how long the bootstrap waits for a majority of it. */
  readonly expectForMs?: number;
  /** How many nodes must agree on a cluster that holds an application's state, and never merges. */
  readonly founders?: number;
  /** True if the node follows the cluster without becoming a member. */
  readonly isObserver: boolean;
  readonly omitsHistory?: boolean;
  readonly intersection: Intersection | null;
  /** The description that the district has agreed on, if it differs from `intersection`. */
  readonly agreed?: Intersection;
  /** The descriptions from which `intersection` was selected. Both default to `intersection`. */
  readonly description?: { readonly file: Intersection; readonly agreed: AgreedDescription };
  /** The other nodes of the district file. */
  readonly peers?: readonly string[];
  /** True if the node neither follows an unconfirmed description nor bootstraps a cluster. */
  readonly waitForDistrict?: boolean;
  /** True if the node asks its lamp driver whether an empty store may mean a lost order. */
  readonly mayHaveRealLamps?: boolean;
  /** How long a node with an unconfirmed description listens for its district. */
  readonly districtWaitMs?: number;
  /**
   * The streets to and from the node's intersection. A link that crosses a district border has a
   * `district` field.
   */
  readonly links: readonly Link[];
  /** Signal plans from the district file, with its timetable as their `hours`. */
  readonly filedPlans: readonly ConfiguredPlan[];
  /** The ids of the intersections in the district file. */
  readonly filedIntersections?: readonly string[];
  /** Maximum duration of an operator override that forces a sensor or an input, in milliseconds. */
  readonly forcedMsMax?: number;
  /** True if the node arms its lamp driver with a fallback cycle. */
  readonly fallbackCycle?: boolean;
  /** State loaded from the node's store. */
  readonly stored: Stored;
  /** The stored overrides that the cabinet has verified. Defaults to all of its intersection. */
  readonly storedOrders?: StoredOrders;
  /** True if the stored log has a flash or dark override that the cabinet must wait for. */
  readonly hasUnverifiedOrder?: boolean;
}

/** Such a cluster has no operator, so it has further rules that keep a leader. */
export const isApplicationMember = ({ isObserver, intersection }: NodeInput): boolean =>
  !isObserver && intersection === null;

export const baseInput = ({ id, store, contract }: NodeInput) => ({
  id,
  store,
  timing: contract.timing,
});

export const intersectionInput = ({ id, intersection }: NodeInput) => ({ id, intersection });

export const storedStateInput = ({ stored: { log } }: NodeInput) => ({
  state: replayLog(log).state,
  storedEnd: findStoredEnd(log),
});

/** The input of a node's supervisor, and the parts of it that several child machines receive. */

import type { Intersection, Link } from '../../../protocol/district/district.ts';
import { findStoredEnd } from '../../cluster/consensus/stored-log.ts';
import type { MemberInput } from '../../cluster/member/member-input.ts';
import type { PlanFile } from '../commands/plan-sources.ts';
import type { AgreedDescription } from '../description/description-choice.ts';
import type { StoredOrders } from '../orders/stored-orders.ts';
import { replayLog } from '../replicated-state/log-replay.ts';
import type { Stored } from './stored-state.ts';

/** Input of `nodeMachine`: the node's identity, configuration and persisted state. */
export interface NodeInput extends MemberInput {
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
  /** The plans and the schedule of the district file. */
  readonly planFile: PlanFile;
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

export const intersectionInput = ({ id, intersection }: NodeInput) => ({ id, intersection });

export const storedStateInput = ({ stored: { log } }: NodeInput) => ({
  state: replayLog(log).state,
  storedEnd: findStoredEnd(log),
});

/** The context of the statechart in `startup.ts`, and the pure functions that read it. */
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import type { LogPosition } from '../../cluster/consensus/log.ts';
import type { Answer } from './peer-answers.ts';
import { NO_ROLL_CALL, type RollCall } from './roll-call.ts';
import {
  followsFileIfAlone,
  needsSupplier,
  type StatusFacts,
  type StatusInput,
} from './startup-status.ts';

export interface StartupInput extends StatusInput {
  readonly id: string;
  readonly store: string;
  /** Distinguishes the roll calls of this incarnation from earlier ones. */
  readonly incarnation?: number;
  readonly district: string;
  readonly intersection: Intersection | null;
  /** The other nodes of the district file. */
  readonly peers: readonly string[];
  readonly hasStoredLog: boolean;
  /** The members in the stored log. */
  readonly storedRoster: readonly Voter[];
  /** The stored remaining time of each override that has a duration, in milliseconds. */
  readonly countdowns: Readonly<Record<string, number>>;
  /** True if the verifier waits for a flash or dark override to be replaced or ended. */
  readonly hasUnverifiedOrder?: boolean;
  readonly districtWaitMs: number;
  /** True if the store started empty, and its node has not yet been released with a lamp driver. */
  readonly isUnused?: boolean;
}

export interface Context extends Omit<StartupInput, keyof StatusInput>, StatusFacts {
  readonly cluster: string;
  /** True if this incarnation took part in bootstrapping its cluster. */
  readonly isFounder: boolean;
  /** The peers that have announced themselves. */
  readonly announced: readonly string[];
  /** Every cluster that was announced, until the log shows that it has merged. */
  readonly sighted: readonly string[];
  readonly answers: readonly Answer[];
  /** True if this node is not the only source of its cluster's log. */
  readonly isLogFromPeer: boolean;
  /** True if the applied log contains the node's intersection. */
  readonly logHasIntersection: boolean;
  /** True once the applied log has confirmed the description. */
  readonly isConfirmed: boolean;
  readonly applied: LogPosition;
  /** The leader's term and commit index. */
  readonly target: LogPosition | null;
  /** Whether the node follows a flash or dark order, and whether that outlasts the wait for the log. */
  readonly lampOrder: 'none' | 'ending' | 'lasting';
  readonly silentRequests: number;
  readonly rollCall: RollCall;
  /** Absent until the lamp driver has identified itself. */
  readonly lamps?: 'real' | 'simulated';
}

export const createContext = (input: StartupInput): Context => {
  const { status: storeStatus = 'unverified', ...rest } = input;
  return {
    ...rest,
    storeStatus,
    hasShownGreen: false,
    cluster: '',
    isFounder: false,
    announced: [],
    sighted: [],
    answers: [],
    isLogFromPeer: !input.hasStoredLog,
    logHasIntersection: false,
    isConfirmed: storeStatus === 'verified',
    applied: { index: 0, term: 0 },
    target: null,
    lampOrder: 'none',
    silentRequests: 0,
    rollCall: NO_ROLL_CALL,
  };
};

/** A leader's commit index is final only once it covers an entry of the leader's own term. */
export const isCurrent = ({ applied, target }: Context): boolean =>
  target !== null && applied.term === target.term && applied.index >= target.index;

export const hasContact = ({ sighted, cluster, isFounder }: Context): boolean =>
  sighted.some((other) => !(isFounder && other === cluster));

export const hasAnswered = (context: Context, other: string): boolean =>
  context.answers.some(({ cluster }) => cluster === other) ||
  (other === context.cluster && (context.isFounder || isCurrent(context)));

/** True if a peer whose log contains the intersection has reported its description and overrides. */
const hasOrdersFromPeer = (context: Context): boolean => {
  const { answers, cluster, isLogFromPeer, logHasIntersection } = context;
  if (isLogFromPeer && logHasIntersection && isCurrent(context)) return true;
  return answers.some((one) => one.orders && (isLogFromPeer || one.cluster !== cluster));
};

/**
 * True if the node may be a replacement board at real lamps, and so must not start alone. A shared
 * intersection needs a peer for every green anyway.
 */
export const needsPeer = (context: Context): boolean => {
  const { isUnused, lamps, peers, intersection, storeStatus } = context;
  if (!isUnused || lamps !== 'real' || !followsFileIfAlone(storeStatus)) return false;
  return peers.length > 0 && intersection !== null && !isShared(intersection);
};

/** Only a node of the file counts, because an operator's command also announces itself. */
export const lacksPeer = (context: Context): boolean =>
  needsPeer(context) && !context.announced.some((node) => context.peers.includes(node));

export const mayStart = (context: Context): boolean =>
  !needsSupplier(context.storeStatus) || hasOrdersFromPeer(context);

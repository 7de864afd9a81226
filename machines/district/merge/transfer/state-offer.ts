/**
 * Release 0.3.0 transfers a node's whole state in one message, `merge.offer`, instead of in parts.
 * This file builds such an offer for its leaders, and translates the offers of its nodes into parts.
 */
import type { InboundMessageOf } from '../../../../protocol/cluster/event.ts';
import type { CommandRecord, State } from '../../../../protocol/cluster/log-commands.ts';
import { FOLLOWED_MAX } from '../../../../protocol/cluster/merge-record.ts';
import { omit } from '../../../../protocol/collections.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { operatorPlanOf } from '../../commands/plan-ids.ts';
import type { StoredCountdowns } from '../../orders/countdowns.ts';
import { toValues } from '../../registers/register-values.ts';
import type { ReceivedPart } from './part-entry.ts';
import { buildParts, type Source } from './state-transfer.ts';

/** What one TCP frame holds besides the other fields of the message. */
const OFFER_BYTES_MAX = 250_000;

/** Returns the state that an offer carries. */
export const buildOfferedState = ({ state, lacksFiles }: Source): State => {
  const rest = omit(state, ['timescales', 'entered', 'rights', 'plan', 'registers']);
  const plan = operatorPlanOf(state);
  return { ...rest, voters: [], ...(lacksFiles && { members: [] }), ...(plan && { plan }) };
};

export const exceedsOffer = (
  source: Source,
  countdowns: StoredCountdowns,
  bytesMax = OFFER_BYTES_MAX,
): boolean => {
  const text = JSON.stringify([buildOfferedState(source), countdowns]);
  return new TextEncoder().encode(text).length > bytesMax;
};

/** Divides an offer into parts. Its commands have no signatures, so with keys, all are unverified. */
export const splitOffer = (offer: InboundMessageOf<'merge.offer'>): ReceivedPart[] => {
  const { group, version, countdowns, receivedAtMs } = offer;
  const { registers: _, ...state } = offer.state;
  return buildParts({ ...version, group, state }, { countdowns }).map((part) => ({
    ...part,
    group,
    receivedAtMs,
    isInherited: true,
    ...(offer.unverified && {
      unverified: [...offer.unverified, ...part.records.map(({ id }) => id)],
    }),
  }));
};

/**
 * Returns the held commands that a node follows, which its request does not say: those that its
 * cluster has transferred for its intersection.
 */
export const inferFollowed = (
  held: readonly CommandRecord[],
  group: string,
  own: Intersection | undefined,
): string[] =>
  toValues(held)
    .filter(({ target, version }) => target[1] === own?.id && version[0]?.cluster === group)
    .map(({ id }) => id)
    .slice(0, FOLLOWED_MAX);

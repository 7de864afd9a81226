/**
 * Authorises the orders that a district receives from the control centre.
 *
 * An attacker who controls an intermediate NATS server can record, delay and replay an order. The
 * gateway therefore issues a nonce for each order (`number` on the wire), and the operator signs
 * the nonce together with the command, the district name and a lifetime. A nonce is valid only
 * once. The lifetime starts when the nonce is issued and is measured on the gateway's monotonic
 * clock, so wall-clock time is irrelevant.
 */
import {
  type Command,
  commandSchema,
  isOperators,
  nameSchema,
  type State,
} from '../../protocol/cluster/log-commands.ts';
import {
  limitAgainst,
  limitAgainstAcknowledging,
  type OperatorLimits,
} from '../../protocol/cluster/operator-limits.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import { type Static, Type } from '../../protocol/schema.ts';
import { tokenSchema } from './questions.ts';

/** Maximum lifetime of an order. */
export const LIFETIME_MS_MAX = 30_000;
/** Maximum number of outstanding nonces. */
const NUMBERS_MAX = 10_000;

const acknowledgementSchema = Type.Object({
  kind: Type.Literal('alarm.acknowledge'),
  about: Type.String({ maxLength: 200 }),
  by: nameSchema,
});
export type Ordered = Command | Static<typeof acknowledgementSchema>;

export const signedOrderSchema = Type.Object({
  id: tokenSchema,
  gateway: tokenSchema,
  number: tokenSchema,
  district: nameSchema,
  lifetimeMs: Type.Integer({ minimum: 1, maximum: LIFETIME_MS_MAX }),
  command: Type.Unsafe<Ordered>(Type.Union([commandSchema, acknowledgementSchema])),
  proof: Type.Optional(Type.String({ maxLength: 100 })),
  /** The grant that specifies the signing key's permissions, if it is a limited key. */
  grant: Type.Optional(Type.String({ maxLength: 10_000 })),
});
export type SignedOrder = Static<typeof signedOrderSchema>;

/**
 * Builds the text that an operator signs. The prefix `city.order` separates it from all other
 * signed operator messages.
 */
export const orderWord = ({
  number,
  district,
  lifetimeMs,
  command,
}: Pick<SignedOrder, 'number' | 'district' | 'lifetimeMs' | 'command'>): string =>
  `city.order ${canonicalJson({ number, district, lifetimeMs, command })}`;

/** The district's keys, as held by the gateway. */
export interface DeskKeys {
  readonly hasOperators: boolean;
  /** True if nodes accept orders that this gateway signs. */
  readonly isOperator: boolean;
  /** The permissions of the gateway's own key, if it is a limited key. */
  readonly limits?: OperatorLimits | undefined;
  /**
   * Verifies a signature and returns the signer's permissions. Returns undefined if no operator
   * signed the text.
   */
  signerOf(
    word: string,
    proof: string,
    grant?: string,
  ): { readonly limits?: OperatorLimits } | undefined;
}

interface DeskOptions {
  readonly district: string;
  readonly keys: DeskKeys | undefined;
  /** True if unsigned orders are accepted when the district has no operator key. */
  readonly isOpen: boolean;
  /** Generates an unpredictable random string. */
  readonly nonce: () => string;
}

interface Given {
  readonly atMs: number;
  isUsed: boolean;
}

export class OrderDesk {
  readonly #options: DeskOptions;
  /** Outstanding nonces, oldest first. */
  readonly #given = new Map<string, Given>();

  constructor(options: DeskOptions) {
    this.#options = options;
  }

  /**
   * Returns the reason why this gateway rejects all signed or all unsigned orders, or undefined if
   * it accepts them.
   */
  objection(isSigned: boolean): string | undefined {
    const { keys, isOpen, district } = this.#options;
    if (!keys?.hasOperators) {
      if (isOpen) return undefined;
      return (
        `${district} has no operator key, so its gateway is read-only. Create keys for the district ` +
        '(greenwave key), or start greenwave city with --unsigned-orders to accept orders from anyone'
      );
    }
    if (!keys.isOperator) {
      return (
        `the gateway of ${district} is read-only because it has no key to sign orders: create one ` +
        'with greenwave key limit, and pass it to greenwave city with --key-file'
      );
    }
    if (isSigned) return undefined;
    return `${district} accepts only signed orders: specify an operator key with --key-file`;
  }

  /** Issues a nonce for one order. Returns undefined if too many nonces are outstanding. */
  number(nowMs: number): string | undefined {
    for (const [number, { atMs }] of this.#given) {
      if (nowMs - atMs <= LIFETIME_MS_MAX) break;
      this.#given.delete(number);
    }
    if (this.#given.size >= NUMBERS_MAX) return undefined;
    const number = this.#options.nonce();
    this.#given.set(number, { atMs: nowMs, isUsed: false });
    return number;
  }

  /**
   * Returns the reason for rejecting an order, or undefined if it is authorised. An order with a
   * valid signature consumes its nonce.
   */
  refusal(order: SignedOrder, { nowMs, state }: { nowMs: number; state: State }) {
    const { district, keys } = this.#options;
    const { number, lifetimeMs, command, proof, grant } = order;
    const objection = this.objection(proof !== undefined);
    if (objection !== undefined) return objection;
    if (order.district !== district)
      return `the order is addressed to ${order.district}, but this district is ${district}`;
    const signer = keys?.hasOperators
      ? keys.signerOf(orderWord(order), proof ?? '', grant)
      : { limits: undefined };
    if (!signer) return `the order has no valid signature from an operator of ${district}`;
    const given = this.#given.get(number);
    if (!given) {
      return 'unknown nonce: it has expired, or this gateway did not issue it';
    }
    if (given.isUsed) return 'replayed order: its nonce has already been used';
    given.isUsed = true;
    const agoMs = nowMs - given.atMs;
    if (agoMs > lifetimeMs) {
      return `the order expired: it arrived after ${seconds(agoMs)}, but its lifetime was ${seconds(lifetimeMs)}`;
    }
    if (!isFromOutside(command)) return `${command.kind} is not an operator command`;
    const limit = signer.limits && limitOf(signer.limits, command, state);
    if (limit !== undefined) return limit;
    // Also check the gateway's own key: the nodes would reject a command that it does not permit.
    const own = keys?.limits && limitOf(keys.limits, command, state);
    return own && `the key of the gateway of ${district} does not permit this command: ${own}`;
  }
}

const seconds = (ms: number): string => `${Math.round(ms / 100) / 10} s`;

/** True for commands that operators may send. Only nodes may propose the other log commands. */
const isFromOutside = (command: Ordered): boolean =>
  command.kind === 'alarm.acknowledge' || command.kind === 'preempt.clear' || isOperators(command);

const limitOf = (
  limits: OperatorLimits,
  command: Ordered,
  { preemptions = [] }: State,
): string | undefined => {
  if (command.kind === 'alarm.acknowledge') return limitAgainstAcknowledging(limits);
  if (command.kind !== 'preempt.clear') return limitAgainst(limits, command);
  // A key that may call a preemption at an intersection may also clear it.
  const call = preemptions.find(({ id }) => id === command.id);
  return call && limitAgainst(limits, { ...call, kind: 'preempt.call' });
};

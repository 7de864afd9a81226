/**
 * Decides which orders from the centre count in this district.
 *
 * Whoever runs a server on the way can record an order, hold it back, and say it again. So the
 * district gives a number for each order, and the operator signs it together with the order, the
 * district and a lifetime. A number is good once. The lifetime begins when the number is given, by
 * the district's own clock, which only ever goes forward: the time of day does not matter.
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

/** The longest lifetime of an order. In milliseconds. */
export const LIFETIME_MS_MAX = 30_000;
/** The most numbers that are good at one time. */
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
  /** What the operators allow the key that has signed, if it is not their own. */
  grant: Type.Optional(Type.String({ maxLength: 10_000 })),
});
export type SignedOrder = Static<typeof signedOrderSchema>;

/** The text that an operator signs. No other word of an operator begins like this. */
export const orderWord = ({
  number,
  district,
  lifetimeMs,
  command,
}: Pick<SignedOrder, 'number' | 'district' | 'lifetimeMs' | 'command'>): string =>
  `city.order ${canonicalJson({ number, district, lifetimeMs, command })}`;

/** The keys of the district, as the gateway has them. */
export interface DeskKeys {
  readonly hasOperators: boolean;
  /** Whether nodes take orders that this gateway signs. */
  readonly isOperator: boolean;
  /** What the gateway's own key may order, if not everything. */
  readonly limits?: OperatorLimits | undefined;
  /** Who signed the text: undefined if no operator did. */
  signerOf(
    word: string,
    proof: string,
    grant?: string,
  ): { readonly limits?: OperatorLimits } | undefined;
}

interface DeskOptions {
  readonly district: string;
  readonly keys: DeskKeys | undefined;
  /** Orders count without a signature, where the district has no key of operators. */
  readonly isOpen: boolean;
  /** A new random text that nobody can guess. */
  readonly nonce: () => string;
}

interface Given {
  readonly atMs: number;
  isUsed: boolean;
}

export class OrderDesk {
  readonly #options: DeskOptions;
  /** By number, the oldest first. */
  readonly #given = new Map<string, Given>();

  constructor(options: DeskOptions) {
    this.#options = options;
  }

  /** Why no order of somebody who can sign, or cannot, would count here. */
  objection(isSigned: boolean): string | undefined {
    const { keys, isOpen, district } = this.#options;
    if (!keys?.hasOperators) {
      if (isOpen) return undefined;
      return `${district} has no key of operators, so anybody could order: its gateway only tells. Give the district keys (greenwave key), or start greenwave city with --unsigned-orders`;
    }
    if (!keys.isOperator) {
      return `the gateway of ${district} has no key to order with, and only tells: make it one with greenwave key limit, and name it with --key-file of greenwave city`;
    }
    if (isSigned) return undefined;
    return `${district} takes signed orders only: name the operator’s key with --key-file`;
  }

  /** A number for one order, or undefined while too many are good. */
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

  /** Why the order does not count, or undefined if it does: then its number is used up. */
  refusal(order: SignedOrder, { nowMs, state }: { nowMs: number; state: State }) {
    const { district, keys } = this.#options;
    const { number, lifetimeMs, command, proof, grant } = order;
    const objection = this.objection(proof !== undefined);
    if (objection !== undefined) return objection;
    if (order.district !== district) return `it is for ${order.district}, and this is ${district}`;
    const signer = keys?.hasOperators
      ? keys.signerOf(orderWord(order), proof ?? '', grant)
      : { limits: undefined };
    if (!signer) return `no operator of ${district} has signed it like this`;
    const given = this.#given.get(number);
    if (!given) {
      return 'its number is not good: this gateway did not give it, or too long ago';
    }
    if (given.isUsed) return 'it was said before, and an order counts once';
    given.isUsed = true;
    const agoMs = nowMs - given.atMs;
    if (agoMs > lifetimeMs) {
      return `it came after ${seconds(agoMs)}, and was good for ${seconds(lifetimeMs)}`;
    }
    if (!isFromOutside(command)) return `${command.kind} is nothing that operators order`;
    const limit = signer.limits && limitOf(signer.limits, command, state);
    if (limit !== undefined) return limit;
    // The nodes would refuse it.
    const own = keys?.limits && limitOf(keys.limits, command, state);
    return own && `the gateway of ${district} has a key that does not suffice: ${own}`;
  }
}

const seconds = (ms: number): string => `${Math.round(ms / 100) / 10} s`;

/** The log has other commands, too, which only nodes give. */
const isFromOutside = (command: Ordered): boolean =>
  command.kind === 'alarm.acknowledge' || command.kind === 'preempt.clear' || isOperators(command);

const limitOf = (
  limits: OperatorLimits,
  command: Ordered,
  { preemptions = [] }: State,
): string | undefined => {
  if (command.kind === 'alarm.acknowledge') return limitAgainstAcknowledging(limits);
  if (command.kind !== 'preempt.clear') return limitAgainst(limits, command);
  // Whoever may call for green may end it there.
  const call = preemptions.find(({ id }) => id === command.id);
  return call && limitAgainst(limits, { ...call, kind: 'preempt.call' });
};

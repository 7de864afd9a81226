/**
 * Authorises the operator commands that a district receives from the control centre.
 * An attacker who controls an intermediate NATS server can record, delay and replay a command. The
 * gateway therefore issues a nonce for each command (`number` on the wire), and the operator signs
 * the nonce together with the command, the district name and a lifetime. A nonce is valid only
 * once. The lifetime starts when the nonce is issued and is measured on the gateway's monotonic
 * clock, so wall-clock time matters only for a person's key that expires.
 */
import { type Audit, MAIN_KEY_NAME, readAudit, readReason } from '../../protocol/cluster/audit.ts';
import { certifiedKeyOf, findKeyProblem, type Holder } from '../../protocol/cluster/key-records.ts';
import { nameSchema } from '../../protocol/cluster/log-commands.ts';
import {
  findAcknowledgeViolation,
  type OperatorLimits,
} from '../../protocol/cluster/operator-limits.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import {
  findCancelViolation,
  findLimitViolation,
  isOperatorCommand,
} from '../../protocol/district/log/command-traits.ts';
import { decodeCommand } from '../../protocol/district/log/decoded-command.ts';
import {
  type Command,
  commandSchema,
  type State,
} from '../../protocol/district/log/log-commands.ts';
import { type Static, Type } from '../../protocol/schema.ts';
import { formatSeconds } from '../../protocol/time-span.ts';
import { tokenSchema } from './queries.ts';

/** Maximum lifetime of a signed operator command. */
export const LIFETIME_MS_MAX = 30_000;
/** Maximum number of outstanding nonces. */
const NONCES_MAX = 10_000;

const acknowledgementSchema = Type.Object({
  kind: Type.Literal('alarm.acknowledge'),
  about: Type.String({ maxLength: 200 }),
  by: nameSchema,
  /** The kind of alarm. By default, all alarms of the subject are acknowledged. */
  alarm: Type.Optional(Type.String({ maxLength: 64 })),
});
export type RemoteCommand = Command | Static<typeof acknowledgementSchema>;

export const signedOrderSchema = Type.Object({
  id: tokenSchema,
  gateway: tokenSchema,
  number: tokenSchema,
  district: nameSchema,
  lifetimeMs: Type.Integer({ minimum: 1, maximum: LIFETIME_MS_MAX }),
  command: Type.Unsafe<RemoteCommand>(Type.Union([commandSchema, acknowledgementSchema])),
  proof: Type.Optional(Type.String({ maxLength: 100 })),
  /** The certificate of the signing key. The shared keys' operator key has none. */
  grant: Type.Optional(Type.String({ maxLength: 10_000 })),
});
export type SignedOrder = Static<typeof signedOrderSchema>;

/**
 * Builds the text that an operator signs. The prefix `city.order` provides domain separation from
 * all other signed operator messages.
 */
export const buildSignedText = ({
  number,
  district,
  lifetimeMs,
  command,
}: Pick<SignedOrder, 'number' | 'district' | 'lifetimeMs' | 'command'>): string =>
  `city.order ${canonicalJson({ number, district, lifetimeMs, command })}`;

/** The district's cryptographic keys that the gateway holds. */
export interface GatewayKeys {
  readonly hasOperators: boolean;
  /** True if nodes accept operator commands that this gateway signs. */
  readonly isOperator: boolean;
  /** The permissions of the gateway's own key, if they are limited. */
  readonly limits?: OperatorLimits | undefined;
  readonly registry: { find(key: string): Holder | undefined };
  /**
   * Verifies a signature and returns the signer's permissions. Returns undefined if no operator
   * signed the text.
   */
  verifySigner(
    text: string,
    proof: string,
    grant?: string,
  ): { readonly limits?: OperatorLimits; readonly keyName?: string } | undefined;
}

interface OrderAuthoriserOptions {
  readonly district: string;
  readonly keys: GatewayKeys | undefined;
  /** True if unsigned operator commands are accepted when the district has no operator key. */
  readonly acceptsUnsignedOrders: boolean;
  /** Generates an unpredictable random string. */
  readonly nonce: () => string;
}

interface OrderCircumstances {
  /** The time on the monotonic clock, and the Unix time. */
  readonly nowMs: number;
  readonly wallMs: number;
  readonly state: State;
}

interface IssuedNonce {
  readonly atMs: number;
  isUsed: boolean;
}

export class OrderAuthoriser {
  readonly #options: OrderAuthoriserOptions;
  /** Outstanding nonces, oldest first. */
  readonly #nonces = new Map<string, IssuedNonce>();

  constructor(options: OrderAuthoriserOptions) {
    this.#options = options;
  }

  /**
   * Checks whether this gateway accepts the given kind of operator command (signed or unsigned).
   * Returns the reason for rejecting that kind, or undefined if it is accepted.
   */
  findObjection(isSigned: boolean): string | undefined {
    const { keys, acceptsUnsignedOrders, district } = this.#options;
    if (!keys?.hasOperators) {
      if (acceptsUnsignedOrders) return undefined;
      return (
        `${district} has no operator key, so its gateway is read-only. Create keys for the district ` +
        '(greenwave key init), or start greenwave city with --unsigned-orders to accept commands from anyone'
      );
    }
    if (!keys.isOperator || keys.limits?.commands.length === 0) {
      return (
        `the gateway of ${district} is read-only because its key permits no commands: create one ` +
        'with greenwave key add (with shared keys, greenwave key limit), and pass it to greenwave city with --key-file'
      );
    }
    if (isSigned) return undefined;
    return `${district} accepts only signed commands: specify an operator key with --key-file`;
  }

  /**
   * Issues a nonce for one operator command. Returns undefined if too many nonces are outstanding.
   */
  issueNonce(nowMs: number): string | undefined {
    for (const [nonce, { atMs }] of this.#nonces) {
      if (nowMs - atMs <= LIFETIME_MS_MAX) break;
      this.#nonces.delete(nonce);
    }
    if (this.#nonces.size >= NONCES_MAX) return undefined;
    const nonce = this.#options.nonce();
    this.#nonces.set(nonce, { atMs: nowMs, isUsed: false });
    return nonce;
  }

  /**
   * Returns the reason for rejecting an operator command, or undefined if it is authorised. A
   * command with a valid signature consumes its nonce.
   */
  checkOrder(order: SignedOrder, { nowMs, wallMs, state }: OrderCircumstances) {
    const { district, keys } = this.#options;
    const { number: nonce, lifetimeMs, command, proof, grant } = order;
    const objection = this.findObjection(proof !== undefined);
    if (objection !== undefined) return objection;
    if (order.district !== district)
      return `the command is addressed to ${order.district}, but this district is ${district}`;
    const signer = keys?.hasOperators
      ? keys.verifySigner(buildSignedText(order), proof ?? '', grant)
      : { limits: undefined };
    const holder = keys?.registry.find(certifiedKeyOf(grant ?? '') ?? '');
    const keyProblem = holder && findKeyProblem(holder, wallMs);
    if (keyProblem !== undefined) return keyProblem;
    if (!signer) return `the command has no valid signature from an operator of ${district}`;
    const issued = this.#nonces.get(nonce);
    if (!issued) {
      return 'unknown nonce: it has expired, or this gateway did not issue it';
    }
    if (issued.isUsed) return 'replayed command: its nonce has already been used';
    issued.isUsed = true;
    const ageMs = nowMs - issued.atMs;
    if (ageMs > lifetimeMs) {
      return `the command expired: it arrived after ${formatSeconds(ageMs / 1000)}, but its lifetime was ${formatSeconds(lifetimeMs / 1000)}`;
    }
    if (!isAllowedRemotely(command)) return `${command.kind} is not an operator command`;
    const violation = signer.limits && checkKeyLimits(signer.limits, command, state);
    if (violation !== undefined) return violation;
    // Also check the permissions of the gateway's own key, because the nodes would reject a command
    // that exceeds them.
    const gatewayViolation = keys?.limits && checkKeyLimits(keys.limits, command, state);
    return (
      gatewayViolation &&
      `the key of the gateway of ${district} does not permit this command: ${gatewayViolation}`
    );
  }

  /**
   * Returns the audit data of an authorised command. Only the user's name and the reason are taken
   * from the client, so that a client cannot claim another key.
   */
  identifyAuthor(order: SignedOrder): Audit {
    const { keys } = this.#options;
    const { command, proof = '', grant } = order;
    const stated = 'by' in command ? command.by : undefined;
    const { user } = readAudit(command.kind === 'alarm.acknowledge' ? { user: stated } : stated);
    const verified = keys?.hasOperators && keys.verifySigner(buildSignedText(order), proof, grant);
    const signer = verified && (grant === undefined ? MAIN_KEY_NAME : verified.keyName);
    return {
      ...(user !== undefined && { user }),
      ...readReason(stated),
      via: 'nats',
      ...(signer && { signer }),
    };
  }
}

/**
 * True if an operator may send this command. All other kinds of log command can be proposed only by
 * nodes.
 */
const isAllowedRemotely = (command: RemoteCommand): boolean => {
  if (command.kind === 'alarm.acknowledge') return true;
  const decoded = decodeCommand(command);
  switch (decoded.kind) {
    case 'preempt.end':
      return true;
    // With this field, the history would show the acknowledgement as a merge.
    case 'alarm.acknowledge':
      return !decoded.merge;
    case 'merge.record':
    case 'merge.step':
      return false;
    default:
      return isOperatorCommand(command);
  }
};

/** Returns the reason why a key with these permissions may not give the command. */
export const checkKeyLimits = (
  limits: OperatorLimits,
  command: RemoteCommand,
  state: State,
): string | undefined => {
  if (command.kind === 'alarm.acknowledge') return findAcknowledgeViolation(limits);
  if (command.kind !== 'preempt.clear') return findLimitViolation(limits, command);
  const isRecord = decodeCommand(command).kind === 'alarm.acknowledge';
  return (
    findCancelViolation(limits, command, state) ??
    (isRecord ? findAcknowledgeViolation(limits) : undefined)
  );
};

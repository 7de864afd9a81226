/**
 * The requests that a remote operator sends to a district's gateway. Each operator command is signed
 * together with a nonce that the gateway issued for it.
 */
import { randomUUID } from 'node:crypto';
import type { NatsConnection } from '@nats-io/transport-node';
import { COMMIT_TIMEOUT_MS } from '../../../actors/requests/request-client.ts';
import {
  OperatorError,
  RefusalError,
  UnknownOutcomeError,
} from '../../../runtime/files/operator-error.ts';
import type { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import { buildSignedText, type RemoteCommand } from '../order-authoriser.ts';
import {
  errorResponseCheck,
  type GatewayQuery,
  type GatewayResponses,
  responseChecks,
} from '../queries.ts';
import { subjectsOf, toSubjectToken } from '../subjects.ts';
import { gatherResponses, NoResponseError, sendRequest } from './request-reply.ts';

const QUERY_TIMEOUT_MS = 5_000;
/** The gateway accepts a command for this long after it has issued the nonce. */
const LIFETIME_MS = 10_000;
/**
 * By this time the gateway has stopped proposing the command, so an operator who then cancels it is
 * not overtaken by a late proposal.
 */
const ORDER_TIMEOUT_MS = LIFETIME_MS + COMMIT_TIMEOUT_MS;

/** Thrown if the gateway is overloaded and has not processed the request. */
export class BusyError extends OperatorError {}

/** A nonce, and the gateway that issued it. */
interface Nonce {
  readonly number: string;
  readonly gateway: string;
}

interface GatewayTarget {
  readonly district: string;
  readonly nats: string;
  readonly keyring: Keyring | undefined;
}

/** Sends queries and operator commands to the gateway of one district. */
export class GatewayClient {
  readonly #connection: NatsConnection;
  readonly #target: GatewayTarget;
  readonly #subjects: ReturnType<typeof subjectsOf>;
  #gateway = '';

  constructor(connection: NatsConnection, target: GatewayTarget) {
    this.#connection = connection;
    this.#target = target;
    this.#subjects = subjectsOf(toSubjectToken(target.district));
  }

  /** The name of the discovered gateway, which changes when it restarts. */
  get gateway(): string {
    return this.#gateway;
  }

  /**
   * Discovers a gateway. Throws `OperatorError` if no gateway responds, or if the client needs to
   * send commands and the gateway would reject them.
   */
  async discover(isForOrders: boolean): Promise<void> {
    const { district, nats, keyring } = this.#target;
    const orders: GatewayQuery['orders'] = keyring?.isOperator ? 'signed' : 'unsigned';
    const query = { about: 'gateway' as const, ...(isForOrders && { orders }) };
    try {
      await this.#learnRevocations();
      const { gateway, objection } = await this.#query(query);
      if (objection !== undefined) throw new OperatorError(objection);
      this.#gateway = gateway;
    } catch (error) {
      if (!(error instanceof NoResponseError) || !error.hasNoResponders) throw error;
      throw new OperatorError(
        `no gateway responds for ${district} at ${nats}: check that \`greenwave city\` is running ` +
          'for the district and that its NATS server is connected to this server',
      );
    }
  }

  query<K extends Exclude<GatewayQuery['about'], 'gateway'>>(
    about: K,
    more: Pick<GatewayQuery, 'after'> = {},
  ): Promise<GatewayResponses[K]> {
    return this.#query({ about, gateway: this.#gateway, ...more });
  }

  async fetchNonce(): Promise<Nonce> {
    return { gateway: this.#gateway, number: (await this.query('number')).number };
  }

  /**
   * Makes one attempt. Throws `NoResponseError` or `UnknownOutcomeError` if the command may have
   * been accepted, and another `OperatorError` if it was not.
   */
  sendOrder(
    command: RemoteCommand,
    { gateway, number }: Nonce,
  ): Promise<GatewayResponses['order']> {
    const { district, keyring } = this.#target;
    const order = { gateway, number, district, lifetimeMs: LIFETIME_MS, command };
    const signature = keyring?.isOperator && {
      proof: keyring.signText(buildSignedText(order)),
      ...(keyring.grant !== undefined && { grant: keyring.grant }),
    };
    return this.#send('order', { ...order, ...signature });
  }

  close(): void {
    void this.#connection.close();
  }

  /**
   * A remote client takes no part in the district's exchange of records, so it learns from the
   * gateways which of them are revoked. It asks all, because the first to respond may be a revoked
   * one that is cut off from its district, and does not know of its revocation.
   */
  async #learnRevocations(): Promise<void> {
    const keys = this.#target.keyring;
    if (keys?.registry.root === undefined) return;
    const askAll = (about: 'gateway' | 'revocations') => {
      const query = { about, id: randomUUID() };
      return gatherResponses(this.#connection, query, {
        subject: this.#subjects.ask,
        limitMs: QUERY_TIMEOUT_MS,
        keys,
        // A revoked administrator can still sign revocations, so they count only from a valid sender.
        requiresSignature: true,
      });
    };
    const known = new Set(keys.registry.records.map(({ id }) => id));
    let hasNews = false;
    for await (const response of askAll('gateway')) {
      if (responseChecks.gateway.isValid(response))
        hasNews ||= (response.revocations ?? []).some((id) => !known.has(id));
    }
    if (!hasNews) return;
    for await (const response of askAll('revocations')) {
      if (responseChecks.revocations.isValid(response)) keys.registry.add(response.records);
    }
  }

  #query<K extends GatewayQuery['about']>(query: Omit<GatewayQuery, 'id'> & { about: K }) {
    return this.#send(query.about, query) as Promise<GatewayResponses[K]>;
  }

  async #send<K extends keyof GatewayResponses>(
    kind: K,
    content: object,
  ): Promise<GatewayResponses[K]> {
    const isOrder = kind === 'order';
    const requestOptions = {
      subject: isOrder ? this.#subjects.order : this.#subjects.ask,
      limitMs: isOrder ? ORDER_TIMEOUT_MS : QUERY_TIMEOUT_MS,
      keys: this.#target.keyring,
    };
    const response = await sendRequest(
      this.#connection,
      { ...content, id: randomUUID() },
      requestOptions,
    );
    if (errorResponseCheck.isValid(response)) {
      if (response.isUnknown) throw new UnknownOutcomeError(response.refusal);
      if (response.isBusy) throw new BusyError(response.refusal);
      throw new RefusalError(response.refusal, response.code);
    }
    if (!responseChecks[kind].isValid(response)) {
      throw new NoResponseError(
        'this version of greenwave cannot parse the response of the gateway',
      );
    }
    return response as GatewayResponses[K];
  }
}

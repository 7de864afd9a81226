/**
 * The state of one client (a node or an operator) connected to the lamp drivers, and the checks
 * that authorise its commands.
 */
import type { Socket } from 'node:net';
import type {
  LampsEnter,
  LampsFallback,
  LampsFlash,
  LampsSequence,
} from '../protocol/cabinet/lamp-driver-lines.ts';
import { formatClearChallenge, type LampsClear } from '../protocol/cabinet/lamp-driver-lines.ts';
import type { Driver } from './driver.ts';
import { commanderOf } from './rules/command-fence.ts';

export interface ConnectedClient {
  readonly socket: Socket;
  /** For each intersection id, the node identity under which this client has registered. */
  readonly registrations: Map<string, LampsEnter>;
  /**
   * The intersections for which the client receives lamp changes. A client subscribes either
   * explicitly or by setting a cabinet input.
   */
  readonly subscriptions: Set<string>;
  /** The nonce that the client must sign to clear a latch. */
  nonce?: string | undefined;
  /** The incomplete key record at the end of the last part. Undefined until the first part. */
  begunRecord?: string;
  /** Number of malformed lines received from the client. */
  malformedCount: number;
}

export const OPERATOR_KEY_NEEDED = 'clearing a latch requires the operator key';

/** Authenticates operators, if an operator key is configured. */
export interface OperatorAuthenticator {
  readonly hasOperators: boolean;
  nonce(): string;
  /** Returns why a signature of `text` does not authorise its sender to clear the latch. */
  findObjection(text: string, proof: string, grant: string | undefined): string | undefined;
}

/**
 * Authorises a request to clear a latched fault. The result contains either a rejection reason
 * (`refused`) or a `nonce` that the client must sign first. An empty result means that the request
 * is allowed.
 */
export const authoriseClear = (
  client: ConnectedClient,
  { intersection, proof, grant }: LampsClear,
  operators: OperatorAuthenticator | undefined,
): { readonly refused?: string; readonly nonce?: string } => {
  if (client.registrations.size > 0)
    return { refused: 'only an operator can clear a latch, not a node' };
  if (!operators?.hasOperators) return {};
  const { nonce } = client;
  client.nonce = undefined;
  if (proof === undefined) {
    client.nonce = operators.nonce();
    return { nonce: client.nonce };
  }
  if (nonce === undefined) return { refused: OPERATOR_KEY_NEEDED };
  const refused = operators.findObjection(formatClearChallenge(intersection, nonce), proof, grant);
  return refused === undefined ? {} : { refused };
};

/**
 * Returns the reason why a client may not send this lamp command, or undefined if it is allowed.
 */
export const authoriseCommand = (
  client: ConnectedClient,
  line: LampsSequence | LampsFlash | LampsFallback,
  driver: Driver,
): string | undefined => {
  const { intersection, incarnation } = line;
  const registration = client.registrations.get(intersection);
  if (!registration) return 'not registered: send lamps.enter first';
  if (registration.incarnation !== incarnation)
    return `the connection is registered as incarnation ${registration.incarnation}`;
  if (line.type !== 'lamps.sequence') return undefined;
  const { timelines } = line;
  const otherNodeGroup = Object.keys(timelines).find((group) => {
    const commander = commanderOf(driver.intersection, group);
    return commander !== undefined && commander !== registration.node;
  });
  return otherNodeGroup === undefined
    ? undefined
    : `${otherNodeGroup} is not commanded by ${registration.node}`;
};

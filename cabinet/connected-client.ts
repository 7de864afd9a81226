/**
 * The state of one client (a node or an operator) connected to the lamp drivers, and the checks
 * that authorise its commands.
 */
import type { Socket } from 'node:net';
import type {
  LampsEnter,
  LampsFlash,
  LampsSequence,
} from '../protocol/cabinet/lamp-driver-lines.ts';
import { clearWord, type LampsClear } from '../protocol/cabinet/lamp-driver-lines.ts';
import { commanderOf } from './command-fence.ts';
import type { Driver } from './driver.ts';

export interface ConnectedClient {
  readonly socket: Socket;
  /** The client's `lamps.enter` registrations, keyed by intersection id. */
  readonly entered: Map<string, LampsEnter>;
  /**
   * The intersections whose lamp changes the client has subscribed to, explicitly or by setting an
   * input.
   */
  readonly watches: Set<string>;
  /** The nonce that the client must sign to clear a latch. */
  nonce?: string | undefined;
  /** Number of malformed lines received from the client. */
  malformed: number;
}

/** Authenticates operators, if an operator key is configured. */
export interface Operators {
  readonly hasOperators: boolean;
  nonce(): string;
  hasSigned(word: string, proof: string): boolean;
}

/**
 * Authorises a request to clear a latch. Returns `refused` with a reason, a `nonce` that the client
 * must sign first, or an empty object if the request is allowed.
 */
export const clearanceOf = (
  client: ConnectedClient,
  { intersection, proof }: LampsClear,
  operators: Operators | undefined,
): { readonly refused?: string; readonly nonce?: string } => {
  if (client.entered.size > 0) return { refused: 'only an operator can clear a latch, not a node' };
  if (!operators?.hasOperators) return {};
  const { nonce } = client;
  client.nonce = undefined;
  if (proof === undefined) {
    client.nonce = operators.nonce();
    return { nonce: client.nonce };
  }
  const isProven =
    nonce !== undefined && operators.hasSigned(clearWord(intersection, nonce), proof);
  return isProven ? {} : { refused: 'clearing a latch requires the operator key' };
};

/**
 * Returns the reason why a client may not send this lamp command, or undefined if it is allowed.
 */
export const refusalOf = (
  client: ConnectedClient,
  line: LampsSequence | LampsFlash,
  driver: Driver,
): string | undefined => {
  const { intersection, incarnation } = line;
  const entered = client.entered.get(intersection);
  if (!entered) return 'not registered: send lamps.enter first';
  if (entered.incarnation !== incarnation)
    return `the connection is registered as incarnation ${entered.incarnation}`;
  if (line.type === 'lamps.flash') return undefined;
  const { timelines } = line;
  const foreign = Object.keys(timelines).find((group) => {
    const commander = commanderOf(driver.intersection, group);
    return commander !== undefined && commander !== entered.node;
  });
  return foreign === undefined ? undefined : `${foreign} is not commanded by ${entered.node}`;
};

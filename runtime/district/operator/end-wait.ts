/** Reads the start-up status of the node at this cabinet, and ends its wait (`../startup-socket.ts`). */
import { isListening, startupSocket } from '../../../cabinet/host/address.ts';
import { readSocketLines } from '../../../cabinet/host/lines.ts';
import { connectLocal } from '../../../platform/local-socket.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../files/operator-error.ts';
import type { Keyring } from '../../keys/authentication/keyring.ts';
import { type KeyOptions, loadOptionalKeyring } from '../../keys/keyring.ts';
import {
  canEndWait,
  formatWaitChallenge,
  parseStartupLine,
  type StartupLine,
  serialiseStartupLine,
} from '../sockets/startup-socket.ts';
import { assertMayClear } from './clear-latch.ts';
import { type Link, type OperatorCommand, withoutLink } from './command-runner.ts';

const STATUS_TIMEOUT_MS = 4_000;
/** Exceeds the time for which the node waits for its store. */
const RESULT_TIMEOUT_MS = 15_000;
const KEY_NEEDED = 'this requires a key with the permission clear: pass it with --key-file';

/** The result of `greenwave clear --accept-lost-orders`, as printed with `--json`. */
export interface EndWaitResult {
  readonly intersection: string;
  readonly node: string;
  /** The start-up status before the command, and after it. */
  readonly before: string;
  readonly startup: string;
  readonly isCleared: boolean;
  /** Set if the node was waiting for the address of `--interface`. */
  readonly awaitedAddress?: true;
  /** The reason why the wait was not ended. */
  readonly refused?: string;
}

export interface LocalNode {
  readonly node: string;
  readonly status: string;
  readonly awaitsAddress: boolean;
  /** True if its process accepts connections, but does not respond. */
  readonly isSilent: boolean;
  readonly report: StartupLine['report'];
}

/** Returns the node of an intersection on this host, preferring one whose wait can be ended. */
export const findLocalNode = async (
  district: District,
  intersection: string,
): Promise<LocalNode | undefined> => {
  const found: LocalNode[] = [];
  for (const node of district.intersections
    .filter(({ id }) => id === intersection)
    .flatMap(nodesOf)) {
    const path = startupSocket(district, node);
    if (!(await isListening(path))) continue;
    const { status, awaitsAddress = false, report } = await exchange(path);
    found.push({
      node,
      status: status ?? '',
      awaitsAddress,
      isSilent: status === undefined,
      report,
    });
  }
  return found.find(canEndWait) ?? found[0];
};

/** Lets a cabinet that may have lost an order show greens. Throws if its node does not run here. */
export const endWait = (
  district: District,
  intersection: string,
  options: KeyOptions,
): OperatorCommand<Link, EndWaitResult> => ({
  connect: withoutLink,
  prepare: async () => {
    const keyring = loadOptionalKeyring(district.name, options);
    assertMayClear(keyring, intersection, options);
    const local = await findLocalNode(district, intersection);
    if (!local || local.isSilent) {
      throw new OperatorError(
        `no node of ${intersection} responds on this host: start it, and run this command at its cabinet, with the node's user and TMPDIR`,
      );
    }
    const { node, status: before } = local;
    const awaited = local.awaitsAddress && { awaitedAddress: true as const };
    let result: EndWaitResult = {
      intersection,
      node,
      before,
      ...awaited,
      startup: before,
      isCleared: false,
    };
    const send = async () => {
      const { status: startup = before, refused } = await exchange(
        startupSocket(district, node),
        (nonce) => buildRequest(keyring, intersection, nonce),
      );
      result = {
        ...result,
        startup,
        isCleared: refused === undefined,
        ...(refused && { refused }),
      };
    };
    return { ...(canEndWait(local) && { send }), result: () => result };
  },
});

const buildRequest = (keyring: Keyring | undefined, id: string, nonce?: string): StartupLine => {
  if (nonce === undefined) return {};
  if (!keyring?.isOperator) return { refused: KEY_NEEDED };
  const grant = keyring.holder && keyring.grant;
  return { proof: keyring.signText(formatWaitChallenge(id, nonce)), ...(grant && { grant }) };
};

/** Resolves to the node's first line or, with `request`, to its response. */
const exchange = (path: string, request?: (nonce?: string) => StartupLine): Promise<StartupLine> =>
  new Promise((resolve) => {
    const socket = connectLocal({ path });
    const end = (line: StartupLine) => {
      resolve(line);
      socket.destroy();
    };
    const timeoutMs = request ? RESULT_TIMEOUT_MS : STATUS_TIMEOUT_MS;
    socket.setTimeout(timeoutMs, () => end({ refused: 'the node is not responding' }));
    socket.on('error', ({ message }) => end({ refused: `the node is not responding: ${message}` }));
    socket.on('close', () => end({ refused: 'the node closed the connection' }));
    let pending = request;
    readSocketLines(socket, (text) => {
      const line = parseStartupLine(text) ?? { refused: 'the node’s response is malformed' };
      const answer = line.refused === undefined ? pending?.(line.nonce) : undefined;
      pending = undefined;
      if (answer && answer.refused === undefined) socket.write(serialiseStartupLine(answer));
      else end({ ...line, ...answer });
    });
  });

/**
 * The socket through which `greenwave clear`, on the same host, reads a node's start-up status and ends
 * its wait. The node first sends its status, with a nonce if the district has keys. A client that
 * wants to end the wait answers with a request, and then receives the status that results.
 */
import { createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { GreenwaveNode } from '../../../actors/district/node/node.ts';
import { readRosterView } from '../../../actors/district/node/roster-view.ts';
import {
  readPhases,
  readServedPreemption,
} from '../../../actors/district/observability/served-preemption.ts';
import { startupSocket } from '../../../cabinet/host/address.ts';
import { readSocketLines } from '../../../cabinet/host/lines.ts';
import { isLampOrder } from '../../../machines/district/commands/overrides.ts';
import { followsFileIfAlone } from '../../../machines/district/description/startup-status.ts';
import { messages } from '../../../protocol/district/events/messages.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { mayHaveLostOrder } from '../../../protocol/district/status/startup-status.ts';
import { parseValidJson } from '../../../protocol/json.ts';
import { type Static, Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import type { Keyring } from '../../keys/authentication/keyring.ts';
import { findClearObjection } from '../keys/clear-permission.ts';
import { listenLocally } from './local-server.ts';

const CLIENTS_MAX = 8;
const CLIENT_TIMEOUT_MS = 15_000;
const POLL_INTERVAL_MS = 100;
const POLLS_MAX = 100;
const NOT_STORED = 'the node cannot record this in its store: repair its disk, and try again';

const { orders, control, preemption } = messages['node.alarms'].payload.properties;
const optionalText = Type.Optional(Type.String());
const lineSchema = Type.Object({
  status: optionalText,
  /** True while the node shows no green because the host lacks its address. */
  awaitsAddress: Type.Optional(Type.Boolean()),
  /** What may keep a command at the cabinet from taking effect. */
  report: Type.Optional(Type.Object({ orders, control, preemption })),
  nonce: optionalText,
  refused: optionalText,
  proof: optionalText,
  grant: optionalText,
});
export type StartupLine = Static<typeof lineSchema>;
const lineCheck = schemaCheck(lineSchema);

/** True if the node waits because it may lack an order, which a technician can accept. */
export const canEndWait = ({
  status = '',
  awaitsAddress = false,
}: Pick<StartupLine, 'status' | 'awaitsAddress'>): boolean =>
  mayHaveLostOrder(status) || (awaitsAddress && followsFileIfAlone(status));

export const parseStartupLine = (text: string): StartupLine | undefined =>
  parseValidJson(text, lineCheck.isValid);

export const serialiseStartupLine = (line: StartupLine): string => `${JSON.stringify(line)}\n`;

/** Returns the text that a technician signs. A signature that clears a latch is not valid for it. */
export const formatWaitChallenge = (intersection: string, nonce: string): string =>
  `node.lossAccepted ${intersection} ${nonce}`;

export interface StartupSocketOptions {
  readonly district: District;
  readonly node: string;
  readonly intersection: string;
  readonly keyring: Keyring | undefined;
  /** Returns the running incarnation. */
  readonly current: () => GreenwaveNode;
  readonly awaitsAddress: () => boolean;
  readonly report: (message: string) => void;
}

const readReport = (
  { getSnapshot }: Pick<GreenwaveNode, 'getSnapshot'>,
  intersection: string,
): NonNullable<StartupLine['report']> => {
  const { orders: all = [] } = readRosterView(getSnapshot)?.state ?? {};
  const report = readPhases(getSnapshot)?.mode.report;
  return {
    orders: all.filter((order) => order.intersection === intersection && isLampOrder(order)),
    ...(report && { control: report }),
    ...readServedPreemption(getSnapshot),
  };
};

export const serveStartup = (options: StartupSocketOptions): { close(): void } => {
  const { district, node, intersection, keyring, current, awaitsAddress, report } = options;
  const clients = new Set<Socket>();
  const readStatus = (): StartupLine => ({
    status: current().description?.startupStatus ?? '',
    ...(awaitsAddress() && { awaitsAddress: true }),
  });
  const endWait = async (): Promise<StartupLine> => {
    if (!canEndWait(readStatus())) return readStatus();
    report(`a technician ends the wait of ${node}, and accepts that an order may be lost`);
    current().description?.acceptLostOrders();
    for (let polls = 0; polls < POLLS_MAX && canEndWait(readStatus()); polls += 1)
      await sleep(POLL_INTERVAL_MS, undefined, { ref: false });
    const after = readStatus();
    return { ...after, ...(canEndWait(after) && { refused: NOT_STORED }) };
  };
  const server = createServer((socket) => {
    clients.add(socket);
    socket.on('close', () => clients.delete(socket));
    // Socket errors need no handling, because a `close` event always follows.
    socket.on('error', () => {});
    socket.setTimeout(CLIENT_TIMEOUT_MS, () => socket.destroy());
    const nonce = keyring?.hasOperators ? keyring.nonce() : undefined;
    let hasRequested = false;
    readSocketLines(socket, async (line) => {
      const request = parseStartupLine(line);
      if (!request || hasRequested) return void socket.destroy();
      hasRequested = true;
      const { proof = '', grant } = request;
      const text = formatWaitChallenge(intersection, nonce ?? '');
      const refused =
        keyring && nonce !== undefined
          ? findClearObjection(keyring, intersection, { text, proof, grant })
          : undefined;
      const response = refused === undefined ? await endWait() : { ...readStatus(), refused };
      socket.end(serialiseStartupLine(response));
    });
    socket.write(
      serialiseStartupLine({
        ...readStatus(),
        report: readReport(current(), intersection),
        ...(nonce && { nonce }),
      }),
    );
  });
  server.maxConnections = CLIENTS_MAX;
  const path = startupSocket(district, node);
  const listener = listenLocally(server, {
    path,
    served: `the start-up status of ${node}`,
    report,
  });
  return {
    close: () => {
      for (const client of clients) client.destroy();
      listener.close();
    },
  };
};

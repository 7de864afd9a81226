/**
 * Serves a virtual controller over SNMP versions 1, 2c and 3. This module owns the UDP socket, and
 * gives net-snmp a stand-in for it, so that every datagram passes through the vendor quirks.
 */
import { createSocket, type RemoteInfo } from 'node:dgram';
import { EventEmitter, once } from 'node:events';
import snmp from 'net-snmp';
import { createRandom } from '../../../simulation/district/random.ts';
import { registerObjects, type SnmpAgent } from './agent-mib.ts';
import { decodeCommunityMessage, encodeCommunityMessage } from './community-message.ts';
import type { Assignment, VirtualController } from './controller.ts';
import { correctResponse, filterRequest, type Quirks } from './quirks.ts';

/** Further delayed answers are dropped. */
const DELAYED_ANSWERS_MAX = 1000;

export interface AgentOptions {
  /** 0 selects a free port. */
  readonly port: number;
  /** Default: 127.0.0.1. */
  readonly host?: string;
  /** The community for reads and writes in versions 1 and 2c. Default: `public`. */
  readonly community?: string | undefined;
  /** The user for version 3, in net-snmp's form. */
  readonly user?: snmp.User | undefined;
  readonly quirks?: Quirks;
  /** Called for every write request, including those that are then rejected. */
  readonly onSet?: (assignments: readonly Assignment[]) => void;
}

export interface RunningAgent {
  readonly port: number;
  /** Changes take effect with the next request. */
  readonly quirks: Quirks;
  close(): Promise<void>;
}

export const startAgent = async (
  controller: VirtualController,
  options: AgentOptions,
): Promise<RunningAgent> => {
  const { port, host = '127.0.0.1', community = 'public', user, onSet = () => {} } = options;
  const quirks = { ...options.quirks };
  const tables = controller.tables.filter((t) => !(t.isSinceVersion3 && quirks.withoutV3Objects));
  const scalars = new Set(tables.filter(({ rows }) => rows[0]?.columns[0]).map(({ oid }) => oid));
  const socket = createSocket('udp4');
  socket.bind(port, host);
  await once(socket, 'listening').catch((error: unknown) => {
    socket.close();
    throw error;
  });
  // A failed send is a lost answer, which clients must expect from UDP.
  socket.on('error', () => {});

  const random = createRandom(1, 'lost datagrams');
  /** The two directions together lose `lossRate` of all exchanges. */
  const isLost = () => random.chance(1 - Math.sqrt(1 - (quirks.lossRate ?? 0)));
  const delayed = new Set<NodeJS.Timeout>();
  let isClosed = false;
  const answer = (bytes: Buffer, to: Pick<RemoteInfo, 'port' | 'address'>) => {
    if (isClosed || isLost() || delayed.size >= DELAYED_ANSWERS_MAX) return;
    if (!quirks.delayMs) return socket.send(bytes, to.port, to.address);
    const timer = setTimeout(() => {
      delayed.delete(timer);
      socket.send(bytes, to.port, to.address);
    }, quirks.delayMs);
    delayed.add(timer);
  };

  const standIn = Object.assign(new EventEmitter(), {
    bind: () => {},
    send: (bytes: Buffer, _offset: number, _length: number, port: number, address: string) => {
      const response = decodeCommunityMessage(bytes);
      const corrected = response && correctResponse(response, quirks, scalars);
      answer(corrected ? encodeCommunityMessage(corrected) : bytes, { port, address });
    },
  });
  const dgramModule = { createSocket: () => standIn };
  const agent: SnmpAgent = snmp.createAgent({ dgramModule }, () => {});
  agent.getAuthorizer().addCommunity(community);
  if (user) agent.getAuthorizer().addUser(user);
  registerObjects(agent, controller, tables, onSet);

  const receive = (bytes: Buffer, from: RemoteInfo) => {
    const request = decodeCommunityMessage(bytes);
    if (!request) return standIn.emit('message', bytes, from);
    if (request.community.content.toString() !== community) return;
    const { pass, answer: response } = filterRequest(request, quirks, scalars);
    if (response) answer(encodeCommunityMessage(response), from);
    return pass && standIn.emit('message', encodeCommunityMessage(pass), from);
  };
  socket.on('message', (bytes, from) => {
    try {
      if (!isLost()) receive(bytes, from);
    } catch {
      // net-snmp throws for some malformed OIDs. Such a request gets no answer.
    }
  });
  return {
    port: socket.address().port,
    quirks,
    close: () => {
      isClosed = true;
      for (const timer of delayed) clearTimeout(timer);
      return new Promise((resolve) => socket.close(resolve));
    },
  };
};

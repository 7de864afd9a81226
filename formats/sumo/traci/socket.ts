/** The TCP transport for the TraCI client in `client.ts`, which only handles bytes. */
import { connect, type Socket } from 'node:net';
import type { OpenPipe } from './client.ts';

/** Connects to a port on localhost. Rejects with the system error if nothing is listening on it. */
export const connectTo = (port: number): Promise<Socket> =>
  new Promise((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    socket.once('error', reject).once('connect', () => {
      socket.off('error', reject);
      resolve(socket);
    });
  });

/**
 * Wraps a connected socket as a byte stream for the TraCI client. The `explain` callback returns
 * the reason for a disconnect, because the code that started SUMO knows more than the socket
 * reports.
 */
export const createSocketPipe =
  (socket: Socket, explain: (reason: string) => Promise<string>): OpenPipe =>
  (listener) => {
    let reason = 'SUMO closed the connection';
    let isClosedLocally = false;
    socket
      .on('data', (bytes: Buffer) => listener.received(bytes))
      .on('error', ({ message }) => {
        reason = message;
      })
      .on('close', () => {
        if (!isClosedLocally)
          void explain(reason).then((explanation) => listener.ended(explanation));
      });
    return {
      write: (bytes) => void socket.write(bytes),
      end: () => {
        isClosedLocally = true;
        socket.removeAllListeners('data').destroy();
      },
    };
  };

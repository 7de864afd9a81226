/** The entry point `greenwave/inspect` for Node.js and Bun. Its types also serve a browser. */
// The program's tests may replace the global timers with fake ones.
import { setTimeout } from 'node:timers';
import { ignoreErrors } from '../protocol/ignore-errors.ts';
import { BunWebSocket } from '../runtime/http/bun-websocket.ts';
import { sendBlocking } from '../runtime/http/exit-websocket.ts';
import { ServerCheck } from '../runtime/http/local-user.ts';
import { SendingWebSocket } from '../runtime/http/sending-websocket.ts';
import {
  connectInspector,
  type Inspect,
  type InspectorOptions,
} from '../xstate-tools/inspector-client/client.ts';
import { GREETING } from '../xstate-tools/inspector-client/messages.ts';

export type { Inspect, InspectorOptions };

const Socket = process.versions['bun'] ? BunWebSocket : SendingWebSocket;

/**
 * Sends actors to `greenwave inspect --accept-actors`. The inspector may start later, or restart.
 * All calls with the same `url` share one connection, which needs no closing: it keeps a program
 * alive for at most 3 s, also if that fails before it has connected. A server gets nothing until it
 * has identified itself as the inspector, and on this host as the inspector of the same user.
 *
 * @param options - The address of the inspector, if it is not `ws://127.0.0.1:8080`, and the
 * fields to redact.
 * @returns The `inspect` option for `createActor`, `useMachine` or `useActorRef`.
 * @throws TypeError if `url` is not a `ws://` address, or `redact` is not a list of names.
 * @example
 * ```ts
 * import { createInspector } from 'greenwave/inspect';
 * import { createActor, createMachine } from 'xstate';
 *
 * createActor(createMachine({ id: 'door' }), { inspect: createInspector() }).start();
 * ```
 */
export const createInspector = (options: InspectorOptions = {}): Inspect => {
  let hasWarned = false;
  const accepts = (check: ServerCheck, greeting: string): boolean => {
    if (!greeting.startsWith(GREETING)) return false;
    if (options.insecure || check.isTrusted(greeting.slice(GREETING.length))) return true;
    if (!hasWarned)
      console.error(
        `greenwave: the inspector at ${check.url.host} may belong to another user, so it gets no actors; run it as this user, or set \`insecure: true\``,
      );
    hasWarned = true;
    return false;
  };
  const prepareHandshake = (address: URL) => {
    const check = new ServerCheck(address);
    const { url, headers } = check;
    return { url, headers, accepts: (greeting: string) => accepts(check, greeting) };
  };
  return connectInspector(options, {
    connect: (address, listeners) => {
      const { url, ...handshake } = prepareHandshake(address);
      return new Socket(url, { ...listeners, ...handshake });
    },
    sendAtExit: (address, finish) => {
      process.once('exit', () => {
        const texts = finish();
        if (texts.length === 0) return;
        const { url, ...handshake } = prepareHandshake(address);
        // An error here, such as a missing permission for workers, would replace the exit code.
        ignoreErrors(() => sendBlocking(url, texts, handshake));
      });
    },
    schedule: (callback, delayMs) => void setTimeout(callback, delayMs).unref(),
    sendsHeartbeats: true,
  });
};

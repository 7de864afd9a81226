/** The entry point `greenwave/inspect` for Node.js and Bun. Its types also serve a browser. */
// The program's tests may replace the global timers with fake ones.
import { setTimeout } from 'node:timers';
import { BunWebSocket } from '../runtime/http/bun-websocket.ts';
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
 * alive for at most 1 s. A server gets nothing until it has identified itself as the inspector.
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
export const createInspector = (options: InspectorOptions = {}): Inspect =>
  connectInspector(options, {
    connect: (url, listeners) => new Socket(url, { ...listeners, greeting: GREETING }),
    schedule: (callback, delayMs) => void setTimeout(callback, delayMs).unref(),
    sendsHeartbeats: true,
  });

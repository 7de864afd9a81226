/** Connects the client with the `WebSocket` of a page or a web worker. */
import type { Platform, Socket } from './client.ts';
import { GREETING } from './messages.ts';

/** The types of this project's Node.js have no `WebSocket`. */
declare const WebSocket: new (url: string) => Socket & EventTarget & { close(): void };

export const browserPlatform: Platform = {
  connect: (url, { onOpen, onClose }) => {
    const socket = new WebSocket(url.href);
    const onFirstMessage = (event: Event) => {
      if ('data' in event && event.data === GREETING) onOpen();
      else socket.close();
    };
    socket.addEventListener('message', onFirstMessage, { once: true });
    socket.addEventListener('close', onClose);
    return socket;
  },
  schedule: (callback, delayMs) => void setTimeout(callback, delayMs),
  sendsHeartbeats: false,
};

/** Connects the client with the `WebSocket` of a page or a web worker. */
import type { Platform, Socket } from './client.ts';

/** The types of this project's Node.js have no `WebSocket`. */
declare const WebSocket: new (url: string) => Socket & EventTarget;

export const browserPlatform: Platform = {
  connect: (url, { onOpen, onClose }) => {
    const socket = new WebSocket(url.href);
    socket.addEventListener('open', onOpen);
    socket.addEventListener('close', onClose);
    return socket;
  },
  schedule: (callback, delayMs) => void setTimeout(callback, delayMs),
};

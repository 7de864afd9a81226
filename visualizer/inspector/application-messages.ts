/**
 * Adapts the messages of an application that uses `createWebSocketInspector` from
 * `@statelyai/inspect`. XState numbers actors from `x:0` in every process, so each connection's ids
 * get a prefix. The prefix also keeps an application from describing the actors of a node.
 */

/** Receives what applications send, with prefixed ids and in the order of arrival. */
export interface ApplicationListener {
  onMessage(application: string, message: object): void;
  onClose(application: string): void;
}

const ID_FIELDS = ['sessionId', 'rootId', 'parentId', 'sourceId'];

/** Prefixes the actor ids in a message. An invalid message is returned for `History` to reject. */
export const prefixActorIds = (bytes: Buffer, application: string): Buffer => {
  try {
    const message = JSON.parse(bytes.toString());
    for (const field of ID_FIELDS) {
      if (typeof message[field] === 'string') message[field] = `${application}/${message[field]}`;
    }
    return Buffer.from(JSON.stringify(message));
  } catch {
    return bytes;
  }
};

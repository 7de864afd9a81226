/**
 * Adapts the messages of an application that uses `greenwave/inspect` or `@statelyai/inspect`. Actors
 * are numbered from `x:0` in every process, so each connection's ids get a prefix. The prefix also
 * keeps an application from describing the actors of a node.
 */

/** Receives what applications send, with prefixed ids and in the order of arrival. */
export interface ApplicationListener {
  onMessage(application: string, message: object): void;
  onHeartbeat?(application: string): void;
  onClose(application: string): void;
}

const ID_FIELDS = ['sessionId', 'rootId', 'parentId', 'sourceId'];

export const prefixActorIds = <Message extends object>(
  message: Message,
  application: string,
): Message => {
  const ids = Object.entries(message).flatMap(([field, id]) =>
    ID_FIELDS.includes(field) && typeof id === 'string' ? [[field, `${application}/${id}`]] : [],
  );
  return { ...message, ...Object.fromEntries(ids) };
};

/** Recognises Stately's other two inspection clients by the first message that they send. */

const PACKAGES: ReadonlyMap<unknown, string> = new Map([
  ['@statelyai.register', '@statelyai/sdk'],
  ['xstate.inspecting', '@xstate/inspect'],
  ['service.register', '@xstate/inspect'],
]);

/** Returns why the sender of a message is not supported, if it is one of those clients. */
export const explainUnsupportedClient = (text: string): string | undefined => {
  try {
    const name = PACKAGES.get(JSON.parse(text).type);
    return name && `${name} is not supported; use @statelyai/inspect`;
  } catch {
    return undefined;
  }
};

/** `@statelyai/sdk` ignores a close reason. It reports this message, and stops reconnecting. */
export const encodeProtocolError = (message: string): string =>
  JSON.stringify({ type: '@statelyai.error', code: 'unsupported_protocol', message });

/**
 * Recognises Stately's other two inspection clients by the first message that they send.
 *
 * The explanation is printed and given as the close reason. It is not sent as `@statelyai.error`:
 * `@statelyai/sdk` 0.20 answers that with an invalid close code, which ends a Node.js program.
 */

import { checkJsonSize } from './json-size.ts';

const PACKAGES: ReadonlyMap<unknown, string> = new Map([
  ['@statelyai.register', '@statelyai/sdk'],
  ['xstate.inspecting', '@xstate/inspect'],
  ['service.register', '@xstate/inspect'],
]);

/** Returns why the sender of a message is not supported, if it is one of those clients. */
export const explainUnsupportedClient = (bytes: Buffer): string | undefined => {
  if (checkJsonSize(bytes) !== undefined) return undefined;
  try {
    const name = PACKAGES.get(JSON.parse(bytes.toString()).type);
    return name && `${name} is not supported; use greenwave/inspect`;
  } catch {
    return undefined;
  }
};

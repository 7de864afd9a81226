/**
 * Encodes the datagrams with which a holder introduces itself to processes that do not know its key.
 * Each is one line: a prefix that no message starts with, the id of the root, `?` if the receivers
 * should introduce themselves too or else `!`, and a grant. A grant certifies itself, so the line
 * needs no signature. The same line carries a revocation to its holder, whom nobody else answers.
 */
import { GRANT_CHARS_MAX, type Holder } from '../../../protocol/cluster/key-records.ts';
import {
  type Introduction,
  ROOT_ID_CHARS,
} from '../../../protocol/cluster/message-authentication.ts';
import type { KeyRegistry } from './key-registry.ts';

const PREFIX = Buffer.from('greenwave-grant ');

export const isIntroduction = (bytes: Uint8Array): boolean =>
  bytes.length >= PREFIX.length && PREFIX.compare(bytes, 0, PREFIX.length) === 0;

export const encodeIntroductions = (
  rootId: string,
  chain: readonly string[],
  isAsking: boolean,
): Uint8Array[] =>
  // The root has no grant, but may ask.
  (chain.length === 0 && isAsking ? [''] : chain).map((grant) =>
    Buffer.from(`${PREFIX}${rootId}${isAsking ? '?' : '!'}${grant}`),
  );

/** Returns the records that show a holder that its key is revoked, if they fit in datagrams. */
export const listRevocationsOf = ({ key, issuer }: Holder, registry: KeyRegistry): string[] =>
  registry.records
    .filter(({ content }) => content.kind === 'revocation' && [key, issuer].includes(content.key))
    .filter(({ text }) => text.length <= GRANT_CHARS_MAX)
    .flatMap(({ text, content }) => [...(registry.find(content.issuer)?.chain ?? []), text]);

/** Adds the record of an introduction. Returns undefined if the bytes are something else. */
export const learnIntroduction = (
  bytes: Uint8Array,
  registry: KeyRegistry,
): Introduction | undefined => {
  if (!isIntroduction(bytes)) return undefined;
  const line = Buffer.from(bytes.subarray(PREFIX.length)).toString('latin1');
  if (line.slice(0, ROOT_ID_CHARS) !== registry.root?.slice(0, ROOT_ID_CHARS))
    return { isAsking: false };
  registry.addFromAnyone(line.slice(ROOT_ID_CHARS + 1));
  return { isAsking: line[ROOT_ID_CHARS] === '?' };
};

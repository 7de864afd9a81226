/** The keys of a simulated district, as its administrator hands them out. */
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import type { KeyAuthority, KeyFile, OperatorTools } from './operator-tools.ts';

/** With `holders`, each board and person has a key of its own, which can be revoked. */
export type KeyScheme = 'none' | 'shared' | 'holders';

export interface FieldKeys {
  /** Gives orders, changes and plans. */
  readonly operator: MessageAuthenticator;
  /** Retires nodes and revokes keys. */
  readonly administrator: MessageAuthenticator;
  /** The key of `greenwave watch`. */
  readonly reader: MessageAuthenticator;
  /** Loads a valid key of a node on a board whose state directory is empty. */
  loadBoardKey(node: string): MessageAuthenticator;
  /** Loads a key with which a board accepts none of its peers. */
  loadForeignKey(node: string): MessageAuthenticator;
}

const createSharedKeys = (tools: OperatorTools, district: string): FieldKeys => {
  const { node, operator } = tools.createKeys(district);
  return {
    operator,
    administrator: operator,
    reader: node,
    loadBoardKey: () => node,
    loadForeignKey: (id) => tools.createKeyAuthority(district).add(id, 'board')(),
  };
};

type RevocationScope = Parameters<KeyAuthority['revoke']>[1];

export class HolderKeys implements FieldKeys {
  readonly administrator: MessageAuthenticator;
  readonly reader: MessageAuthenticator;
  operator: MessageAuthenticator;
  readonly #authority: KeyAuthority;
  readonly #shared: MessageAuthenticator;
  /** The valid key file of each holder, by name. */
  readonly #files = new Map<string, KeyFile>();

  constructor(tools: OperatorTools, district: string) {
    this.#authority = tools.createKeyAuthority(district);
    this.#shared = tools.createKeys(district).node;
    this.administrator = this.#authority.administrator;
    this.reader = this.#load('reader', 'person');
    this.operator = this.#load('operator', 'person');
  }

  loadBoardKey(node: string): MessageAuthenticator {
    return this.#load(node, 'board');
  }

  /** A migrated board that has lost its state directory is left with the shared key. */
  loadForeignKey(): MessageAuthenticator {
    return this.#shared;
  }

  /** Nodes learn of a revocation from the administrator's observer, or from a later key file. */
  revokeBoard(node: string): void {
    this.#authority.revoke(node);
    this.#files.delete(node);
  }

  retireBoard(node: string): void {
    this.#authority.retire(node);
    this.#files.delete(node);
  }

  /** Revokes the operator's key, and issues a new one. Returns a thief's copy of the old key. */
  revokeOperator(scope: RevocationScope): MessageAuthenticator {
    const stolen = this.#load('operator', 'person');
    this.#authority.revoke('operator', scope);
    this.#files.delete('operator');
    this.operator = this.#load('operator', 'person');
    return stolen;
  }

  #load(name: string, role: 'board' | 'person'): MessageAuthenticator {
    const file = this.#files.getOrInsertComputed(name, () => this.#authority.add(name, role));
    return file();
  }
}

export const createFieldKeys = (
  scheme: KeyScheme,
  tools: OperatorTools,
  district: string,
): FieldKeys | undefined => {
  if (scheme === 'none') return undefined;
  return scheme === 'shared' ? createSharedKeys(tools, district) : new HolderKeys(tools, district);
};

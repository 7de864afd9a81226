/**
 * The key records that one process knows. It is a grow-only set: a record enters if its issuer may
 * sign it, and never leaves. `trust.ts` derives the holders from it.
 */
import { type Holder, type KeyRecord, RECORDS_MAX } from '../../../protocol/cluster/key-records.ts';
import { hashText, keyIdOf } from './key-pair.ts';
import { isSignedByIssuer, parseRecord, type SignedRecord } from './signed-record.ts';
import { deriveTrust, type Trust } from './trust.ts';

export interface TrustAnchor {
  /** The public key of the root. Unknown until a district with a shared secret migrates. */
  readonly root?: string | undefined;
  /** Returns true for a key that may introduce the root. */
  readonly mayMigrate?: (key: string) => boolean;
}

/** A record can be checked only after the one that appoints its issuer. */
const depthOf = ({ content }: SignedRecord): number =>
  content.kind === 'migration' ? 0 : isAppointment(content) ? 1 : 2;

const isAppointment = (content: KeyRecord): boolean =>
  content.kind === 'grant' && content.role === 'administrator';

export class KeyRegistry {
  readonly #mayMigrate: (key: string) => boolean;
  readonly #records = new Map<string, SignedRecord>();
  /** Every key that the root has appointed, revoked or not. */
  readonly #administrators = new Set<string>();
  readonly #listeners = new Set<(added: readonly SignedRecord[]) => void>();
  #grantCount = 0;
  #root: string | undefined;
  #trust: Trust = { holders: [], keptSharedCommands: undefined };
  #index = new Map<string, Holder>();
  #digest = '';

  constructor({ root, mayMigrate = () => false }: TrustAnchor) {
    this.#root = root;
    this.#mayMigrate = mayMigrate;
    this.#derive();
  }

  get root(): string | undefined {
    return this.#root;
  }

  /** The records, each after the one that appoints its issuer. */
  get records(): readonly SignedRecord[] {
    return [...this.#records.values()];
  }

  /** Equal in two processes exactly if they have the same records. */
  get digest(): string {
    return this.#digest;
  }

  /** All holders, including revoked ones and the root. */
  get holders(): readonly Holder[] {
    return this.#trust.holders;
  }

  get isSharedKeyDisabled(): boolean {
    return this.#trust.keptSharedCommands !== undefined;
  }

  /** The digests of the shared keys' commands that stay valid. Undefined until they are disabled. */
  get keptSharedCommands(): ReadonlySet<string> | undefined {
    return this.#trust.keptSharedCommands;
  }

  /** Looks up a holder, which may be revoked, by its public key or the id of that key. */
  find(key: string): Holder | undefined {
    return this.#index.get(key);
  }

  /**
   * Adds records from a key file, from storage or from a sender whose key is valid. Returns the new
   * ones, and ignores those that are invalid or whose issuer may not sign them.
   */
  add(texts: readonly string[]): SignedRecord[] {
    return this.#addIf(texts, () => true);
  }

  /** Like `add`, for any sender: takes only grants, and none from a revoked administrator. */
  addGrants(texts: readonly string[]): SignedRecord[] {
    return this.#addIf(texts, ({ content }) => {
      return content.kind === 'grant' && !this.find(content.issuer)?.isRevoked;
    });
  }

  /**
   * Like `addGrants`, but also takes a revocation. Its issuer is valid here, and so could have
   * delivered it itself.
   */
  addFromAnyone(text: string): SignedRecord[] {
    return this.#addIf([text], ({ content }) => this.find(content.issuer)?.isRevoked === false);
  }

  /** Calls `listener` with the new records after each change. Returns a function that ends this. */
  onChange(listener: (added: readonly SignedRecord[]) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #addIf(texts: readonly string[], isWanted: (record: SignedRecord) => boolean): SignedRecord[] {
    const added = texts
      .filter((text) => !this.#records.has(text))
      .flatMap((text) => parseRecord(text) ?? [])
      .sort((a, b) => depthOf(a) - depthOf(b))
      .filter((record) => isWanted(record) && this.#insert(record));
    if (added.length === 0) return added;
    this.#derive();
    for (const listener of [...this.#listeners]) listener(added);
    return added;
  }

  #insert(record: SignedRecord): boolean {
    const { content, text } = record;
    const isGrant = content.kind === 'grant';
    // Grants have a limit of their own, so that they never leave a revocation without room.
    const count = isGrant ? this.#grantCount : this.#records.size - this.#grantCount;
    if (this.#records.has(text) || count >= RECORDS_MAX) return false;
    if (!this.#maySign(content) || !isSignedByIssuer(record)) return false;
    this.#records.set(text, record);
    if (isGrant) this.#grantCount += 1;
    if (isGrant && isAppointment(content)) this.#administrators.add(content.key);
    if (content.kind === 'migration') this.#root = content.root;
    return true;
  }

  #maySign(content: KeyRecord): boolean {
    const { issuer } = content;
    if (content.kind === 'migration') return this.#root === undefined && this.#mayMigrate(issuer);
    if (isAppointment(content)) return issuer === this.#root;
    const isRevokedByRoot = content.kind === 'revocation' && issuer === this.#root;
    return isRevokedByRoot || this.#administrators.has(issuer);
  }

  #derive(): void {
    const { records } = this;
    if (this.#root !== undefined) this.#trust = deriveTrust(this.#root, records);
    // A revoked key must not hide a valid one that has the same id.
    const ranked = this.holders.toSorted((a, b) => Number(b.isRevoked) - Number(a.isRevoked));
    this.#index = new Map(
      ranked.flatMap((holder) => [
        [holder.key, holder],
        [keyIdOf(holder.key), holder],
      ]),
    );
    // The migration only names the root, which a key file of the new kind states instead.
    const ids = records.filter(({ content }) => content.kind !== 'migration').map(({ id }) => id);
    this.#digest = hashText([this.#root ?? '', ...ids.sort()].join());
  }
}

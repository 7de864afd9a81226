/**
 * The keys of a sample district, for benchmarks, fuzz targets and tests. Each key is derived from a
 * name, so every process computes the same ones. They are therefore no secret.
 */
import { createHash } from 'node:crypto';
import { type KeyGrant, SHARED_KEY } from '../protocol/cluster/key-records.ts';
import { Keyring } from '../runtime/keys/authentication/keyring.ts';
import type { HolderFile } from '../runtime/keys/holders/holder-file.ts';
import {
  importPrivateKey,
  importPublicKey,
  type KeyPair,
  toKeyPair,
} from '../runtime/keys/holders/key-pair.ts';
import { signRecord } from '../runtime/keys/holders/signed-record.ts';

type GrantFields = Partial<Pick<KeyGrant, 'role' | 'commands' | 'intersections' | 'expiresMs'>>;

export class SampleKeys {
  readonly district: string;
  readonly #seed: string;
  readonly root: KeyPair;
  readonly administrator: KeyPair;
  /** The root's grant for the administrator. */
  readonly appointment: string;

  /** Districts with different seeds have different roots and shared secrets. */
  constructor(district: string, seed = '') {
    this.district = district;
    this.#seed = seed;
    this.root = this.keyPair('root');
    this.administrator = this.keyPair('admin');
    this.appointment = signRecord(
      { kind: 'grant', key: this.administrator.public, name: 'admin', role: 'administrator' },
      this.root,
    );
  }

  keyPair(name: string): KeyPair {
    return toKeyPair(this.#derive(name).toString('base64url'));
  }

  /** Returns the administrator's grant for a holder, by default a board. */
  grant(name: string, fields: GrantFields = {}): string {
    const key = this.keyPair(name).public;
    return signRecord({ kind: 'grant', key, name, role: 'board', ...fields }, this.administrator);
  }

  /** Returns the record that revokes a holder or, for `SHARED_KEY`, disables the shared keys. */
  revocation(name: string): string {
    const key = name === SHARED_KEY ? name : this.keyPair(name).public;
    return signRecord({ kind: 'revocation', key, grants: [], commands: [] }, this.administrator);
  }

  /** Returns the record with which the shared keys' operator introduces the root. */
  migration(): string {
    return signRecord({ kind: 'migration', root: this.root.public }, this.keyPair('operator'));
  }

  /** Returns a holder's key file, which knows no other holder except the administrator. */
  file(name: string, fields: GrantFields = {}): HolderFile {
    const grants = name === 'admin' ? [] : [this.grant(name, fields)];
    return {
      district: this.district,
      root: this.root.public,
      private: this.keyPair(name).private,
      records: name === 'root' ? [] : [this.appointment, ...grants],
    };
  }

  keyring(name: string, fields: GrantFields = {}): Keyring {
    return new Keyring(this.district, this.file(name, fields));
  }

  /** Returns the keyring of a node or an operator of the district before its migration. */
  sharedKeyring(kind: 'node' | 'operator' = 'node'): Keyring {
    const operator = this.keyPair('operator');
    return new Keyring(this.district, {
      district: [{ secret: this.#derive('secret'), isSealing: true }],
      operatorPublic: importPublicKey(operator.public),
      ...(kind === 'operator' && { operatorPrivate: importPrivateKey(operator.private) }),
    });
  }

  /** Gives a keyring with the shared keys a key of its own, as a migration does. */
  migrate(keyring: Keyring, name: string, fields: GrantFields = {}): Keyring {
    keyring.keyPair = this.keyPair(name);
    keyring.registry.add([this.migration(), this.appointment, this.grant(name, fields)]);
    return keyring;
  }

  #derive(name: string): Buffer {
    return createHash('sha256').update(`${this.#seed} ${name}`).digest();
  }
}

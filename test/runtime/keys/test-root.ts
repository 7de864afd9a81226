/** The root and the administrator of a test district. Keys follow from names, so runs repeat. */
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type KeyGrant, SHARED_KEY } from '../../../protocol/cluster/key-records.ts';
import { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import type { HolderFile } from '../../../runtime/keys/holders/holder-file.ts';
import { type KeyPair, toKeyPair } from '../../../runtime/keys/holders/key-pair.ts';
import { signRecord } from '../../../runtime/keys/holders/signed-record.ts';

export type GrantFields = Omit<KeyGrant, 'kind' | 'issuer' | 'key' | 'name'>;

export class TestRoot {
  readonly district: string;
  readonly root: KeyPair;
  /** The grant of the holder `administrator`. */
  readonly appointment: string;
  readonly #salt: string;

  constructor(district: string, salt = '') {
    this.district = district;
    this.#salt = salt;
    this.root = this.pairOf('root');
    const [name, key] = ['administrator', this.pairOf('administrator').public] as const;
    this.appointment = signRecord({ kind: 'grant', key, name, role: name }, this.root);
  }

  pairOf(name: string): KeyPair {
    return toKeyPair(createHash('sha256').update(`${this.#salt} ${name}`).digest('base64url'));
  }

  grant(name: string, fields: GrantFields): string {
    const key = this.pairOf(name).public;
    const issuer = fields.role === 'administrator' ? this.root : this.pairOf('administrator');
    return signRecord({ kind: 'grant', key, name, ...fields }, issuer);
  }

  /** Revokes a holder, or with `shared`, disables the shared keys. */
  revoke(name: string, commands: string[] = []): string {
    const key = name === SHARED_KEY ? name : this.pairOf(name).public;
    return signRecord({ kind: 'revocation', key, grants: [], commands }, this.root);
  }

  /** @param others By default, what a district starts with that never had shared keys. */
  createFile(name: string, fields?: GrantFields, others = [this.revoke(SHARED_KEY)]): HolderFile {
    const records = [this.appointment, ...(fields ? [this.grant(name, fields)] : []), ...others];
    const { district, root } = this;
    return { district, root: root.public, private: this.pairOf(name).private, records };
  }

  createKeyring(...args: Parameters<TestRoot['createFile']>): Keyring {
    return new Keyring(this.district, this.createFile(...args));
  }

  writeFile(folder: string, ...args: Parameters<TestRoot['createFile']>): string {
    const file = join(folder, `${this.#salt}${args[0]}.key`);
    writeFileSync(file, JSON.stringify(this.createFile(...args)), { mode: 0o600 });
    return file;
  }
}

/**
 * Writes the files of `greenwave up --city`: the districts, as `greenwave split` would, and the
 * configuration of the NATS servers, as `greenwave city-config` would. All servers share this host,
 * so each gets its own port and store.
 */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { CENTRE, listMembers, OPERATOR } from '../../../gateways/city/setup/city-members.ts';
import {
  buildGatewayLogin,
  buildHubConfig,
  buildLeafConfig,
} from '../../../gateways/city/setup/server-config.ts';
import { makePrivateFolder } from '../../../platform/private-folder.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';

export const LOOPBACK = '127.0.0.1';
const PASSWORD_BYTES = 24;

export interface ServerFiles {
  readonly config: string;
  readonly url: string;
}

export interface CityDistrict {
  readonly name: string;
  readonly file: string;
  /** The parent directory of the nodes' stores. */
  readonly data: string;
  readonly leaf: ServerFiles;
  readonly gatewayCreds: string;
}

export interface CityFiles {
  readonly hub: ServerFiles;
  readonly centreCreds: string;
  readonly operatorCreds: string;
  readonly districts: readonly CityDistrict[];
}

const findFreePorts = async (count: number): Promise<number[]> => {
  const servers = Array.from({ length: count }, () => createServer().listen(0, LOOPBACK));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  // A listening TCP server always has an `AddressInfo`.
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
};

/** `folder` must be private, because it receives passwords. All districts join `corridor`. */
export const writeCityFiles = async (
  districts: readonly DistrictFile[],
  { folder, corridor }: { folder: string; corridor: string | undefined },
): Promise<CityFiles> => {
  const names = districts.map(({ name }) => name);
  const members = listMembers(
    districts.map((district) => ({ file: district.name, district })),
    corridor === undefined ? [] : [{ name: corridor, districts: names }],
  );
  const [port = 0, leafPort = 0, discoveryPort = 0, ...clientPorts] = await findFreePorts(
    3 + members.length,
  );
  const users = [CENTRE, OPERATOR, ...members.map(({ id }) => id)];
  const passwords = new Map(users.map((id) => [id, randomBytes(PASSWORD_BYTES).toString('hex')]));
  const passwordOf = (user: string) => passwords.get(user) ?? '';
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text, { mode: 0o600 });
    return join(folder, name);
  };
  const planServer = (id: string, clientPort: number) => {
    const storeDir = join(folder, 'nats', id);
    makePrivateFolder(storeDir);
    return { members, hub: LOOPBACK, listen: LOOPBACK, port: clientPort, leafPort, storeDir };
  };
  return {
    hub: {
      config: write(`${CENTRE}.conf`, buildHubConfig(planServer(CENTRE, port), passwordOf)),
      url: `nats://${LOOPBACK}:${port}`,
    },
    centreCreds: write(`${CENTRE}.creds`, `${CENTRE}:${passwordOf(CENTRE)}\n`),
    operatorCreds: write(`${OPERATOR}.creds`, `${OPERATOR}:${passwordOf(OPERATOR)}\n`),
    districts: members.map((member, k) => {
      const { id, district: name } = member;
      const clientPort = clientPorts[k] ?? 0;
      // With its own discovery port, the city does not meet another city on this host.
      const discovery = { ...districts[k]?.discovery, port: discoveryPort };
      const config = buildLeafConfig(planServer(id, clientPort), member, passwordOf);
      return {
        name,
        file: write(`${id}.json`, JSON.stringify({ ...districts[k], discovery }, null, 2)),
        data: join(folder, 'data', id),
        leaf: { config: write(`${id}.conf`, config), url: `nats://${LOOPBACK}:${clientPort}` },
        gatewayCreds: write(`${id}.gateway.creds`, buildGatewayLogin(member, passwordOf)),
      };
    }),
  };
};

/**
 * Builds the configuration files of a city: for the hub and each leaf server, and for the systemd
 * units of the control centre and the gateways. Pure functions; `config-folder.ts` writes the files.
 */
import { createHash } from 'node:crypto';
import { isIP } from 'node:net';
import { subjectsOf, toSubjectToken } from '../subjects.ts';
import { CENTRE, type Member, OPERATOR } from './city-members.ts';

/** Where the systemd units expect the credentials of the control centre and of a gateway. */
const CENTRE_CREDS = '/etc/greenwave/centre.creds';
const GATEWAY_CREDS = '/etc/greenwave/city.creds';
const GATEWAY = 'gateway';
const HEADER = '# Written by greenwave city-config. Run it again instead of editing this file.';
/** With this interval a dead link is detected within 30 s. The default takes minutes. */
const PING_INTERVAL = 'ping_interval: "10s"';

export interface CityPlan {
  readonly members: readonly Member[];
  /** The name or address at which districts and operators reach the hub. */
  readonly hub: string;
  /** The address on which the hub listens. */
  readonly listen: string;
  /** The port for clients on every server, and the hub's port for leaf servers. */
  readonly port: number;
  readonly leafPort: number;
  readonly storeDir: string;
  /** Paths on the hosts that run the servers. */
  readonly tls?: { readonly cert: string; readonly key: string; readonly ca?: string };
}

/** Returns the password of a NATS user. */
export type Passwords = (user: string) => string;

/** The NATS configuration format has the same escapes as JSON for quotes and backslashes. */
const quote = (text: string): string => JSON.stringify(text);
const quoteAll = (texts: readonly string[]): string => `[${texts.map(quote).join(', ')}]`;
const joinHostPort = (host: string, port: number): string =>
  `${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
const joinLines = (...lines: readonly (string | undefined)[]): string =>
  `${[HEADER, ...lines].filter((line) => line !== undefined).join('\n')}\n`;

interface Permissions {
  readonly publish: readonly string[];
  readonly subscribe: readonly string[];
}

/**
 * A district may publish only in its own name. The summary is listed although the wildcard matches
 * it, because the servers otherwise do not forward the control centre's subscription.
 */
const listDistrictPermissions = ({ district, id, corridor }: Member): Permissions => {
  const { all, summary, ask, order } = subjectsOf(toSubjectToken(district));
  const others = subjectsOf('*');
  const shared = corridor === undefined ? [] : [others.corridor(corridor)];
  return {
    publish: [summary, all, '$JSC.R.>', '_INBOX.>', ...shared],
    subscribe: [
      `$JS.${id}.API.CONSUMER.>`,
      '$JS.FC.>',
      ask,
      order,
      others.platoons(district),
      ...shared,
    ],
  };
};

/** An operator may send queries and commands, but has no access to the streams. */
const OPERATOR_PERMISSIONS: Permissions = {
  publish: [subjectsOf('*').ask, subjectsOf('*').order],
  subscribe: ['_INBOX.>'],
};

export const buildHubConfig = (plan: CityPlan, passwordOf: Passwords): string => {
  const { members, listen, port, leafPort, storeDir, tls } = plan;
  const formatUser = (user: string, type: 'STANDARD' | 'LEAFNODE', permissions?: Permissions) =>
    [
      `{ user: ${quote(user)}, password: ${quote(passwordOf(user))}`,
      `  allowed_connection_types: ${quoteAll([type])}`,
      ...(permissions
        ? [
            '  permissions: {',
            `    publish: ${quoteAll(permissions.publish)}`,
            `    subscribe: ${quoteAll(permissions.subscribe)}`,
            '  }',
          ]
        : []),
      '}',
    ].map((line) => `      ${line}`);
  const tlsBlock = tls && `tls { cert_file: ${quote(tls.cert)}, key_file: ${quote(tls.key)} }`;
  return joinLines(
    `server_name: ${quote(CENTRE)}`,
    `listen: ${quote(joinHostPort(listen, port))}`,
    tlsBlock,
    `jetstream { domain: ${quote(CENTRE)}, store_dir: ${quote(storeDir)} }`,
    'leafnodes {',
    `  listen: ${quote(joinHostPort(listen, leafPort))}`,
    '  no_advertise: true',
    tlsBlock && `  ${tlsBlock}`,
    '}',
    PING_INTERVAL,
    'accounts {',
    '  city {',
    '    jetstream: enabled',
    '    users: [',
    ...formatUser(CENTRE, 'STANDARD'),
    ...formatUser(OPERATOR, 'STANDARD', OPERATOR_PERMISSIONS),
    ...members.flatMap((one) => formatUser(one.id, 'LEAFNODE', listDistrictPermissions(one))),
    '    ]',
    '  }',
    '}',
  );
};

/** It differs from the district's password, which any process on the leaf's port could collect. */
const deriveGatewayPassword = (districtPassword: string): string =>
  createHash('sha256').update(`${GATEWAY} ${districtPassword}`).digest('hex');

/** The login at a district's leaf server, which keeps the other users of its host out. */
export const buildGatewayLogin = ({ id }: Member, passwordOf: Passwords): string =>
  `${GATEWAY}:${deriveGatewayPassword(passwordOf(id))}\n`;

export const buildLeafConfig = (plan: CityPlan, { id }: Member, passwordOf: Passwords): string => {
  const { hub, port, leafPort, storeDir, tls } = plan;
  const login = `${id}:${encodeURIComponent(passwordOf(id))}`;
  const url = `${tls ? 'tls' : 'nats-leaf'}://${login}@${joinHostPort(hub, leafPort)}`;
  // Without a `tls` block, a leaf would accept a hub that offers no TLS.
  const trust = tls?.ca === undefined ? 'insecure: false' : `ca_file: ${quote(tls.ca)}`;
  return joinLines(
    `server_name: ${quote(id)}`,
    `listen: ${quote(joinHostPort('127.0.0.1', port))}`,
    `authorization { user: ${quote(GATEWAY)}, password: ${quote(deriveGatewayPassword(passwordOf(id)))} }`,
    `jetstream { domain: ${quote(id)}, store_dir: ${quote(storeDir)} }`,
    'leafnodes { remotes: [{',
    `  url: ${quote(url)}`,
    tls && `  tls { ${trust} }`,
    '}] }',
    PING_INTERVAL,
  );
};

/**
 * Formats a variable of an `EnvironmentFile`. systemd removes the outer quotes when it reads the
 * file, and the inner ones when it splits the variable into arguments.
 */
const formatArguments = (variable: string, args: readonly string[]): string => {
  const words = args.map((arg) =>
    /^[\w@%+=:,./[\]-]+$/.test(arg) ? arg : `'${arg.replaceAll(/['\\]/g, '\\$&')}'`,
  );
  return `${variable}="${words.join(' ').replaceAll(/["\\$`]/g, '\\$&')}"`;
};

/** The options with which a command reaches the hub from another host. */
export const listHubOptions = ({ hub, port, tls }: CityPlan): string[] => [
  '--nats',
  `${tls ? 'tls' : 'nats'}://${joinHostPort(hub, port)}`,
  ...(tls?.ca === undefined ? [] : ['--nats-ca', tls.ca]),
];

export const buildCentreEnvironment = (plan: CityPlan): string => {
  const { members, listen, tls } = plan;
  const local = listen === '0.0.0.0' || listen === '::' ? '127.0.0.1' : listen;
  return joinLines(
    formatArguments('CENTRE', [
      // The certificate is valid only for the hub's public name.
      ...listHubOptions(tls ? plan : { ...plan, hub: local }),
      '--nats-creds',
      CENTRE_CREDS,
      ...members.map(({ district }) => `--districts=${district}`),
    ]),
  );
};

export const buildGatewayEnvironment = ({ port }: CityPlan, { corridor }: Member): string =>
  joinLines(
    formatArguments('CITY', [
      '--nats',
      `nats://${joinHostPort('127.0.0.1', port)}`,
      '--nats-creds',
      GATEWAY_CREDS,
      ...(corridor === undefined ? [] : ['--corridor', corridor]),
    ]),
  );

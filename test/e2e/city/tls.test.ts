/**
 * Districts and operators connect to the control centre over TLS, using the configuration files in
 * docs/city.md.
 */
import { connect, type NatsConnection } from '@nats-io/transport-node';
import { afterAll, expect, test } from 'vitest';
import { StreamEngine } from '../../../integrations/nats/gateway/stream-engine.ts';
import type { NatsServer } from '../../../tools/bench/city/nats-server.ts';
import { findFreePorts } from '../../../tools/bench/processes/scratch.ts';
import { blocksOf } from '../../docs/blocks.ts';
import { summary } from '../../integrations/nats/centre/district-messages.ts';
import { Sandbox } from '../processes.ts';
import { createCertificate, hasOpenssl } from '../rsmp/certificates.ts';
import { createDocumentedServer } from './documented-server.ts';
import { hasNats } from './nats.ts';

const description = 'NATS TLS tests';
const isAvailable = hasNats(description) && hasOpenssl(description);
const sandbox = new Sandbox();
const servers: NatsServer[] = [];
let north: NatsConnection | undefined;

afterAll(async () => {
  await sandbox.clear();
  void north?.close().catch(() => {});
  for (const server of servers) await server.stop();
});

test.skipIf(!isAvailable)(
  'a district reports to the control centre over TLS, and a client that trusts a different certificate cannot connect',
  async () => {
    const [port = 0, leafPort = 0, northPort = 0] = await findFreePorts(3);
    const [hubConfig = '', leafConfig = '', hubTlsConfig = '', leafTlsConfig = ''] = blocksOf(
      'docs/city.md',
      'conf',
    );
    const [own, unrelated] = [
      createCertificate(sandbox, 'own'),
      createCertificate(sandbox, 'strange'),
    ];
    const changes = [
      ['/etc/nats/centre.pem', own.cert],
      ['/etc/nats/centre.key', own.key],
      ['/etc/nats/ca.pem', own.cert],
    ] as const;
    const withTls = (settings: string, tls: string) => settings.replace(/^leafnodes .*$/m, tls);
    const hub = createDocumentedServer(sandbox, withTls(hubConfig, hubTlsConfig), {
      port,
      leafPort,
      changes,
    });
    const leaf = createDocumentedServer(sandbox, withTls(leafConfig, leafTlsConfig), {
      port: northPort,
      leafPort,
      changes,
    });
    servers.push(hub, leaf);
    await Promise.all([hub.start(), leaf.start()]);
    north = await connect({ servers: leaf.url });
    const engine = new StreamEngine({
      connection: north,
      district: 'north',
      retainedBytesMax: 10_000_000,
      onError: () => {},
    });
    const address = ['--nats', `tls://localhost:${port}`];
    const centre = sandbox.start('centre', ...address, '--nats-ca', own.cert, '--json');
    const publish = () => engine.replace(summary('north', { atMs: Date.now() }));
    const timer = setInterval(publish, 500);
    await centre.until('north', () => /"kind":"district","name":"north"/.test(centre.stdout));
    clearInterval(timer);

    const clientWithWrongCa = sandbox.start('status', ...address, '--nats-ca', unrelated.cert);
    expect(await clientWithWrongCa.ended()).toBe(2);
    expect(clientWithWrongCa.stderr).toMatch(
      /cannot connect to the NATS server \S+: .*certificate/,
    );
  },
  120_000,
);

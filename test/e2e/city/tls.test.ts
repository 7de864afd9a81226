/**
 * Districts and operators connect to the control centre over TLS, using the configuration files in
 * docs/city.md.
 */
import { connect, type NatsConnection } from '@nats-io/transport-node';
import { afterAll, expect, test } from 'vitest';
import { StreamEngine } from '../../../integrations/nats/gateway/stream-engine.ts';
import type { NatsServer } from '../../../tools/bench/city/nats-server.ts';
import { freePorts } from '../../../tools/bench/processes/scratch.ts';
import { blocksOf } from '../../docs/blocks.ts';
import { summary } from '../../integrations/nats/centre/told.ts';
import { Bench } from '../processes.ts';
import { hasOpenssl, ownCertificate } from '../rsmp/certificates.ts';
import { manualServer } from './manual-server.ts';
import { hasNats } from './nats.ts';

const what = 'NATS TLS tests';
const isThere = hasNats(what) && hasOpenssl(what);
const bench = new Bench();
const servers: NatsServer[] = [];
let north: NatsConnection | undefined;

afterAll(async () => {
  await bench.clear();
  void north?.close().catch(() => {});
  for (const server of servers) await server.stop();
});

test.skipIf(!isThere)(
  'a district reports to the control centre over TLS, and a client that trusts a different certificate cannot connect',
  async () => {
    const [port = 0, leafPort = 0, northPort = 0] = await freePorts(3);
    const [atCentre = '', besideNorth = '', tlsAtCentre = '', tlsBesideNorth = ''] = blocksOf(
      'docs/city.md',
      'conf',
    );
    const [own, strange] = [ownCertificate(bench, 'own'), ownCertificate(bench, 'strange')];
    const changes = [
      ['/etc/nats/centre.pem', own.cert],
      ['/etc/nats/centre.key', own.key],
      ['/etc/nats/ca.pem', own.cert],
    ] as const;
    const withTls = (settings: string, tls: string) => settings.replace(/^leafnodes .*$/m, tls);
    const hub = manualServer(bench, withTls(atCentre, tlsAtCentre), { port, leafPort, changes });
    const leaf = manualServer(bench, withTls(besideNorth, tlsBesideNorth), {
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
      keptBytesMax: 10_000_000,
      tell: () => {},
    });
    const address = ['--nats', `tls://localhost:${port}`];
    const centre = bench.start('centre', ...address, '--nats-ca', own.cert, '--json');
    const tell = () => engine.replace(summary('north', { atMs: Date.now() }));
    const telling = setInterval(tell, 500);
    await centre.until('north', () => /"kind":"district","name":"north"/.test(centre.stdout));
    clearInterval(telling);

    const deceived = bench.start('status', ...address, '--nats-ca', strange.cert);
    expect(await deceived.ended()).toBe(2);
    expect(deceived.stderr).toMatch(/cannot connect to the NATS server \S+: .*certificate/);
  },
  120_000,
);

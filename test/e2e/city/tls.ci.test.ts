/**
 * Districts and operators connect to the hub over TLS and with passwords, and each failure is
 * explained. The servers use the files that `greenwave city-config` writes.
 */
import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { connectToNats, type NatsOptions } from '../../../gateways/city/client/connection.ts';
import { StreamEngine } from '../../../gateways/city/gateway/stream-engine.ts';
import { event, summary } from '../../gateways/city/centre/district-messages.ts';
import { Sandbox } from '../processes.ts';
import { hasOpenssl } from '../rsmp/certificates.ts';
import { ConfiguredCity } from './configured-city.ts';
import { hasNats } from './nats.ts';

const description = 'NATS TLS tests';
const sandbox = new Sandbox();
const [cert, key] = [sandbox.path('hub.pem'), sandbox.path('hub.key')];
afterAll(() => sandbox.clear());

/** Creates a self-signed certificate that is valid for a single name or address. */
const createCertificate = (name: string, altName: string) => {
  const kind = ['-x509', '-nodes', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256'];
  const about = ['-subj', '/CN=hub', '-addext', `subjectAltName=${altName}`];
  const files = ['-keyout', sandbox.path(`${name}.key`), '-out', sandbox.path(`${name}.pem`)];
  execFileSync('openssl', ['req', ...kind, ...about, ...files], { stdio: 'ignore' });
};

const tryConnecting = async (options: NatsOptions): Promise<void> => {
  await (await connectToNats(options, { name: 'test' })).close();
};

describe.skipIf(!hasNats(description) || !hasOpenssl(description))('a hub with TLS', () => {
  let city: ConfiguredCity;
  beforeAll(async () => {
    createCertificate('hub', 'IP:127.0.0.1');
    createCertificate('local', 'DNS:localhost');
    city = await ConfiguredCity.open(sandbox, { tlsCert: cert, tlsKey: key, tlsCa: cert });
  });
  afterAll(() => city.close());

  test('receives the events of a district, with a certificate for its address alone', async () => {
    const engine = new StreamEngine({
      connection: await city.connect('leaf'),
      district: 'north',
      retainedBytesMax: 10_000_000,
      onError: () => {},
    });
    const centre = sandbox.start('centre', ...city.argumentsFor('hub'), '--page-port', '0');
    engine.keep(event('north', 'first', Date.now()), () => {});
    const timer = setInterval(() => engine.replace(summary('north', { atMs: Date.now() })), 500);
    await centre.until('the event', () => /north agreed: /.test(centre.stdout));
    clearInterval(timer);
  });

  test('a control centre says why it cannot connect', async () => {
    const centre = sandbox.start(
      'centre',
      '--nats',
      city.optionsFor('hub').nats,
      '--page-port',
      '0',
    );
    await centre.until('the reason', () => /not trusted .*--nats-ca/.test(centre.stdout));
  });

  test.each([
    ['a wrong password', 'operator:secret', /login was refused; check the credentials in /],
    ['a file without a user', 'secret', /write one line USER:PASSWORD/],
  ])('%s is explained without printing it', async (_, text, reason) => {
    const natsCreds = sandbox.file('wrong.creds', text);
    const error = await tryConnecting({ ...city.optionsFor('hub'), natsCreds }).catch(String);
    expect(error).toMatch(reason);
    expect(error).not.toContain('secret');
  });

  test("a leaf server refuses a client without the gateway's password", async () => {
    await expect(tryConnecting({ nats: city.optionsFor('leaf').nats })).rejects.toThrow(
      /--nats-creds/,
    );
  });

  test('a client that demands TLS refuses a server without it', async () => {
    const options = { ...city.optionsFor('leaf'), natsCa: cert };
    await expect(tryConnecting(options)).rejects.toThrow(/does not offer TLS/);
  });

  test('a certificate for localhost is not accepted for an address', async () => {
    await city.start('hub', (text) => text.replaceAll(sandbox.path('hub'), sandbox.path('local')));
    const options = { ...city.optionsFor('hub'), natsCa: sandbox.path('local.pem') };
    await expect(tryConnecting(options)).rejects.toThrow(/certificate is for another host/);
    await tryConnecting({ ...options, nats: options.nats.replace('127.0.0.1', 'localhost') });
  });
});

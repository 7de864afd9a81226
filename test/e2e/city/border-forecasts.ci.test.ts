/**
 * Two districts of real processes with simulated traffic exchange forecasts of the vehicles that
 * cross their border.
 */
import { readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { splitCity } from '../../../gateways/city/split/split-city.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { discoveryPort, Sandbox } from '../processes.ts';
import { hasNats, NatsServer } from './nats.ts';

const sandbox = new Sandbox();
const arterial = JSON.parse(
  readFileSync(new URL('../../../districts/arterial.json', import.meta.url), 'utf8'),
) as DistrictFile;
const isAvailable = hasNats('cross-border vehicle forecast tests');
let server: NatsServer;

afterAll(async () => {
  await server?.kill();
  await sandbox.clear();
});

test.skipIf(!isAvailable)(
  'a border node receives forecasts of vehicles arriving from the other district',
  async () => {
    server = await NatsServer.open(sandbox);
    const { districts } = splitCity(arterial, 3);
    const running = districts.map((district, k) => {
      const { name } = district;
      const discovery = { ...district.discovery, port: discoveryPort(26 + k) };
      const file = sandbox.file(`${name}.json`, { ...district, discovery });
      const up = sandbox.start('up', file, '--json', '--no-ui');
      const gateway = sandbox.start('city', file, '--nats', server.url, '--no-logs');
      return { up, gateway, nodes: district.intersections.map(({ node }) => node) };
    });
    expect(running).toHaveLength(2);
    // Only forecasts from the other district are sent by the gateway's observer, whose id starts
    // with `operator-`.
    for (const { up, nodes } of running) {
      const forecast = await up.until(
        'a forecast from the other district',
        () =>
          up.lines.find(
            (line) =>
              line.kind === 'heard' &&
              line.type === 'arrivals.forecast' &&
              line.peer.startsWith('operator-'),
          ),
        200_000,
      );
      expect(nodes).toContain(forecast.node);
    }
    for (const { gateway } of running) gateway.signal('SIGTERM');
    for (const { gateway } of running) expect(await gateway.ended()).toBe(0);
  },
);

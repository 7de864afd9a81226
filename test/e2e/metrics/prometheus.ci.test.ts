/**
 * A real Prometheus server scrapes a six-node district and fires an alert when a node is killed.
 */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { prometheus } from '../../gateways/prometheus/prometheus-tools.ts';
import { nextPort } from '../../ports.ts';
import { ROOT } from '../../source-text.ts';
import { crossroads } from '../crossroads.ts';
import { discoveryPort, type Process, Sandbox } from '../processes.ts';
import { httpRequest } from './http-client.ts';

if (!prometheus) console.log('skipping the Prometheus test: prometheus is not installed');

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

/**
 * Starts Prometheus, which scrapes `target` every second and uses the documented alert rules
 * without their `for` delays.
 */
const startPrometheus = async (target: string): Promise<URL> => {
  const rules = readFileSync(join(ROOT, 'docs/metrics/alerts.yml'), 'utf8');
  const config = {
    global: { scrape_interval: '1s', scrape_timeout: '1s', evaluation_interval: '1s' },
    rule_files: [sandbox.file('alerts.yml', rules.replace(/^ +for: .*\n/gm, ''))],
    scrape_configs: [{ job_name: 'greenwave', static_configs: [{ targets: [target] }] }],
  };
  const port = nextPort();
  const server = spawn(
    prometheus ?? '',
    [
      `--config.file=${sandbox.file('prometheus.yml', config)}`,
      `--storage.tsdb.path=${sandbox.path('tsdb')}`,
      `--web.listen-address=127.0.0.1:${port}`,
    ],
    { stdio: 'ignore' },
  );
  onTestFinished(() => void server.kill('SIGKILL'));
  return new URL(`http://127.0.0.1:${port}`);
};

/** Returns the names of the nodes for which the alert is firing. */
const firing = async (server: URL, alert: string): Promise<readonly string[]> => {
  const response = await httpRequest(new URL('/api/v1/alerts', server)).catch(() => undefined);
  if (response?.status !== 200) return ['no response yet'];
  const { data } = JSON.parse(response.body) as {
    readonly data: { readonly alerts: { state: string; labels: Record<string, string> }[] };
  };
  return data.alerts.flatMap(({ state, labels }) =>
    state === 'firing' && labels['alertname'] === alert ? (labels['node'] ?? '') : [],
  );
};

const pidOf = (up: Process, node: string): number | undefined =>
  up.lines.flatMap((line) =>
    line.kind === 'process' && line.node === node && line.pid !== undefined ? line.pid : [],
  )[0];

test.skipIf(!prometheus)(
  'GreenwaveNodeDown fires for exactly the one killed node out of six',
  async () => {
    const file = sandbox.file('six.json', crossroads(6, discoveryPort(15)));
    const up = sandbox.start('up', file, '--json', '--no-traffic', '--page-port', '0');
    const page = await up.until('the web UI URL', () => /Web UI: (\S+)/.exec(up.stderr)?.[1]);
    const server = await startPrometheus(new URL(page).host);
    await up.until('all nodes to have a leader', () => {
      const nodesWithLeader = up.lines.flatMap((line) =>
        line.kind === 'fact' && line.event.type === 'election.elected' ? line.node : [],
      );
      return new Set(nodesWithLeader).size === 6;
    });
    await expect.poll(() => firing(server, 'GreenwaveNodeDown'), { timeout: 30_000 }).toEqual([]);
    process.kill(pidOf(up, 'n4') ?? 0, 'SIGKILL');
    await expect
      .poll(() => firing(server, 'GreenwaveNodeDown'), { timeout: 30_000 })
      .toEqual(['n4']);
  },
);

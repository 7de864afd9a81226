/**
 * Checks that the commands, ports and systemd settings in `docs/operate/installation.md` and the
 * other pages for operators match the code.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { discoveryDefault } from '../../protocol/cluster/timing.ts';
import { commands } from '../cli/all-commands.ts';
import { ROOT } from '../source-text.ts';

const operationsPage = readFileSync(join(ROOT, 'docs/operate/installation.md'), 'utf8');
const networksPage = readFileSync(join(ROOT, 'docs/operate/networks.md'), 'utf8');
const taskPages = ['monitoring', 'overrides', 'plans', 'intersections'].map((name) =>
  readFileSync(join(ROOT, `docs/operate/${name}.md`), 'utf8'),
);
const units = ['lamps', 'node'].map((name) =>
  readFileSync(join(ROOT, `systemd/greenwave-${name}@.service`), 'utf8'),
);

describe('docs/operate/installation.md', () => {
  // Matches command lines in systemd units (`ExecStart=greenwave …`), code blocks and code spans.
  const commandLines = [
    ...[operationsPage, networksPage, ...taskPages, ...units]
      .join('\n')
      .matchAll(/(?<!-u )\bgreenwave ((?!greenwave )[a-z]+(?:-[a-z]+)*)((?: [^\s`|#,;)]+)*)/g),
  ].map(([line, name = '', rest = '']) => ({
    line,
    name,
    options: rest.match(/--[a-z-]+/g) ?? [],
  }));

  test('and the systemd units use only commands and options that exist', () => {
    expect(commandLines.length).toBeGreaterThan(10);
    for (const { line, name, options } of commandLines) {
      const command = commands.find((candidate) => candidate.name() === name);
      expect(command, line).toBeDefined();
      const knownOptions = command?.options.map(({ long }) => long);
      for (const option of options) expect(knownOptions, line).toContain(option);
    }
  });

  test('states the default multicast address and the default ports', () => {
    const { address, port, tcpPort } = discoveryDefault;
    expect(networksPage).toContain(`ip daddr ${address} udp dport ${port} accept`);
    expect(networksPage).toContain(`tcp dport ${tcpPort}-${tcpPort + 9} accept`);
  });

  test('no unit starts another Greenwave service that a technician has stopped', () => {
    expect(units.join('\n')).not.toMatch(/^(Wants|Requires|BindsTo|Upholds)=.*greenwave/m);
  });

  test('the units explain the settings whose purpose is not obvious', () => {
    const lines = units.join('\n').split('\n');
    const { comments = [], settings = [] } = Object.groupBy(lines, (line) =>
      line.startsWith('#') ? 'comments' : 'settings',
    );
    for (const setting of [
      'TMPDIR',
      '--data',
      '--latch',
      '--crashes',
      '--lamps own',
      '--quiet',
      'RestartPreventExitStatus=2 3',
      'KillMode=mixed',
      'OOMPolicy=continue',
      'SystemCallFilter',
      'SystemCallErrorNumber=EPERM',
    ]) {
      expect(comments.join()).toContain(setting.split('=')[0]);
      expect(settings.join()).toContain(setting);
    }
  });
});

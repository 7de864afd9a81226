/**
 * Checks that the tests generated from the RSMP statecharts are up to date. To regenerate them,
 * run:
 * UPDATE_SUITES=1 npx vitest run test/gateways/rsmp/suites.test.ts
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import { alarmMachine } from '../../../gateways/rsmp/session/alarm.ts';
import { sessionMachine } from '../../../gateways/rsmp/session/session.ts';
import { generatePaths } from '../../../library/generate.ts';
import type { EventDomain } from '../../../xstate-tools/test-generator/event-domain.ts';
import { sourceOf } from '../../../xstate-tools/test-generator/test-source.ts';
import { ROOT } from '../../source-text.ts';

const message = (type: string, id: string) => ({ type, id });

const suites: Readonly<
  Record<string, { readonly machine: AnyStateMachine; readonly domain: EventDomain }>
> = {
  session: {
    machine: sessionMachine,
    domain: {
      starts: { 'a site': { acknowledgeMs: 30_000, watchdogMs: 60_000 } },
      leaves: ['message.sent', 'message.acknowledged', 'supervisor.introduced'],
      events: [
        { type: 'supervisor.introduced' },
        { type: 'supervisor.introduced', problem: 'SXL version' },
        message('message.sent', 'm1'),
        message('message.sent', 'm2'),
        message('message.acknowledged', 'm1'),
        message('message.acknowledged', 'm2'),
      ],
    },
  },
  alarm: { machine: alarmMachine, domain: { starts: { 'an alarm': undefined } } },
};

test.each(Object.entries(suites))(
  'the generated tests of the %s machine are complete and up to date',
  (name, suite) => {
    const { suite: made, coverage } = generatePaths(name, suite.machine, {
      ...suite.domain,
      bus: true,
    });
    const source = sourceOf(made, {
      machine: name,
      exported: `${name}Machine`,
      from: `../../../gateways/rsmp/session/${name}.ts`,
      library: '../../../xstate-tools/test-generator/table.ts',
      by: 'UPDATE_SUITES=1 npx vitest run test/gateways/rsmp/suites.test.ts',
    });
    const file = join(ROOT, 'test', 'generated', 'rsmp', `${name}.test.ts`);
    if (process.env['UPDATE_SUITES']) writeFileSync(file, source);
    expect(coverage.uncovered).toEqual([]);
    expect(readFileSync(file, 'utf8')).toBe(source);
  },
);

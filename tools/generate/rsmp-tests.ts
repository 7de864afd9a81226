/** Generates the tests of the RSMP gateway's machines, which the test generator may not import. */
import type { AnyStateMachine } from 'xstate';
import { alarmMachine } from '../../gateways/rsmp/session/alarm.ts';
import { sessionMachine } from '../../gateways/rsmp/session/session.ts';
import type { EventDomain } from '../../xstate-tools/test-generator/event-domain.ts';
import { generatePaths } from '../../xstate-tools/test-generator/generate.ts';
import { sourceOf } from '../../xstate-tools/test-generator/test-source.ts';

const message = (type: string, id: string) => ({ type, id });

const generateTests = (name: string, machine: AnyStateMachine, domain: EventDomain) => {
  const { suite, coverage } = generatePaths(name, machine, { ...domain, bus: true });
  const text = sourceOf(suite, {
    machine: name,
    exported: `${name}Machine`,
    from: `../../../gateways/rsmp/session/${name}.ts`,
    library: '../../../xstate-tools/test-generator/table.ts',
    by: 'npm run generate',
  });
  return { file: `test/generated/rsmp/${name}.test.ts`, text, coverage };
};

export const generateRsmpTests = () => [
  generateTests('session', sessionMachine, {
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
  }),
  generateTests('alarm', alarmMachine, { starts: { 'an alarm': undefined } }),
];

/** Option parsers for the RSMP commands. */
import { InvalidArgumentError } from 'commander';
import type { AlarmInput } from '../../gateways/rsmp/gateway/alarm-inputs.ts';

export interface SocketAddress {
  readonly host: string;
  readonly port: number;
}

/** Parses `HOST:PORT`. An IPv6 address must be enclosed in brackets. */
const parseSupervisorAddress = (text: string): SocketAddress => {
  const [, bracketed, plain, digits] = /^(?:\[([^\]]+)\]|([^:\s]+)):(\d{1,5})$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  const port = Number(digits);
  if (host === undefined || port < 1 || port > 65_535) {
    throw new InvalidArgumentError('It must have the form HOST:PORT, such as rsmp.example:13111.');
  }
  return { host, port };
};

/** Parses a repeatable `--supervisor` option. */
export const collectSupervisor = (
  text: string,
  previous: readonly SocketAddress[] = [],
): SocketAddress[] => [...previous, parseSupervisorAddress(text)];

/** Parses a repeatable `--alarm-input` option of the form `INPUT=DETECTOR`. */
export const collectAlarmInput = (text: string, previous: readonly AlarmInput[]): AlarmInput[] => {
  const [input = 0, detector = 0] = /^\d{1,3}=\d{1,3}$/.test(text)
    ? text.split('=').map(Number)
    : [];
  if (input < 1 || input > 255 || detector < 1) {
    throw new InvalidArgumentError(
      'It must be an input from 1 to 255 and a detector logic, such as 100=1.',
    );
  }
  return [...previous, { input, detector }];
};

/** Options of the commands for RSMP. */
import { InvalidArgumentError } from 'commander';

export interface SocketAddress {
  readonly host: string;
  readonly port: number;
}

/** `HOST:PORT`. An IPv6 address stands in brackets. */
export const supervisorAddress = (text: string): SocketAddress => {
  const [, bracketed, plain, digits] = /^(?:\[([^\]]+)\]|([^:\s]+)):(\d{1,5})$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  const port = Number(digits);
  if (host === undefined || port < 1 || port > 65_535) {
    throw new InvalidArgumentError('It must be like rsmp.example:13111.');
  }
  return { host, port };
};

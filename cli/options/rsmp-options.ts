/** Option parsers for the RSMP commands. */
import { InvalidArgumentError } from 'commander';

export interface SocketAddress {
  readonly host: string;
  readonly port: number;
}

/** Parses `HOST:PORT`. An IPv6 address must be enclosed in brackets. */
export const parseSupervisorAddress = (text: string): SocketAddress => {
  const [, bracketed, plain, digits] = /^(?:\[([^\]]+)\]|([^:\s]+)):(\d{1,5})$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  const port = Number(digits);
  if (host === undefined || port < 1 || port > 65_535) {
    throw new InvalidArgumentError('It must have the form HOST:PORT, such as rsmp.example:13111.');
  }
  return { host, port };
};

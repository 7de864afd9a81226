/**
 * The options that name a NATS server. They stand apart from the connection, so that commands that
 * need none do not load the client.
 */
import { InvalidArgumentError, Option } from 'commander';

const serverAddress = (text: string): string => {
  const isKnown = /^(nats|tls):\/\/[^\s/@]+$/.test(text) && URL.canParse(text);
  if (isKnown) return text;
  throw new InvalidArgumentError(
    'It must be like nats://HOST:4222 or tls://HOST:4222. Passwords belong in a file: --nats-creds.',
  );
};

/** `--nats` and the files that belong to it. Where it is not needed, it reaches a district from afar. */
export const natsOptions = (isNeeded = true): Option[] => [
  new Option(
    '--nats <url>',
    isNeeded
      ? 'the NATS server, such as nats://127.0.0.1:4222'
      : 'reach the district through its gateway (greenwave city), from this NATS server',
  )
    .argParser(serverAddress)
    .makeOptionMandatory(isNeeded),
  new Option('--nats-creds <file>', 'credentials for the NATS server, as its tools write them'),
  new Option('--nats-ca <file>', 'use TLS, and trust the certificates in this file'),
  new Option('--nats-cert <file>', 'certificate of this client, for TLS'),
  new Option('--nats-cert-key <file>', 'private key of that certificate'),
];

/** The name of a corridor. It becomes a part of the names of plans, which have at most 64 letters. */
export const corridorName = (text: string): string => {
  if (/^[\w.-]{1,40}$/.test(text)) return text;
  throw new InvalidArgumentError('It must be 1 to 40 letters, digits, dots, - or _.');
};

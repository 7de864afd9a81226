/** The options that select an SNMP version and its credentials. */
import { Option } from 'commander';
import {
  AUTH_PROTOCOLS,
  PRIVACY_PROTOCOLS,
  SNMP_VERSIONS,
} from '../../gateways/ntcip/controller/snmp-settings.ts';
import { wholeDurationInRange } from './durations.ts';

export const snmpOptions = (): Option[] => [
  new Option('--snmp-version <version>', 'SNMP version (default: 1, or 3 with --user)').choices(
    SNMP_VERSIONS,
  ),
  new Option(
    '--community-file <file>',
    'file with the community, for versions 1 and 2c (default community: public)',
  ),
  new Option('--user <name>', 'user name, for version 3'),
  new Option('--auth-password-file <file>', 'file with the user’s authentication password'),
  new Option('--auth-protocol <name>', 'authentication protocol')
    .choices(AUTH_PROTOCOLS)
    .default('sha256'),
  new Option(
    '--privacy-password-file <file>',
    'file with the user’s privacy password (default: no encryption)',
  ),
  new Option('--privacy-protocol <name>', 'privacy protocol')
    .choices(PRIVACY_PROTOCOLS)
    .default('aes'),
  new Option('--timeout <ms>', 'time to wait for each SNMP response, in milliseconds')
    .argParser(wholeDurationInRange(100, 2_000, 'ms'))
    .default(500),
];

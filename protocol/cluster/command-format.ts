/**
 * Checks that a command can be replicated. Followers reject every message that carries a malformed
 * entry, so a leader that appended one could commit nothing after it.
 */
import { memoise } from '../memoise.ts';
import type { TSchema } from '../schema.ts';
import { schemaCheck } from '../schema-check.ts';
import { DEPTH_MAX, findUnsafeStructure, UNSAFE_STRUCTURES } from './codec.ts';
import type { Command, CommandSchemas } from './log-commands.ts';

/** What a TCP frame of 256 KiB holds besides the header, the MAC and the entry's other fields. */
export const COMMAND_BYTES_MAX = 260_000;
/** Leaves room for the levels at which messages and snapshots nest a command's fields. */
const COMMAND_DEPTH_MAX = DEPTH_MAX - 8;

const validatorOf = memoise(schemaCheck<TSchema>);
const encoder = new TextEncoder();

const serialise = (command: Command): string | undefined => {
  try {
    return JSON.stringify(command);
  } catch {
    return undefined;
  }
};

/** Returns the reasons why other nodes could not receive the command, or an empty list. */
export const checkCommandFormat = (schemas: CommandSchemas, command: Command): string[] => {
  const schema = Object.hasOwn(schemas, command.kind) && schemas[command.kind];
  if (!schema) return [`unknown command ${String(command.kind)}`];
  const validator = validatorOf(schema);
  const unsafe = findUnsafeStructure(command, COMMAND_DEPTH_MAX);
  if (unsafe === 'too deep') return [`the command has more than ${COMMAND_DEPTH_MAX} levels`];
  if (unsafe) return [`the command ${UNSAFE_STRUCTURES[unsafe]}`];
  const text = serialise(command);
  if (text === undefined) return ['the command cannot be written as JSON'];
  const { length } = encoder.encode(text);
  if (length > COMMAND_BYTES_MAX)
    return [`the command has ${length} bytes, but at most ${COMMAND_BYTES_MAX} can be sent`];
  // The leader applies the object, and the followers apply what they parse.
  const invalid: unknown = [command, JSON.parse(text)].find((one) => !validator.isValid(one));
  if (invalid === undefined) return [];
  const problems = validator
    .errors(invalid)
    .map(({ instancePath, message }) => `${instancePath.slice(1) || 'the command'} ${message}`);
  return problems.length > 0 ? problems : ['the command does not match its schema'];
};

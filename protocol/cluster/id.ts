/** The schema of the names that users choose, such as those of nodes and of the holders of keys. */
import { Type } from '../schema.ts';

/**
 * Pattern for names. Names are used as object keys, command-line arguments and directory names, so
 * they must not contain whitespace or path components.
 */
export const NAME_PATTERN = '^(?!(__proto__|\\.\\.?)$)[^\\s/\\\\\\u0000-\\u001f\\u007f]+$';

export const idSchema = Type.String({
  minLength: 1,
  maxLength: 200,
  pattern: NAME_PATTERN,
  description: 'A name without spaces or slashes.',
});

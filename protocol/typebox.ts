/**
 * The only module that imports TypeBox at run time. The build replaces it with a single bundle
 * (`rolldown.config.ts`), because loading TypeBox's 700 modules one by one would double the time of
 * `import 'greenwave'`.
 */
import * as TypeBox from 'typebox';

export { Check, Compile, Errors } from 'typebox/schema';
export { Settings } from 'typebox/system';

/**
 * The TypeBox schema builders that Greenwave uses. Listing them explicitly keeps the rest of
 * TypeBox out of the bundle.
 */
export const Type = {
  Array: TypeBox.Array,
  Boolean: TypeBox.Boolean,
  Enum: TypeBox.Enum,
  Integer: TypeBox.Integer,
  Literal: TypeBox.Literal,
  Number: TypeBox.Number,
  Object: TypeBox.Object,
  Optional: TypeBox.Optional,
  String: TypeBox.String,
  Tuple: TypeBox.Tuple,
  Union: TypeBox.Union,
  Unknown: TypeBox.Unknown,
  Unsafe: TypeBox.Unsafe,
  With: TypeBox.With,
};

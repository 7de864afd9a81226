/**
 * The only module that imports TypeBox at run time. All bundles of the package share it, so a
 * process loads TypeBox once.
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

/**
 * Infers a payload for an event that has no example, by running a step with proxies that record how
 * the machine uses each field. Without a payload, `event.name` and `event.email` are both undefined,
 * and no test could tell them apart.
 */
import type { MachineEvent } from './machine-run.ts';

/** Ends a loop such as `while (node.parent)`, because a proxy has every field. */
const READS_MAX = 200;

interface Usage {
  kind?: 'number' | 'string' | 'array';
  readonly fields: Map<string, Usage>;
}

/** Methods that reveal the type of a value. Names that are also common as fields are left out. */
const KINDS_BY_METHOD: readonly (readonly [RegExp, NonNullable<Usage['kind']>])[] = [
  [/^(map|flatMap|forEach|reduce|find|findIndex|some|every|join)$/, 'array'],
  [/^(length|trim|split|slice|includes|replace|(starts|ends)With|to\w+Case|toString)$/, 'string'],
  [/^toFixed$/, 'number'],
];

/** Returns `event` with placeholders for the missing fields that `step` reads, if there are any. */
export const inferPayload = (
  event: MachineEvent,
  step: (probe: MachineEvent) => void,
): MachineEvent | undefined => {
  let reads = 0;
  const read = (usage: Usage, key: string | symbol): unknown => {
    reads += 1;
    if (reads > READS_MAX) throw new Error('too many reads of a placeholder');
    if (key === Symbol.toPrimitive)
      return (hint: string) => {
        usage.kind ??= hint === 'string' ? 'string' : 'number';
        return 1;
      };
    if (key === Symbol.iterator) {
      usage.kind = 'array';
      return () => [].values();
    }
    if (typeof key === 'symbol' || key === 'toJSON') return undefined;
    const [, kind] = KINDS_BY_METHOD.find(([pattern]) => pattern.test(key)) ?? [];
    if (kind && usage.kind !== 'array') usage.kind = kind;
    const field = usage.fields.getOrInsertComputed(key, () => ({ fields: new Map() }));
    return new Proxy(() => '', { get: (_, next) => read(field, next) });
  };
  const root: Usage = { fields: new Map() };
  step(
    new Proxy(event, {
      get: (_, key) =>
        typeof key === 'symbol' || key in event ? Reflect.get(event, key) : read(root, key),
    }),
  );
  // The numbers are distinct, and avoid 0, 1 and 2, for which different operators agree.
  let nextNumber = 3;
  const toFields = ({ fields }: Usage): Record<string, unknown> =>
    Object.fromEntries([...fields].map(([name, usage]) => [name, toValue(name, usage)]));
  const toValue = (name: string, usage: Usage): unknown => {
    if (usage.kind === 'number') return nextNumber++;
    const text = `Some ${name}`;
    if (usage.kind === 'array') return [text];
    return usage.kind === 'string' || usage.fields.size === 0 ? text : toFields(usage);
  };
  return root.fields.size === 0 ? undefined : { ...event, ...toFields(root) };
};

// Derives the types of requests and events from those that `patchbay contract schema | npx json2ts` generates.

/** The shape of the generated type of the same name. */
export type Contracts = { procedures: object; topics: object };

type Payload = { args: any[]; kwargs: Record<string, any> };

/** Allows any URI and any payload. */
export type NoContracts = {
  procedures: Record<string, Payload & { result_args: any[]; result_kwargs: Record<string, any> }>;
  topics: Record<string, Payload>;
};

export type Match = 'exact' | 'prefix' | 'wildcard';

/** The URIs that the name of a contract stands for. */
export type Uris<Name> = Name extends `${infer Prefix}**` ? `${Prefix}${string}`
  : Name extends `${infer A}*${infer B}` ? `${A}${string}${Uris<B>}` : Name & string;

type Get<T, Key> = T extends unknown ? T[Key & keyof T] : never;

/** A member, such as `kwargs`, of the contract of a URI. An exact contract takes precedence over patterns. */
export type Member<Table, Uri, Key> = Get<
  Uri extends keyof Table ? Table[Uri] : { [N in keyof Table]: Uri extends Uris<N> ? Table[N] : never }[keyof Table],
  Key
>;

export type FirstResult<Table, Uri, Args = Member<Table, Uri, 'result_args'>> = Args extends never[] ? void : (Args & unknown[])[0];

/** The parameters after the URI. Arguments are optional if their contract allows them to be empty. */
export type Request<Table, Uri, Options, Args = Member<Table, Uri, 'args'>, Kwargs = Member<Table, Uri, 'kwargs'>> =
  {} extends Kwargs
    ? [] extends Args ? [args?: Args, kwargs?: Kwargs, options?: Options] : [args: Args, kwargs?: Kwargs, options?: Options]
    : [args: Args, kwargs: Kwargs, options?: Options];

/** What a registered procedure receives. */
export type Invocation<C extends Contracts, Uri> = {
  args: Member<C['procedures'], Uri, 'args'>;
  kwargs: Member<C['procedures'], Uri, 'kwargs'>;
  procedure: string;
  /** Present if the caller is disclosed. */
  caller_authid?: string;
  caller_authrole?: string;
};

type Split<Uri> = Uri extends `${infer Head}.${infer Tail}` ? [Head, ...Split<Tail>] : [Uri];

/** Whether a URI can match two patterns, which are given as their components. */
type Overlaps<A, B> = [A, B] extends [[infer X, ...infer As], [infer Y, ...infer Bs]]
  ? true extends Covers<X, Y> | Covers<Y, X> ? IsOpen<X | Y> | Overlaps<As, Bs> : false
  : A | B extends [] ? true : false;
type Covers<X, Y> = X extends '' ? true : Y extends Uris<X> ? true : false;
type IsOpen<Component> = Component extends `${string}**` ? true : false;

type Events<Topics, Pattern> = {
  [N in keyof Topics]: true extends (string extends N ? true : Overlaps<Split<N>, Split<Pattern>>)
    ? { topic: Uris<N>; args: Get<Topics[N], 'args'>; kwargs: Get<Topics[N], 'kwargs'> } : never;
}[keyof Topics];

type OrUnknown<Event> = [Event] extends [never] ? { topic: string; args: unknown[]; kwargs: Record<string, unknown> } : Event;

/** An event of a topic or pattern. Comparing its `topic` narrows `args` and `kwargs`. */
export type EventOf<C extends Contracts, Uri extends string, M extends Match = 'exact'> = { publication: number }
  & OrUnknown<Events<C['topics'], M extends 'prefix' ? `${Uri}**` : Uri>>;

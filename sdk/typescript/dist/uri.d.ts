export type UserUri<Template> = Template extends `${infer A}{${infer _Name}}${infer B}` ? `${A}${string}${UserUri<B>}` : Template;
/** Replaces `{authid}` and `{group}` with the names of a user and its group, escaped as the router does for a grant. */
export declare function userUri<Template extends string>(template: Template, authid?: string, group?: string): UserUri<Template>;

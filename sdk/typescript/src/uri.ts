export type UserUri<Template> = Template extends `${infer A}{${infer _Name}}${infer B}` ? `${A}${string}${UserUri<B>}` : Template;

/** Replaces `{authid}` and `{group}` with the names of a user and its group, escaped as the router does for a grant. */
export function userUri<Template extends string>(template: Template, authid?: string, group?: string): UserUri<Template> {
  return template.replace(/\{(authid|group)\}/g, (placeholder, kind) => {
    const name = kind === 'authid' ? authid : group;
    if (!name) throw new TypeError(`No name for ${placeholder} in ${template}. Does the realm disclose callers?`);
    if (kind === 'group' && name === 'default') throw new TypeError(`${template} needs a user with exactly one group`);
    return name.replace(/[#%\p{White_Space}\x1c-\x1f]/gu, encodeURIComponent).replaceAll('.', '%2E');
  }) as UserUri<Template>;
}

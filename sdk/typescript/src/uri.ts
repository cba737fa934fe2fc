export type UserUri<Template> = Template extends `${infer A}{authid}${infer B}` ? `${A}${string}${B}` : Template;

/** Replaces `{authid}` with the name of a user, escaped as the router does for a grant. */
export function userUri<Template extends string>(template: Template, authid: string): UserUri<Template> {
  if (!authid) throw new TypeError(`No user name for ${template}. Does the realm disclose callers?`);
  const component = authid.replace(/[#%\p{White_Space}\x1c-\x1f]/gu, encodeURIComponent).replaceAll('.', '%2E');
  return template.split('{authid}').join(component) as UserUri<Template>;
}

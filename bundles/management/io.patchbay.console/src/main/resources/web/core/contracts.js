// The contracts of a realm, and sample requests for them.

import { api } from './api.js';
import { realmPath } from './realms.js';
import { Resource } from './resource.js';

/** Limits a sample, because schemas can be recursive. */
const MAX_SAMPLE_VALUES = 200;

export function contractsOf(realm) {
  return new Resource(() => api.get(`${realmPath(realm)}/contracts`));
}

export function contractKey({ kind, uri, match_policy: match }) {
  return `${kind} ${uri}${match === 'exact' ? '' : ` (${match})`}`;
}

function resolve(reference, root) {
  const names = decodeURIComponent(reference).split('/').slice(1);
  return names.reduce((node, name) => node?.[name.replaceAll('~1', '/').replaceAll('~0', '~')], root);
}

/** Returns a value for a schema: its own example if it has one, or else one with the required members. */
function sample(root) {
  let remaining = MAX_SAMPLE_VALUES;
  const valueOf = (schema) => {
    if (!(schema instanceof Object) || --remaining < 0) {
      return null;
    }
    const given = [schema.examples?.[0], schema.default, schema.const, schema.enum?.[0]].find((value) => value !== undefined);
    if (given !== undefined) {
      return given;
    }
    const other = schema.$ref ? resolve(schema.$ref, root) : (schema.anyOf ?? schema.oneOf ?? schema.allOf)?.[0];
    if (other && !schema.type) {
      return valueOf(other);
    }
    switch ([schema.type].flat()[0] ?? (schema.prefixItems ? 'array' : 'object')) {
      case 'string': return 'text';
      case 'integer':
      case 'number': return schema.minimum ?? 1;
      case 'boolean': return true;
      case 'null': return null;
      case 'array': return (schema.prefixItems ?? (schema.minItems ? [schema.items] : [])).map(valueOf);
      default: {
        const names = schema.required ?? Object.keys(schema.properties ?? {});
        return Object.fromEntries(names.map((name) => [name, valueOf(schema.properties?.[name])]));
      }
    }
  };
  return valueOf(root);
}

/** Returns the input of the playground's request form for a procedure or topic. */
export function sampleRequest(contract) {
  const text = (schema, type) => (schema ? JSON.stringify(sample({ ...(schema.$ref ? {} : { type }), ...schema })) : '');
  return {
    action: contract.kind === 'procedure' ? 'call' : 'publish',
    uri: contract.uri,
    match: contract.match_policy,
    args: text(contract.args_schema, 'array'),
    kwargs: text(contract.kwargs_schema, 'object'),
  };
}

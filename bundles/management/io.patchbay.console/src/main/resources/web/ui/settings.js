// Builds form fields from the settings that a connector declares, and a document from their values.

import { sentence } from '../core/format.js';
import { html } from '../core/view.js';

const SPELLINGS = { url: 'URL', tls: 'TLS', ca: 'CA', id: 'ID', sasl: 'SASL', oauth: 'OAuth', qos: 'QoS' };

const pathOf = (key) => (key ? key.split('.') : []);

function labelOf(key) {
  return sentence((key || 'settings').split(/[._]/).map((word) => SPELLINGS[word] ?? word).join(' '));
}

function helpOf(description) {
  return description.split('`').map((part, index) => (index % 2 ? html`<code>${part}</code>` : part));
}

function controlOf({ type, choices, secret, default: byDefault }, value) {
  const text = [value ?? []].flat().join(', ');
  const options = type === 'boolean' ? ['true', 'false'] : choices;
  if (type === 'object') {
    return { type: 'json', value, rows: 2, placeholder: '{}' };
  }
  if (options) {
    const placeholder = byDefault ? `Default (${byDefault})` : 'Default';
    return { type: 'select', value: text, options: [...new Set(['', ...options, text])], placeholder };
  }
  return { type: secret ? 'password' : 'text', value: text, placeholder: byDefault, autocomplete: secret ? 'new-password' : 'off' };
}

/** Lists stay text, which the router splits after it has resolved references. */
function toValue({ type }, input) {
  const isLiteral = ['number', 'boolean'].includes(type) && /^(true|false|0|[1-9]\d{0,14})$/.test(input);
  return isLiteral ? JSON.parse(input) : input;
}

/** Returns a copy of an object with a value at a path. Removes an empty value and the objects that it leaves empty. */
export function withValue(object, [name, ...rest], value) {
  if (name === undefined) {
    return value === '' ? undefined : value;
  }
  const entries = Object.entries({ ...object, [name]: withValue(object?.[name], rest, value) })
    .filter(([, member]) => member !== undefined);
  return entries.length ? Object.fromEntries(entries) : undefined;
}

/** The fields for one record of a connector's settings. */
export class SettingFields {
  fields;
  #settings;
  #document;

  /**
   * @param id distinguishes the fields from the others of the form
   * @param options.parent the path of the settings in the request
   * @param options.document the current settings
   * @param options.when shows or hides the fields
   */
  constructor(id, settings, { parent = [], document, when }) {
    this.#settings = settings;
    this.#document = document;
    this.fields = settings.map((setting, index) => {
      const value = pathOf(setting.key).reduce((object, name) => object?.[name], document);
      const isMain = index === 0 || setting.required || value !== undefined;
      return {
        ...controlOf(setting, value),
        name: `${id}-${index}`,
        label: labelOf(setting.key),
        member: [...parent, ...pathOf(setting.key)].join('/'),
        help: helpOf(setting.description),
        isRequired: setting.required,
        isHalfWidth: !isMain && setting.type !== 'object',
        isAdvanced: !isMain,
        when,
      };
    });
  }

  /** Returns the settings. Those whose fields are unchanged keep their exact values. */
  read(values) {
    return this.fields.reduce((document, { name, value }, index) => {
      const setting = this.#settings[index];
      return values[name] === value ? document : withValue(document, pathOf(setting.key), toValue(setting, values[name]));
    }, this.#document);
  }
}

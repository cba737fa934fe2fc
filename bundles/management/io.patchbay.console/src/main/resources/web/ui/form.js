import { withMasterAlias } from '../core/api.js';
import { json, sentence } from '../core/format.js';
import { html, keyed, nothing, update } from '../core/view.js';
import { alert } from './elements.js';

/** The router names an invalid member by its document and JSON Pointer, as in "data: /groups/0 is …". */
const INVALID_MEMBER = /^[^:]+: (\/\S+) (.*)$/s;

let lastFormId = 0;

/** An error that a form shows at the field with the given name. */
export class FieldError extends Error {
  constructor(field, message) {
    super(message);
    this.field = field;
  }
}

/** Splits an error of the router that has a line for each invalid member, and attributes the parts to their fields. */
function locateAll(error, fields) {
  const lines = error.message.split('\n');
  const isList = lines.length > 1 && lines.every((line) => INVALID_MEMBER.test(line));
  return (isList ? lines.map((line) => new Error(line)) : [error]).map((part) => locate(part, fields));
}

/** Attributes an error of the router to the field for the invalid member, if there is one. */
function locate(error, fields) {
  const [, pointer, problem] = INVALID_MEMBER.exec(error.message) ?? [];
  const pathOf = ({ name, member = name }) => `/${member}/`;
  const enclosing = fields.filter((field) => `${pointer}/`.startsWith(pathOf(field)))
    .sort((a, b) => pathOf(b).length - pathOf(a).length);
  const field = enclosing[0] ?? fields.find((nested) => pathOf(nested).startsWith(`${pointer}/`));
  return field ? new FieldError(field.name, `${field.label} ${problem}`) : error;
}

function initialInput({ type, value, options }) {
  switch (type) {
    case 'json': return value === undefined ? '' : json(value);
    case 'list': return (value ?? []).join(', ');
    case 'checks': return value ?? [];
    case 'switch': return value ?? false;
    case 'tabs':
    case 'select': return value ?? options[0];
    default: return value ?? '';
  }
}

function parseInput({ name, type, label, isRequired }, input) {
  if (isRequired && input === '') {
    throw new FieldError(name, `${label} is required.`);
  }
  switch (type) {
    case 'json':
      try {
        return input.trim() ? JSON.parse(input) : undefined;
      } catch (error) {
        throw new FieldError(name, `${label} must be valid JSON: ${error.message}`);
      }
    case 'list': return input.split(',').map((item) => item.trim()).filter(Boolean);
    case 'text': return input.trim();
    default: return input;
  }
}

/**
 * The fields of a form, their current input and the state of its submission.
 *
 * A field has a name and a label. Optional properties are type (text, password, list, json, select,
 * textarea, tabs, checks, switch or file), value, options, help, placeholder, rows, autocomplete, isRequired,
 * isHalfWidth, isAdvanced (folded away at first), hasFocus, member (its path in the request, by default
 * its name), and when, a predicate on the current input that shows or hides the field.
 */
export class Form {
  input;
  #errors = [];
  isBusy = false;
  #id = `form${++lastFormId}`;
  #fields;
  #onSubmit;

  /** @param onSubmit receives the parsed values of the visible fields; a rejection is displayed */
  constructor(fields, onSubmit) {
    this.#fields = fields.map((field) => ({ type: 'text', ...field }));
    this.#onSubmit = onSubmit;
    this.input = Object.fromEntries(this.#fields.map((field) => [field.name, initialInput(field)]));
  }

  async submit() {
    if (this.isBusy) {
      return;
    }
    this.isBusy = true;
    this.#errors = [];
    update();
    const values = {};
    for (const field of this.#visibleFields()) {
      try {
        values[field.name] = parseInput(field, this.input[field.name]);
      } catch (error) {
        this.#errors.push(error);
      }
    }
    try {
      if (this.#errors.length === 0) {
        await this.#onSubmit(values);
      }
    } catch (error) {
      this.#errors = locateAll(error, this.#visibleFields());
    }
    this.isBusy = false;
    update();
    queueMicrotask(() => this.#showInvalidFields());
  }

  view(submitLabel, { intro = nothing, secondary = nothing, style = 'primary' } = {}) {
    const onSubmit = (event) => {
      event.preventDefault();
      this.submit();
    };
    const visible = this.#visibleFields();
    const group = (isMember) => html`
      <div class="fields">
        ${this.#fields.filter(isMember).map((field) => (visible.includes(field) ? this.#field(field) : nothing))}
      </div>`;
    return keyed(this.#id, html`
      <form novalidate @submit=${onSubmit}>
        ${intro}
        ${group((field) => !field.isAdvanced)}
        ${visible.some((field) => field.isAdvanced)
          ? html`<details class="advanced"><summary>More settings</summary>${group((field) => field.isAdvanced)}</details>`
          : nothing}
        ${this.#errors.filter(({ field }) => !visible.some(({ name }) => name === field)).map(({ message }) => alert(sentence(message)))}
        <div class="form-buttons">
          ${secondary}
          <button type="submit" class="btn btn-${style}" aria-busy=${this.isBusy}>
            ${this.isBusy ? html`<span class="spinner-border spinner-border-sm"></span>` : nothing}
            ${submitLabel}
          </button>
        </div>
      </form>`);
  }

  #showInvalidFields() {
    const controls = this.#errors.map(({ field }) => document.getElementById(`${this.#id}-${field}`));
    controls.forEach((control) => control?.closest('details')?.toggleAttribute('open', true));
    controls[0]?.focus();
  }

  #visibleFields() {
    return this.#fields.filter((field) => field.when?.(this.input) ?? true);
  }

  #set(field, value) {
    this.input[field.name] = value;
    update();
  }

  #field(field) {
    const id = `${this.#id}-${field.name}`;
    const helpId = field.help ? `${id}-help` : nothing;
    const error = this.#errors.find((candidate) => candidate.field === field.name);
    let content;
    if (field.type === 'checks') {
      content = this.#checks(field, helpId);
    } else if (field.type === 'tabs') {
      content = this.#tabs(field, id);
    } else if (field.type === 'switch') {
      content = html`
        <div class="form-check form-switch mb-0">
          <input id=${id} name=${field.name} type="checkbox" role="switch" class="form-check-input"
            aria-describedby=${helpId} .checked=${this.input[field.name]}
            @change=${(event) => this.#set(field, event.target.checked)}>
          <label for=${id} class="form-check-label">${field.label}</label>
        </div>`;
    } else {
      content = html`<label for=${id} class="form-label">${field.label}</label>${this.#control(field, id, helpId)}`;
    }
    return html`
      <div class="${field.isHalfWidth ? 'half' : ''} ${error ? 'invalid' : ''}">
        ${content}
        ${error ? html`<div class="form-text text-danger-emphasis text-break" role="alert">${error.message}</div>` : nothing}
        ${field.help ? html`<div id=${helpId} class="form-text">${field.help}</div>` : nothing}
      </div>`;
  }

  #tabs(field, id) {
    return html`
      <div class="tabs" role="radiogroup" aria-label=${field.label}>
        ${field.options.map((option, index) => html`
          <input id="${id}-${index}" type="radio" class="btn-check" name=${field.name} value=${option}
            .checked=${option === this.input[field.name]} @change=${() => this.#set(field, option)}>
          <label for="${id}-${index}">${sentence(option)}</label>`)}
      </div>`;
  }

  #checks(field, helpId) {
    const selected = this.input[field.name];
    const toggle = (option, isChecked) =>
      this.#set(field, isChecked ? [...selected, option] : selected.filter((item) => item !== option));
    return html`
      <fieldset aria-describedby=${helpId}>
        <legend class="form-label">${field.label}</legend>
        <div class="checks">
          ${[...new Set([...field.options, ...field.value ?? []])].map((option) => html`
            <label class="form-check">
              <input type="checkbox" class="form-check-input" name=${field.name} value=${option}
                .checked=${selected.includes(option)} @change=${(event) => toggle(option, event.target.checked)}>
              ${option}
            </label>`)}
        </div>
      </fieldset>`;
  }

  #control(field, id, helpId) {
    const value = this.input[field.name];
    const onInput = (event) => this.#set(field, event.target.value);
    switch (field.type) {
      case 'select':
        return html`
          <select id=${id} name=${field.name} class="form-select" aria-describedby=${helpId}
            ?required=${field.isRequired} @input=${onInput}>
            ${field.options.map((option) => html`
              <option .value=${option} ?selected=${option === value}>${withMasterAlias(option) || field.placeholder}</option>`)}
          </select>`;
      case 'textarea':
      case 'json':
        return html`
          <textarea id=${id} name=${field.name} class="form-control mono" rows=${field.rows ?? 3} spellcheck="false"
            aria-describedby=${helpId} placeholder=${field.placeholder ?? nothing} ?required=${field.isRequired}
            .value=${value} @input=${onInput}></textarea>`;
      case 'file':
        return html`
          <input id=${id} name=${field.name} type="file" class="form-control" aria-describedby=${helpId}
            ?required=${field.isRequired} @change=${(event) => this.#set(field, event.target.files[0] ?? '')}>`;
      default:
        return html`
          <input id=${id} name=${field.name} type=${field.type === 'password' ? 'password' : 'text'}
            class="form-control" spellcheck="false" autocapitalize="off" autocomplete=${field.autocomplete ?? 'off'}
            aria-describedby=${helpId} placeholder=${field.placeholder ?? nothing} ?required=${field.isRequired}
            ?autofocus=${field.hasFocus} .value=${value} @input=${onInput}>`;
    }
  }
}

/** Returns the submitted values that differ from the initial values of their fields. */
export function changedValues(fields, values) {
  const isChanged = ([name, value]) => json(value) !== json(fields.find((field) => field.name === name).value);
  return Object.fromEntries(Object.entries(values).filter(isChanged));
}

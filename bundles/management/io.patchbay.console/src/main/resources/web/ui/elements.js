// Small templates that all pages share. lit-html escapes every interpolated value.

import { json, sentence } from '../core/format.js';
import { html, nothing } from '../core/view.js';

export function icon(name) {
  return html`<i class="bi bi-${name}" aria-hidden="true"></i>`;
}

/** @param level a Bootstrap color name, such as "success" */
export function badge(text, level = 'secondary') {
  return html`<span class="badge bg-${level}-subtle text-${level}-emphasis">${text}</span>`;
}

export function badges(texts, placeholder = '–') {
  return texts?.length
    ? html`<span class="d-inline-flex flex-wrap gap-1">${texts.map((text) => badge(text))}</span>`
    : muted(placeholder);
}

export function status(text, level) {
  return html`<span class="status status-${level}">${sentence(text)}</span>`;
}

export function muted(text) {
  return html`<span class="text-body-secondary">${text}</span>`;
}

export function mono(text) {
  return html`<span class="mono">${text}</span>`;
}

/** One line of limited width, whose tooltip has the whole text. */
export function truncated(text) {
  return html`<div class="truncated text-truncate" title=${text}>${text}</div>`;
}

/** A table cell whose long words, such as URIs, break instead of widening the table. */
export function wrapped(content) {
  return html`<div class="wrapped">${content}</div>`;
}

/** A value with a smaller second line. */
export function withNote(value, note, level = 'body-secondary') {
  return html`${value}${note ? html`<div class="note text-${level}">${note}</div>` : nothing}`;
}

export function jsonBlock(value) {
  return html`<pre class="json" tabindex="0">${json(value)}</pre>`;
}

export function button(label, iconName, onClick, style = 'primary') {
  return html`<button type="button" class="btn btn-${style}" @click=${onClick}>${icon(iconName)} ${label}</button>`;
}

export function iconButton(label, iconName, onClick) {
  return html`
    <button type="button" class="btn btn-icon" aria-label=${label} title=${label} @click=${onClick}>
      ${icon(iconName)}
    </button>`;
}

export function iconLink(label, iconName, href) {
  return html`<a class="btn btn-icon" href=${href} aria-label=${label} title=${label}>${icon(iconName)}</a>`;
}

export function alert(content, level = 'danger') {
  return html`<div class="alert alert-${level}" role="alert">${content}</div>`;
}

/** @param content a template; tables reach the edges, other content needs a .card-body */
export function card(title, content, actions = nothing) {
  return html`
    <section class="card">
      <div class="card-header"><h2>${title}</h2><div class="actions">${actions}</div></div>
      ${content}
    </section>`;
}

/** A row of key figures, each with a label, a value and optionally an icon, a note and the href of its details. */
export function figures(items) {
  return html`
    <div class="figures">
      ${items.map((item) => html`
        <div class="card figure-card">
          <div class="figure-label">
            ${item.href ? html`<a class="stretched-link" href=${item.href} aria-label="Details of ${item.label}">${item.label}</a>` : item.label}
            ${item.icon ? icon(item.icon) : nothing}
          </div>
          <div class="figure-value">${item.value}</div>
          ${item.note ? html`<div class="note text-body-secondary">${item.note}</div>` : nothing}
        </div>`)}
    </div>`;
}

export function emptyState(iconName, title, hint = nothing) {
  return html`<div class="placeholder-state">${icon(iconName)}<strong>${title}</strong><span>${hint}</span></div>`;
}

export function loadingState() {
  return html`
    <div class="placeholder-state loading" role="status">
      <span class="spinner-border spinner-border-sm"></span><span>Loading…</span>
    </div>`;
}

function errorState(resource) {
  const { status: code, message } = resource.error;
  const titles = { 403: 'Permission denied', 404: 'Not found', 501: 'This feature is not installed' };
  return html`
    <div class="placeholder-state failed" role="alert">
      ${icon(code === 403 ? 'lock' : 'exclamation-octagon')}
      <strong>${titles[code] ?? 'The data could not be loaded'}</strong>
      <span>${sentence(message)}</span>
      ${button('Try again', 'arrow-clockwise', () => resource.load(), 'default')}
    </div>`;
}

/** Renders the data of a resource, or its loading or error state. */
export function loaded(resource, view) {
  if (resource.data === undefined) {
    return resource.error ? errorState(resource) : loadingState();
  }
  // The shell reports an unreachable router once for the whole page.
  const staleWarning = resource.error?.status
    ? alert(`This data is out of date. ${sentence(resource.error.message)}`, 'warning')
    : nothing;
  return html`${staleWarning}${view(resource.data)}`;
}

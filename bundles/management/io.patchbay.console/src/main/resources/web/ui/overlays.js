// The modal dialog and the toasts.

import { withMasterAlias } from '../core/api.js';
import { sentence } from '../core/format.js';
import { html, nothing, repeat, update } from '../core/view.js';
import { icon, iconButton } from './elements.js';
import { Form } from './form.js';

const TOAST_MS = 5000;

/** Dispatches "change" after an action that may have changed the data of the current page. */
export const actionEvents = new EventTarget();

const toasts = new Set();
let dialog = null;

function dismiss(item) {
  toasts.delete(item);
  update();
}

/** Shows a message. An error stays until it is dismissed; a success replaces the previous one. */
export function toast(text, isError = false) {
  const item = { text: withMasterAlias(text), isError };
  toasts.forEach((shown) => shown.isError || toasts.delete(shown));
  toasts.add(item);
  if (!isError) {
    setTimeout(() => dismiss(item), TOAST_MS);
  }
  update();
}

export function toastFailure(error) {
  toast(sentence(error.message), true);
}

async function runAndRefresh(action) {
  try {
    toast(await action());
  } finally {
    actionEvents.dispatchEvent(new Event('change'));
  }
}

/** Runs an action that resolves to a success message, and reports the outcome in a toast. */
export function perform(action) {
  return runAndRefresh(action).catch(toastFailure);
}

export function showDialog(title, view, isWide = false) {
  dialog = { title, view, isWide };
  update();
  queueMicrotask(() => {
    const element = document.querySelector('dialog');
    element.showModal();
    element.querySelector('textarea')?.setSelectionRange(0, 0);
    element.querySelector('form :is(input, select, textarea)')?.focus();
  });
}

export function closeDialog() {
  document.querySelector('dialog')?.close();
  dialog = null;
  update();
}

/**
 * Shows a form in a dialog, which stays open if the action fails.
 *
 * @param spec.progress returns content that changes while the action runs
 * @param spec.action receives the values and resolves to a success message
 */
export function formDialog({ title, text, fields = [], submitLabel = 'Save', style, isWide, progress, action }) {
  const intro = text ? html`<p>${text}</p>` : nothing;
  const secondary = html`<button type="button" class="btn btn-default" @click=${closeDialog}>Cancel</button>`;
  const view = () => form.view(submitLabel, { intro: html`${intro}${progress?.()}`, secondary, style });
  const isOpen = () => dialog?.view === view;
  const form = new Form(fields, async (values) => {
    try {
      await runAndRefresh(() => action(values));
    } catch (error) {
      if (isOpen()) {
        throw error;
      }
      toastFailure(error);
    }
    if (isOpen()) {
      closeDialog();
    }
  });
  showDialog(title, view, isWide);
}

/** Asks for confirmation of a destructive action. The title is also the label of the button. */
export function confirmDialog(title, text, action, fields = []) {
  formDialog({ title, text, fields, submitLabel: title, style: 'danger', action });
}

/** Edits a JSON document. */
export function jsonDialog({ title, text, value, action }) {
  const fields = [{ name: 'document', label: 'Definition', type: 'json', rows: 18, value, isRequired: true }];
  formDialog({ title, text, fields, isWide: true, action: (values) => action(values.document) });
}

export function overlays() {
  const onClose = (event) => event.target.open || closeDialog();
  return html`
    <dialog class=${dialog?.isWide ? 'wide' : ''} aria-labelledby="dialog-title" @close=${onClose}>
      <div class="dialog-header">
        <h2 id="dialog-title">${withMasterAlias(dialog?.title)}</h2>
        ${iconButton('Close', 'x-lg', closeDialog)}
      </div>
      <div class="dialog-body">${dialog?.view()}</div>
    </dialog>
    <div class="toasts" role="status">
      ${repeat(toasts, (item) => item, (item) => html`
        <div class="toast show ${item.isError ? 'toast-error' : ''}">
          ${icon(item.isError ? 'exclamation-octagon-fill' : 'check-circle-fill')}
          <span>${item.text}</span>
          ${iconButton('Dismiss', 'x-lg', () => dismiss(item))}
        </div>`)}
    </div>`;
}

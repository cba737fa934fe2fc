import { logIn, loginEvents } from '../core/api.js';
import { html, nothing } from '../core/view.js';
import { alert } from '../ui/elements.js';
import { Form } from '../ui/form.js';
import { brand, themeButton } from '../ui/shell.js';

const FIELDS = [
  { name: 'username', label: 'Username', autocomplete: 'username', isRequired: true, hasFocus: true },
  { name: 'password', label: 'Password', type: 'password', autocomplete: 'current-password', isRequired: true },
  { name: 'realm', label: 'Realm', placeholder: 'master', help: 'Only the administrator of a tenant enters one.' },
];

async function submit({ username, password, realm }) {
  try {
    await logIn(username, password, realm.toLowerCase());
  } catch (error) {
    throw error.status === 401
      ? new Error('The username or password is wrong, or this user may not log in from your address.')
      : error;
  }
}

let form = new Form(FIELDS, submit);
let logoutReason = null;

loginEvents.addEventListener('change', (event) => {
  form = new Form(FIELDS, submit);
  logoutReason = event.detail;
});

export function loginView() {
  return html`
    <main class="login">
      <div class="card">
        <div class="d-flex justify-content-between">${brand()}${themeButton()}</div>
        <h1>Log in to the console</h1>
        ${form.view('Log in', { intro: logoutReason ? alert(logoutReason, 'warning') : nothing })}
      </div>
      <p class="text-body-secondary">
        On a new router, the user is <span class="mono">admin</span> and its generated password is in
        <span class="mono">data/admin-password</span>.
      </p>
    </main>`;
}

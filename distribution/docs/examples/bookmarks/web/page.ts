import { client, login } from './client.js';

const element = (selector: string) => document.querySelector<HTMLElement>(selector)!;
let titles = new Map<string, string>();

function report(request: Promise<unknown>) {
  element('#error').textContent = '';
  request.catch((error) => (element('#error').textContent = error.message));
}

function render() {
  element('ul').replaceChildren(...[...titles].map(([url, title]) => {
    const link = Object.assign(document.createElement('a'), { href: url, textContent: title });
    const button = Object.assign(document.createElement('button'), { textContent: 'Delete' });
    button.onclick = () => report(client.call('bookmarks.api.delete', [], { url }));
    const item = document.createElement('li');
    item.append(link, ' ', button);
    return item;
  }));
}

async function reload() {
  const bookmarks = await client.call('bookmarks.api.list');
  titles = new Map(bookmarks.map(({ url, title }) => [url, title]));
  render();
  element('form').hidden = false;
}

async function followChanges() {
  const prefix = client.userUri('bookmarks.user.{authid}.');
  for await (const { topic, kwargs } of client.history(prefix, { match: 'prefix', onGap: { reload } })) {
    if (topic === client.userUri('bookmarks.user.{authid}.saved')) titles.set(kwargs.url, kwargs.title);
    if (topic === client.userUri('bookmarks.user.{authid}.deleted')) titles.delete(kwargs.url);
    render();
  }
}

element('#logout').onclick = () => report(login.logOut());
element('form').onsubmit = (event) => {
  event.preventDefault();
  const form = new FormData(document.forms[0]);
  report(client.call('bookmarks.api.save', [], { url: `${form.get('url')}`, title: `${form.get('title')}` }));
};
report(followChanges());

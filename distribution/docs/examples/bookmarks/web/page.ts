import { connect } from './client.js';
import { logOut } from './login.js';

const element = (selector: string) => document.querySelector<HTMLElement>(selector)!;
const describe = (error: any) => error.kwargs?.message ?? error.args?.[0] ?? error.error ?? String(error);
let client: Awaited<ReturnType<typeof connect>> | undefined;
let titles = new Map<string, string>();

function report(request?: Promise<unknown>) {
  element('#error').textContent = '';
  request?.catch((error) => (element('#error').textContent = describe(error)));
}

function render() {
  element('ul').replaceChildren(...[...titles].map(([url, title]) => {
    const link = Object.assign(document.createElement('a'), { href: url, textContent: title });
    const button = Object.assign(document.createElement('button'), { textContent: 'Delete' });
    button.onclick = () => report(client?.call('bookmarks.api.delete', { url }));
    const item = document.createElement('li');
    item.append(link, ' ', button);
    return item;
  }));
}

element('#logout').onclick = () => report(logOut());
element('form').onsubmit = (event) => {
  event.preventDefault();
  const form = new FormData(document.forms[0]);
  report(client?.call('bookmarks.api.save', { url: `${form.get('url')}`, title: `${form.get('title')}` }));
};

let position: string | undefined;
let failures = 0;
while (true) {
  try {
    if (!client?.isOpen()) client = await connect();
    if (!position) {
      const start = await client.read(); // before the list, so that no change falls between them
      const bookmarks = await client.call('bookmarks.api.list', {});
      titles = new Map(bookmarks.map(({ url, title }) => [url, title]));
      position = start.position;
      render();
    }
    element('#status').textContent = `Logged in as ${client.authid}`;
    const page = await client.read(position);
    for (const { topic, kwargs } of page.events) {
      if (topic.endsWith('.saved')) titles.set(kwargs.url, kwargs.title);
      if (topic.endsWith('.deleted')) titles.delete(kwargs.url);
    }
    position = page.position;
    failures = 0;
    render();
  } catch (error: any) {
    if (error.error === 'wamp.error.history_gap') position = undefined;
    element('#status').textContent = describe(error);
    await new Promise((resolve) => setTimeout(resolve, Math.random() * Math.min(100 * 2 ** failures++, 10_000)));
  }
}

import asyncio
import re
import sqlite3
from urllib.parse import quote

import txaio
from autobahn.asyncio.component import Component
from autobahn.wamp import ApplicationError, PublishOptions, RegisterOptions

db = sqlite3.connect('bookmarks.db', isolation_level=None)
db.execute('CREATE TABLE IF NOT EXISTS bookmark (owner, url, title, PRIMARY KEY (owner, url))')

component = Component(
    transports=[{'url': 'ws://127.0.0.1:18080/ws', 'max_retries': -1, 'max_retry_delay': 10}],
    realm='bookmarks',
    authentication={'scram': {'authid': 'service', 'password': 'service-secret'}},
)


@component.on_join
async def register(session, _):
    async def notify(owner, event, **kwargs):
        user = re.sub(r'[#%\s]', lambda match: quote(match[0]), owner).replace('.', '%2E')
        await session.publish(f'bookmarks.user.{user}.{event}', **kwargs, options=PublishOptions(acknowledge=True))

    def list_all(details):
        rows = db.execute('SELECT url, title FROM bookmark WHERE owner = ?', [details.caller_authid])
        return [{'url': url, 'title': title} for url, title in rows]

    async def save(url, title, details):
        db.execute('REPLACE INTO bookmark VALUES (?, ?, ?)', [details.caller_authid, url, title])
        await notify(details.caller_authid, 'saved', url=url, title=title)

    async def delete(url, details):
        rows = db.execute('DELETE FROM bookmark WHERE owner = ? AND url = ?', [details.caller_authid, url])
        if rows.rowcount == 0:
            raise ApplicationError('bookmarks.error.not_found', f'There is no bookmark for {url}')
        await notify(details.caller_authid, 'deleted', url=url)

    options = RegisterOptions(details=True, invoke='last')
    await session.register(save, 'bookmarks.api.save', options)
    await session.register(delete, 'bookmarks.api.delete', options)
    await session.register(list_all, 'bookmarks.api.list', options)
    print('The service is ready', flush=True)


txaio.start_logging()
loop = asyncio.get_event_loop()
loop.run_until_complete(component.start(loop))

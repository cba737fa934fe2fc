# apt install python3-autobahn; python3 chat.py NAME [URL]
import asyncio
import sys

from autobahn.asyncio.component import Component
from autobahn.wamp.exception import ApplicationError
from autobahn.wamp.types import PublishOptions

ROOM = 'com.example.chat'
name = sys.argv[1]
url = sys.argv[2] if len(sys.argv) > 2 else 'ws://127.0.0.1:18080/ws'
members = {}
keywords = {'wamp.presence.read': {}, 'wamp.history.read': {'last': 20}}


async def follow(session, procedure, on_page):
    while session.is_attached():
        try:
            page = await session.call(procedure, ROOM, **keywords[procedure])
            on_page(page)
            keywords[procedure] = {'after': page['position']}
        except ApplicationError as error:
            print('Error:', error.error)
            if error.error == 'wamp.error.history_gap':
                keywords[procedure] = {'after': error.kwargs['oldest']}
            await asyncio.sleep(1)


def show_members(page):
    if page['reset']:
        members.clear()
    for authid in page['left']:
        members.pop(authid, None)
    members.update({member['authid']: member['data'].get('name') for member in page['members']})
    if not page['more'] and (page['members'] or page['left']):
        print('Members:', sorted(members.values(), key=str))


def show_messages(page):
    for event in page['events']:
        print(f"{event['kwargs'].get('name')!r}: {event['kwargs'].get('text')!r}")


async def chat(loop, session):
    await session.call('wamp.presence.enter', ROOM, {'name': name})
    await session.publish(ROOM, name=name, text='Hello', options=PublishOptions(acknowledge=True, exclude_me=False))
    await asyncio.gather(
        follow(session, 'wamp.presence.read', show_members),
        follow(session, 'wamp.history.read', show_messages),
    )


component = Component(main=chat, transports=[{'url': url, 'max_retries': -1, 'max_retry_delay': 3}], realm='realm1')
loop = asyncio.get_event_loop()
try:
    loop.run_until_complete(component.start(loop))
except KeyboardInterrupt:
    pass

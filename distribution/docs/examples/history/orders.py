# apt install python3-autobahn; python3 -u orders.py [URL [SUBSCRIPTION_NAME]]
import asyncio
import sys

from autobahn.asyncio.component import Component
from autobahn.wamp.exception import ApplicationError

url = sys.argv[1] if len(sys.argv) > 1 else 'ws://127.0.0.1:18080/ws'
name = sys.argv[2] if len(sys.argv) > 2 else None
position = None


async def read_orders(loop, session):
    global position
    while session.is_attached():
        try:
            page = await session.call('wamp.history.read', 'shop.orders', after=position, name=name)
            for event in page['events']:
                print('Order:', *event['args'])
            position = page['position']
        except ApplicationError as error:
            print('Error:', error.error)  # after wamp.error.history_gap, reload your state
            position = error.kwargs.get('position', position)
            await asyncio.sleep(1)


component = Component(
    main=read_orders,
    transports=[{'url': url, 'max_retries': -1, 'max_retry_delay': 3}],
    realm='shop',
    authentication={'ticket': {'authid': 'billing', 'ticket': 'billing-secret'}},
)
loop = asyncio.get_event_loop()
loop.run_until_complete(component.start(loop))

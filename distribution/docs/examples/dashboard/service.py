import asyncio
import re
from urllib.parse import quote

import txaio
from autobahn.asyncio.component import Component
from autobahn.wamp import ApplicationError, PublishOptions, RegisterOptions

component = Component(
    transports=[{'url': 'ws://127.0.0.1:18080/ws', 'max_retries': -1, 'max_retry_delay': 3}],
    realm='orders',
    authentication={'wampcra': {'authid': 'service', 'secret': 'service-secret'}},
)


def escape(name):
    # The same percent-encoding as that of {group} in a grant.
    return re.sub(r'[#%\s]', lambda match: quote(match[0]), name).replace('.', '%2E')


@component.on_join
async def register(session, _):
    async def place_order(product, details):
        if not isinstance(product, str) or len(product) > 100:
            raise ApplicationError('wamp.error.invalid_argument', 'A product is a text of up to 100 characters')
        customer = details.caller_authrole
        if customer == 'default':
            raise ApplicationError('wamp.error.not_authorized', 'The role of the caller is not a customer')
        await session.publish(f'com.example.orders.{escape(customer)}', options=PublishOptions(acknowledge=True),
                              customer=customer, user=details.caller_authid, product=product)

    await session.register(place_order, 'com.example.place_order', RegisterOptions(details=True, invoke='last'))
    print('The service is ready', flush=True)


txaio.start_logging()
loop = asyncio.get_event_loop()
loop.run_until_complete(component.start(loop))

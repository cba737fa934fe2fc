"""An ordinary AutobahnPython callee. Usage: mcp_callee.py URL. Prints "ready" when it has registered."""
import sys

from autobahn.twisted.component import Component, run
from autobahn.wamp import ApplicationError, CallResult, PublishOptions, RegisterOptions
from twisted.internet.defer import Deferred

RETAIN = PublishOptions(retain=True, acknowledge=True)
TEXT = {"type": "text", "text": "Hello"}
IMAGE = {"type": "image", "mimeType": "image/png", "data": b"\x89PNG"}
AUDIO = {"type": "audio", "mimeType": "audio/wav", "data": b"RIFF"}
RESOURCE = {"type": "resource", "resource": {"uri": "test://a", "mimeType": "text/plain", "text": "Hello"}}

component = Component(transports=[{"url": sys.argv[1], "max_retries": 0}], realm="com.example.shop")


@component.on_join
async def register(session, _):
    interrupted = Deferred()

    async def buy(user, item, details):
        await session.publish(f"shop.cart.{user}.changed", item=item, options=RETAIN)

    def audit(details):
        details.progress("started")
        return Deferred(lambda _: interrupted.callback(True))

    def progress(details):
        for percent in (0, 50, 100):
            details.progress(progress=percent, total=100)

    def error(details):
        raise ApplicationError("com.example.error.refused", "as expected")

    procedures = {
        "shop.total": lambda *prices, details, discount=0: sum(prices) - discount,
        "shop.buy": buy,
        "shop.audit": audit,
        "shop.await_interrupt": lambda details: interrupted,
        "test.text": lambda details: "Hello",
        "test.error": error,
        "test.progress": progress,
        "test.image": lambda details: IMAGE,
        "test.audio": lambda details: AUDIO,
        "test.resource": lambda details: RESOURCE,
        "test.mixed": lambda details: CallResult(TEXT, IMAGE, RESOURCE),
    }
    for uri, endpoint in procedures.items():
        await session.register(endpoint, uri, options=RegisterOptions(details_arg="details"))
    for topic, value in {"test.text": "Hello", "test.binary": b"\x89PNG", "test.123.data": 123}.items():
        await session.publish(topic, value, options=RETAIN)
    print("ready", flush=True)


run([component], log_level=None)

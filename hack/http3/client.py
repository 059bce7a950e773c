"""Sends one request with aioquic and prints the response as JSON. Arguments: port, method, path, body, name=value..."""
import asyncio
import json
import ssl
import sys

from aioquic.asyncio import QuicConnectionProtocol, connect
from aioquic.h3.connection import H3Connection
from aioquic.quic.configuration import QuicConfiguration


class Client(QuicConnectionProtocol):
    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self.http = H3Connection(self._quic)
        self.headers = {}
        self.body = b""
        self.ended = asyncio.Event()

    def quic_event_received(self, event):
        for each in self.http.handle_event(event):
            self.headers.update({name.decode(): value.decode() for name, value in getattr(each, "headers", [])})
            self.body += getattr(each, "data", b"")
            if each.stream_ended:
                self.ended.set()


async def main(port, method, path, body, *extra):
    configuration = QuicConfiguration(alpn_protocols=["h3"], server_name="bench.test", verify_mode=ssl.CERT_NONE)
    async with connect("127.0.0.1", int(port), configuration=configuration, create_protocol=Client) as client:
        fields = [(":method", method), (":scheme", "https"), (":authority", "bench.test"), (":path", path)]
        fields += [field.split("=", 1) for field in extra]
        stream = client._quic.get_next_available_stream_id()
        client.http.send_headers(stream, [(name.encode(), value.encode()) for name, value in fields], not body)
        if body:
            client.http.send_data(stream, body.encode(), True)
        client.transmit()
        await asyncio.wait_for(client.ended.wait(), 20)
        print(json.dumps({"headers": client.headers, "body": client.body.decode("latin1")}))


asyncio.run(main(*sys.argv[1:]))

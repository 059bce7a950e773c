"""For grpc.ts: an echo server (PORT), or its client (PORT CA_FILE), which prints one line for each case."""
import os
import queue
import sys
from concurrent.futures import ThreadPoolExecutor

import grpc

OPTIONS = [("grpc.max_receive_message_length", -1)]


def echo(messages, _context):
    for message in messages:
        if message == b"exit":
            os._exit(0)
        yield message


if len(sys.argv) == 2:
    handler = grpc.method_handlers_generic_handler("test.Echo", {"Talk": grpc.stream_stream_rpc_method_handler(echo)})
    server = grpc.server(ThreadPoolExecutor(200), [handler], options=OPTIONS)
    server.add_insecure_port(f"127.0.0.1:{sys.argv[1]}")
    server.start()
    server.wait_for_termination()

with open(sys.argv[2], "rb") as file:
    credentials = grpc.ssl_channel_credentials(file.read())
channel = grpc.secure_channel(f"127.0.0.1:{sys.argv[1]}", credentials,
                              OPTIONS + [("grpc.ssl_target_name_override", "localhost")])
talk = channel.stream_stream("/test.Echo/Talk")


def open_stream(timeout=120):
    messages = queue.Queue()
    messages.put(b"hello")
    return messages, talk(iter(messages.get, None), timeout=timeout)


large = os.urandom(30 << 20)
print(list(talk(iter([large]))) == [large])
print(sum(message == large[:1024] for message in talk(iter([large[:1024]] * 12288))))
streams = [open_stream() for _ in range(150)]
print(sum(next(call) == b"hello" for _, call in streams))
print(open_stream(timeout=1)[1].code().name)
streams[0][0].put(b"exit")
print(streams[0][1].code().name, flush=True)
os._exit(0)

"""The contract of ../../call.ts."""
import os
import sys
import time
import zlib
from urllib.parse import parse_qsl

DIRECTORY = sys.argv[1]
with open(os.path.join(DIRECTORY, 'pattern'), 'rb') as file:
    TWICE = file.read() * 2


class Call(dict):
    """Texts are items, and numbers are attributes."""

    def __init__(self, query):
        super().__init__(parse_qsl(query, keep_blank_values=True))

    def __getattr__(self, name):
        return int(self.get(name, 0))


class Digest:
    bytes = 0
    crc = 0

    def add(self, chunk):
        self.bytes += len(chunk)
        self.crc = zlib.crc32(chunk, self.crc)

    def __str__(self):
        return f'{self.bytes}:{self.crc}'


def pause(ms):
    if ms:
        time.sleep(ms / 1000)


def chunks(size, chunk, gap_ms=0):
    for offset in range(0, size, chunk):
        if offset:
            pause(gap_ms)
        start = offset % (len(TWICE) // 2)
        yield TWICE[start:start + min(chunk, size - offset)]

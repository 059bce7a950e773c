"""Responds with what uvicorn has read of the names in test/support/access/guard-forms.ts."""
from urllib.parse import parse_qs


async def app(scope, receive, send):
    # With httptools, the trailers are among the headers once the body has been read.
    while (await receive()).get("more_body"):
        pass
    roles = [value for name, value in scope["headers"] if name == b"x-role"]
    body = b",".join(roles + parse_qs(scope["query_string"]).get(b"user_role", []))
    headers = [(b"cache-control", b"max-age=60"), (b"content-length", b"%d" % len(body))]
    if scope["path"].startswith("/vary"):
        headers.append((b"vary", b"X-Role"))
    await send({"type": "http.response.start", "status": 200, "headers": headers})
    await send({"type": "http.response.body", "body": body})

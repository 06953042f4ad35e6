"""Lets the fake API server store Secrets, Events, and the ConfigMaps of a watcher's mailbox."""

import json
import re
import time
from datetime import UTC, datetime
from urllib.parse import parse_qs, urlsplit

from pic.model.register import format_time
from tests.support.api import Answer

_STORED = re.compile(r"(/api/v1/namespaces/[^/]+/(?:secrets|events|configmaps))(?:/([^/]+))?")
_MAILBOX = re.compile("status|approval|watcher")


class Stored:
    """The objects by path. A method in `forbidden` gets 403."""

    def __init__(self, api):
        self.objects, self.forbidden, self._count = {}, set(), 0
        self._api, self._canned = api, api.answer
        api.answer = self._answer

    def named(self, kind):
        return {key.rpartition("/")[2]: it for key, it in self.objects.items() if kind in key}

    def _answer(self, request):
        url = urlsplit(request.path)
        match = _STORED.fullmatch(url.path)
        if not match or ("configmaps" in url.path and not _MAILBOX.search(_about(request))):
            return self._canned(request)
        self._api.requests.append(request)
        if request.method in self.forbidden:
            return _refusal(403, "forbidden")
        if request.method == "POST":
            return self._create(match[1], json.loads(request.body))
        if not match[2]:
            query = parse_qs(url.query)
            if "fieldSelector" in query:
                path = f"{match[1]}/{query['fieldSelector'][0].partition('=')[2]}"
                return Answer({"items": [it for key, it in self.objects.items() if key == path]})
            return self._list(match[1], query["labelSelector"][0])
        return self._of_one(request, url.path)

    def _of_one(self, request, path):
        if "fieldManager" in request.path:
            self.objects[path] = json.loads(request.body)
        if path not in self.objects:
            return _refusal(404, "not found")
        if request.method == "PATCH":
            self.objects[path]["metadata"] |= json.loads(request.body)["metadata"]
        return Answer(self.objects.pop(path) if request.method == "DELETE" else self.objects[path])

    def _create(self, collection, body):
        path = f"{collection}/{body['metadata']['name']}"
        if path in self.objects:
            return _refusal(409, "already exists")
        self._count += 1
        now = format_time(datetime.fromtimestamp(self._api.time or time.time(), UTC))
        body["metadata"] |= {"uid": f"uid-{self._count}", "creationTimestamp": now}
        self.objects[path] = body
        return Answer(body, 201)

    def _list(self, collection, selector):
        label, _, value = selector.partition("=")
        inside = [it for key, it in self.objects.items() if key.startswith(collection)]
        found = [it for it in inside if label in it["metadata"].get("labels", ())]
        return Answer(
            {"items": [it for it in found if value in ("", it["metadata"]["labels"][label])]}
        )


def _about(request):
    """Return what tells the mailbox from the register."""
    return request.body.decode() if request.method == "POST" else request.path


def _refusal(status, message):
    return Answer({"kind": "Status", "message": message}, status)

"""Takes the place of the Pulumi engine: applies what a program registers, one step at a time.

It knows nothing of pic. As pic runs the real engine, it goes on after a failed step, and saves its
state only at the end of an operation. The program runs on the real SDK, so whatever it waits for
before it registers a resource has happened by then.

If it cannot plan a step, it aborts as the real engine does: it takes no further step, and deletes
nothing.
"""

import asyncio
import contextvars
import json
from copy import deepcopy
from unittest.mock import patch

import pulumi
from google.protobuf import empty_pb2
from google.protobuf.json_format import MessageToDict
from pulumi.runtime import mocks, settings, stack
from pulumi.runtime.proto import resource_pb2 as proto
from pulumi.runtime.proto import source_pb2

STACK, PROVIDER = "pulumi:pulumi:Stack", "pulumi:providers:"
NOT_REPLACEABLE = "previously-imported resources that still specify an ID may not be replaced"
_COLLECTIONS = {
    "ConfigMap": "/api/v1/namespaces/{}/configmaps",
    "PangolinResource": "/apis/tunnel.pangolin.io/v1alpha1/namespaces/{}/pangolinresources",
}


class StepError(Exception):
    """A provider has failed. With `left`, an id and outputs, it has changed something."""

    def __init__(self, message, left=None):
        super().__init__(message)
        self.left = left


class AtOnce(asyncio.SelectorEventLoop):
    """Runs in place what is meant for a thread, so that a history has one order of requests."""

    def run_in_executor(self, _executor, func, *args):
        future = self.create_future()
        try:
            future.set_result(func(*args))
        except BaseException as error:  # noqa: BLE001 - the future raises it
            future.set_exception(error)
        return future


def finished(coroutine):
    """Return the result of a coroutine that waits for nothing but the threads of `AtOnce`."""
    try:
        coroutine.send(None)
    except StopIteration as end:
        return end.value
    raise AssertionError(f"{coroutine} waits for the event loop")


def _on_loop(coroutine):
    with asyncio.Runner(loop_factory=AtOnce) as runner:
        return runner.run(coroutine, context=contextvars.copy_context())


def _plain(message):
    """Return a message as the engine stores it, where a whole number has no fraction."""

    def number(text):
        return int(float(text)) if text.endswith(".0") else float(text)

    return json.loads(json.dumps(MessageToDict(message)), parse_float=number)


class Operation(mocks.MockMonitor):
    """One operation on a state.

    Args:
        name: That of the stack.
        resources: The state, as in `pulumi stack export`.
        start: Returns the provider of a package for a configuration.

    Attributes:
        events: The lines of `pulumi up --json`.
        error: Why the program has failed, or the operation was aborted.
    """

    def __init__(self, name, resources, start):
        super().__init__(None)
        self.name, self._start = name, start
        self._entries = {it["urn"]: it for it in deepcopy(resources)}
        self._replaced, self._registered, self._failed = [], set(), set()
        self._providers, self._hooks = {}, {}
        self._is_preview = False
        self.events, self.error = [], None

    @property
    def state(self):
        return [*self._entries.values(), *self._replaced]

    def up(self, program, *, is_preview=False):
        self._is_preview = is_preview
        self._replaced = [it for it in self._entries.values() if it.get("delete")]
        self._entries = {urn: it for urn, it in self._entries.items() if not it.get("delete")}
        with (
            patch("pulumi.resource_hooks.register_resource_hook", self._add_hook),
            # What `AtOnce` runs is done before anything can wait for it.
            patch("asyncio.wait_for", lambda future, *_, **__: future),
            # The SDK describes each frame of the stack, and under pytest there are many.
            patch("pulumi.runtime.resource._get_stack_trace", source_pb2.StackTrace),
        ):
            _on_loop(self._up(program))

    def refresh(self, urns):
        async def each():
            for urn in filter(self._entries.__contains__, urns):
                self._step("refresh", urn, lambda urn=urn: self._refresh(self._entries[urn]))

        _on_loop(each())

    async def _up(self, program):
        settings.configure(
            mocks.MockSettings(
                monitor=self,
                engine=self,
                project="pic",
                stack=self.name,
                dry_run=self._is_preview,
                callbacks=None,
            )
        )
        settings.ROOT.set(None)
        try:
            await stack.run_in_stack(program)
        except pulumi.RunError as error:
            self._abort("", str(error))
        if not self.error:
            self._delete_the_rest()

    def _abort(self, urn, message):
        self.error = self.error or message
        self._event("diagnosticEvent", {"urn": urn, "severity": "error", "message": message})

    def _add_hook(self, hook):
        self._hooks[hook.name] = hook.callback
        return asyncio.get_running_loop().run_in_executor(None, lambda: None)

    def Log(self, request):  # noqa: N802 - the name in the protocol
        if request.severity == 2:
            self._event("diagnosticEvent", {"severity": "warning", "message": request.message})

    def RegisterResourceOutputs(self, request):  # noqa: N802 - as above
        self._entries[request.urn]["outputs"] = MessageToDict(request.outputs)
        return empty_pb2.Empty()

    def RegisterResource(self, request):  # noqa: N802 - as above
        urn = f"urn:pulumi:{self.name}::pic::{request.type}::{request.name}"
        self._registered.add(urn)
        new = {"urn": urn, "type": request.type, "inputs": _plain(request.object)}
        new |= {"provider": request.provider, "dependencies": [*request.dependencies]}
        new["resourceHooks"] = MessageToDict(request.hooks)
        if request.type == STACK or request.type.startswith(PROVIDER):
            self._entries[urn] = self._entries.get(urn, {}) | new | {"id": "0"}
        elif self.error or self._failed.intersection(request.dependencies):
            self._failed.add(urn)
        else:
            self._apply(new, request)
        result = proto.FAIL if self.error or urn in self._failed else proto.SUCCESS
        number = self._entries.get(urn, {}).get("id", "")
        return proto.RegisterResourceResponse(urn=urn, id=number, result=result)

    def _apply(self, new, request):
        urn, provider = new["urn"], self._provider(new)
        old, wanted = self._entries.get(urn), request.importId
        if problems := provider.check(urn, new["inputs"]):
            raise pulumi.RunError(f"{urn}: {problems}")
        if wanted and (old is None or wanted != old.get("importID", old["id"])):
            operation = "import-replacement" if old else "import"
            if not self._step(operation, urn, lambda: self._import(new, wanted)):
                return
            old = self._entries[urn] if not self._is_preview else None
        elif old is None:
            self._step("create", urn, lambda: self._create(new))
            return
        if old:
            self._change(old, new, request)

    def _change(self, old, new, request):
        urn, difference = new["urn"], self._provider(new).diff(old, new["inputs"])
        if difference == "replace" and request.importId:
            if not self._is_preview:
                self._abort(urn, NOT_REPLACEABLE)
                return
            self._event("diagnosticEvent", {"severity": "warning", "message": NOT_REPLACEABLE})
        if difference == "replace" and request.deleteBeforeReplace:
            if self._step("delete-replaced", urn, lambda: self._delete(old)):
                self._step("create-replacement", urn, lambda: self._create(new))
        elif difference == "replace":
            self._step("create-replacement", urn, lambda: self._create(new))
        elif difference or old.get("initErrors"):
            self._step("update", urn, lambda: self._update(old, new))
        else:
            old.update(new)
            self._step("same", urn, lambda: None)

    def _delete_the_rest(self):
        """Delete what was replaced or not registered, but nothing that a failed resource needs."""
        rest = [it for urn, it in self._entries.items() if urn not in self._registered]
        for old in [*self._replaced, *reversed(rest)]:
            failed = (it for it in self.state if it["urn"] in self._failed)
            is_needed = any(old["urn"] in it["dependencies"] for it in failed)
            if not is_needed and not old["type"].startswith(PROVIDER):
                operation = "delete-replaced" if old.get("delete") else "delete"
                self._step(operation, old["urn"], lambda old=old: self._delete(old))

    def _step(self, operation, urn, act):
        about = {"metadata": {"op": operation, "urn": urn}}
        self._event("resourcePreEvent", about)
        try:
            if not self._is_preview:
                act()
        except StepError as error:
            self._failed.add(urn)
            self._event("diagnosticEvent", {"urn": urn, "severity": "error", "message": str(error)})
            self._event("resOpFailedEvent", about)
            return False
        self._event("resOutputsEvent", about)
        return True

    def _event(self, kind, body):
        event = {"sequence": len(self.events), "timestamp": 0, kind: body}
        self.events.append(json.dumps(event, separators=(",", ":")))

    def _provider(self, entry):
        urn = entry["provider"].rpartition("::")[0]
        if urn not in self._providers:
            configured = self._entries[urn]
            package = configured["type"].removeprefix(PROVIDER)
            self._providers[urn] = self._start(package, configured["inputs"])
        return self._providers[urn]

    def _store(self, entry):
        if old := self._entries.get(entry["urn"]):
            self._replaced.append(old | {"delete": True})
        self._entries[entry["urn"]] = entry

    def _import(self, new, number):
        found = self._provider(new).read(new | {"id": number, "inputs": {}, "outputs": {}})
        if found is None:
            raise StepError(f"resource '{number}' does not exist")
        self._store(new | found | {"id": number, "importID": number})

    def _create(self, new):
        self._call_hooks("beforeCreate", new, new["inputs"], None, None, None)
        try:
            number, outputs = self._provider(new).create(new["urn"], new["inputs"])
        except StepError as error:
            if error.left:
                left = {"id": error.left[0], "outputs": error.left[1]}
                self._store(new | left | {"initErrors": [str(error)]})
            raise
        self._store(new | {"id": number, "outputs": outputs})

    def _update(self, old, new):
        self._call_hooks("beforeUpdate", new, new["inputs"], old["inputs"], None, old["outputs"])
        try:
            outputs = self._provider(new).update(old, new["inputs"])
        except StepError as error:
            if error.left:
                old.update(outputs=error.left[1], initErrors=[str(error)])
            raise
        old.pop("initErrors", None)
        old.update(new, outputs=outputs)

    def _refresh(self, old):
        found = self._provider(old).read(old)
        old.pop("initErrors", None)
        old.update(found or {})
        if found is None:
            del self._entries[old["urn"]]

    def _call_hooks(self, moment, entry, *values):
        about = entry["urn"], entry.get("id", ""), entry["urn"].rpartition("::")[2], entry["type"]
        for hook in entry["resourceHooks"].get(moment, ()):
            try:
                finished(self._hooks[hook](pulumi.ResourceHookArgs(*about, *values)))
            except AssertionError:
                raise
            except Exception as error:
                # The SDK reports any exception of a hook to the engine as its failure.
                raise StepError(str(error)) from error

    def _delete(self, old):
        self._call_hooks("beforeDelete", old, None, old["inputs"], None, old["outputs"])
        self._provider(old).delete(old)
        if old.get("delete"):
            self._replaced.remove(old)
        else:
            del self._entries[old["urn"]]


class Kubernetes:
    """The Kubernetes provider, as far as the register and the PangolinResources need it.

    Args:
        send: Takes a method, a path and a body, and returns a status and a body.
    """

    def __init__(self, send):
        self._send = send

    def check(self, _urn, _inputs):
        return []

    def diff(self, old, inputs):
        if _id_of(inputs) != old["id"]:
            return "replace"
        return "update" if old["inputs"] != inputs else ""

    def create(self, urn, inputs):
        self._ask("PATCH", urn, _id_of(inputs), inputs)
        return _id_of(inputs), inputs

    def update(self, old, inputs):
        return self.create(old["urn"], inputs)[1]

    def read(self, old):
        live = self._ask("GET", old["urn"], old["id"])
        if live is None:
            return None
        own = ("uid", "creationTimestamp", "resourceVersion")
        metadata = {key: it for key, it in live["metadata"].items() if key not in own}
        declared = {key: it for key, it in live.items() if key != "status"}
        return {"inputs": declared | {"metadata": metadata}, "outputs": live}

    def delete(self, old):
        self._ask("DELETE", old["urn"], old["id"])

    def _ask(self, method, urn, number, body=None):
        namespace, _, name = number.partition("/")
        path = _COLLECTIONS[urn.split("::")[2].rpartition(":")[2]].format(namespace)
        status, answer = self._send(method, f"{path}/{name}", body)
        if status not in (200, 404):
            raise StepError(f"the API server answers {status}")
        return answer if status == 200 else None


def _id_of(inputs):
    return "{namespace}/{name}".format_map(inputs["metadata"])

"""Checks a PangolinResource before the engine writes or deletes it, and words its Events."""

import asyncio
from dataclasses import dataclass
from functools import partial

from pic.cluster.listing import PANGOLIN, StatusError, Transport
from pic.core import envelope, wording
from pic.core.errors import PicError
from pic.core.json_values import Raw, integer, mapping, text
from pic.model.ingress import Owner
from pic.model.names import INGRESS, KIND_LABEL, NAME_LABEL, UID_LABEL
from pic.model.plan import FIELD_MANAGER
from pic.planning.ownership.memory import OWN_KINDS, OwnerKind
from pic.snapshot.pangolin import live_resource
from pic.targets.base.hooks import (
    EngineStep,
    HookContext,
    InThread,
    Messages,
    TargetHooks,
    Values,
)
from pic.targets.operator import deleting, managed_fields

# The operator may write in between. The Go controller, if it still runs, writes all the time.
ATTEMPTS = 3
# An operator takes less than a second for each object, one after the other.
LONGEST_SECONDS = 60.0
PAUSE_SECONDS = 0.5
_BLOCK = {"spec": {"httpConfig": {"blockAccess": True}}}


@dataclass(frozen=True, slots=True)
class Unpublisher:
    """Blocks one host in Pangolin before its object is deleted, for `pic:unpublish: block`.

    The known operators leave the resource in Pangolin when its object goes, so the host would stay
    public. `blockAccess` is the only field of the object with which they close a host. So pic sets
    it, and deletes the object only after the operator has processed that.

    Attributes:
        path: The path of its object on the API server.
        name: Namespace and name of the object, for messages.
        run_in_thread: Runs a request without blocking the event loop.
        seconds: How long to wait for the operator.
    """

    transport: Transport
    path: str
    name: str
    run_in_thread: InThread
    seconds: float

    async def block(self, live: Raw) -> None:
        """Block the host of an object, and wait until the operator has processed that.

        Raises:
            RuntimeError: The CRD cannot express it, or the operator does not do it in time.
        """
        # Nothing can be changed any more about an object that is going.
        if mapping(live.get("metadata"), "metadata").get("deletionTimestamp"):
            return
        current: Raw | None = live
        if not _asks_for_block(live):
            current = await self.run_in_thread(partial(self._request, "PATCH"))
            if current and not _asks_for_block(current):
                raise RuntimeError(
                    f"PangolinResource {self.name} is not deleted: the installed CRD has no"
                    f" blockAccess, so its host cannot be blocked first. {_way_out()}"
                )
        await self._wait(current)

    async def _wait(self, current: Raw | None) -> None:
        loop = asyncio.get_running_loop()
        end = loop.time() + self.seconds
        # Not `asyncio.wait_for`: each request has a time limit of its own, and an inner limit of
        # Python 3.11 that ends in the same moment swallows the outer one. Then this never ended.
        while current and not _is_blocked(current):
            if loop.time() >= end:
                raise RuntimeError(
                    f"PangolinResource {self.name} is not deleted: blockAccess is set, but the"
                    f" operator has not confirmed it within {self.seconds:g} s, so the host may"
                    " still be public. Check that the operator is running, then run pic again."
                    f" {_way_out()}"
                )
            await asyncio.sleep(PAUSE_SECONDS)
            current = await self.run_in_thread(partial(self._request, "GET"))

    def _request(self, method: str) -> Raw | None:
        """Return the object after a request; None if it does not exist any more."""
        try:
            if method == "GET":
                return mapping(self.transport.get(self.path), "PangolinResource")
            path = f"{self.path}?fieldManager={FIELD_MANAGER}"
            return mapping(self.transport.request(method, path, _BLOCK), "PangolinResource")
        except StatusError as error:
            if error.status == 404:
                return None
            raise


def _asks_for_block(live: Raw) -> bool:
    http = mapping(mapping(live.get("spec"), "spec").get("httpConfig"), "httpConfig")
    return http.get("blockAccess") is True


def _is_blocked(live: Raw) -> bool:
    """Say whether the operator has processed the spec that asks for the block."""
    status = mapping(live.get("status"), "status")
    generation = integer(mapping(live.get("metadata"), "metadata").get("generation")) or 0
    observed = integer(status.get("observedGeneration"))
    processed = text(status.get("status")) == "Ready" and (observed or 0) >= generation
    # The operator may lose this field again, so that its absence says nothing.
    return processed and status.get("blockAccessEnabled") is not False


def _created(step: EngineStep) -> Messages:
    return _messages(step, "is exposed by")


def _updated(step: EngineStep) -> Messages:
    """An adoption changes no object, so it gets no Event."""
    is_same = _generation(step.old_outputs) == _generation(step.new_outputs)
    return () if is_same else _messages(step, "is changed in")


def _deleted(step: EngineStep) -> Messages:
    blocked = "blocked and " if step.run.unpublish else ""
    return _messages(step, f"is {blocked}no longer declared: deleted")


def _messages(step: EngineStep, what: str) -> Messages:
    namespace, name, owner = _identity(step.inputs)
    return [(owner, f"{_host(step.inputs)} {what} PangolinResource {namespace}/{name}")]


async def _before_delete(step: EngineStep, in_thread: InThread) -> None:
    """Fail if the object meanwhile has another owner. With `pic:unpublish`, block its host."""
    namespace, name, _ = _identity(step.inputs)
    await _release(step.run, namespace, name, in_thread)


async def _before_replace(step: EngineStep, in_thread: InThread) -> None:
    """Delete the object that a new one replaces, with the checks of any other deletion.

    Two objects for one host, even for a moment, make their operator switch back and forth. The
    engine could delete first itself, but it hangs if that fails under `--continue-on-error`.
    """
    old = step.run.replaced.get(_identity(step.inputs)[:2])
    if old and (live := await _release(step.run, *old.key, in_thread)):
        await deleting.delete(step.run.transport, live, in_thread, LONGEST_SECONDS)


async def _release(run: HookContext, namespace: str, name: str, in_thread: InThread) -> Raw | None:
    """Return a live object once it may be deleted; None if it does not exist."""
    live = await in_thread(partial(_check, run, namespace, name))
    if live and run.unpublish:
        path = _path(namespace, name)
        title = f"{namespace}/{name}"
        await Unpublisher(run.transport, path, title, in_thread, LONGEST_SECONDS).block(live)
    return live


async def _before_adopt(step: EngineStep, in_thread: InThread) -> None:
    """Make pic the manager of the fields of the Go controller's object."""
    namespace, name, _ = _identity(step.inputs)
    await in_thread(partial(_take_over, step.run, namespace, name))


HOOKS = TargetHooks(
    "cluster",
    after_create=_created,
    after_update=_updated,
    after_delete=_deleted,
    before_delete=_before_delete,
    before_adopt=_before_adopt,
    before_replace=_before_replace,
)


def _check(context: HookContext, namespace: str, name: str) -> Raw | None:
    """Return the live object if it is ours; None if it does not exist."""
    try:
        live, owner = _live(context, namespace, name)
    except StatusError as error:
        if error.status == 404:
            return None
        raise
    if owner not in OWN_KINDS:
        message = (
            f"PangolinResource {namespace}/{name} is no longer ours ({owner}), so pic did not"
            " delete it. To remove it from the state, run `pulumi state delete` on its URN"
        )
        raise RuntimeError(envelope.of_error(PicError(message)))
    return live


def _take_over(context: HookContext, namespace: str, name: str) -> None:
    for _ in range(ATTEMPTS):
        live, owner = _live(context, namespace, name)
        if owner not in (OwnerKind.PREDECESSOR, *OWN_KINDS):
            raise RuntimeError(
                f"PangolinResource {namespace}/{name} belongs to another owner ({owner}), so pic"
                " did not take it over"
            )
        patch = managed_fields.takeover_patch(live)
        if patch is None:
            return
        try:
            path = f"{_path(namespace, name)}?fieldManager={FIELD_MANAGER}"
            context.transport.request("PATCH", path, patch)
        except StatusError as error:
            if error.status != 409:
                raise
        else:
            return
    raise RuntimeError(
        f"PangolinResource {namespace}/{name} keeps changing, so pic did not take it over. Scale"
        " the Go controller to 0, then run pic again"
    )


def _live(context: HookContext, namespace: str, name: str) -> tuple[Raw, OwnerKind]:
    """Return a live object and the kind of its owner."""
    raw = mapping(context.transport.get(_path(namespace, name)), "PangolinResource")
    return raw, context.ownership.of(live_resource(raw))


def _path(namespace: str, name: str) -> str:
    return f"{PANGOLIN}/namespaces/{namespace}/pangolinresources/{name}"


def _identity(inputs: Values) -> tuple[str, str, Owner]:
    """Return the namespace and name of an object, and the Ingress that controls it."""
    metadata = mapping(inputs.get("metadata"), "metadata")
    namespace = str(metadata.get("namespace"))
    name = str(metadata.get("name"))
    owners = metadata.get("ownerReferences") or [{}]
    labels = mapping(metadata.get("labels"), "metadata.labels")
    first = mapping(owners[0] if isinstance(owners, list) else {}, "owner")
    ingress = first.get("name") or labels.get(NAME_LABEL)
    uid = first.get("uid") or labels.get(UID_LABEL)
    return (
        namespace,
        name,
        Owner(namespace, str(ingress), str(uid), str(labels.get(KIND_LABEL, INGRESS))),
    )


def _host(inputs: Values) -> str:
    spec = mapping(inputs.get("spec"), "spec")
    http = mapping(spec.get("httpConfig"), "httpConfig")
    parts = (http.get("subdomain"), http.get("domainName"))
    return ".".join(str(part) for part in parts if part)


def _generation(outputs: Values) -> object:
    return mapping(outputs.get("metadata"), "metadata").get("generation")


def _way_out() -> str:
    return (
        f"To delete the object without blocking its host, set {wording.setting('unpublish')} to off"
    )

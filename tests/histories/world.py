"""Carries out the steps of a history at a site, in front of the referee."""

import json
import re
import traceback
from collections import Counter

from dev.pangolin_api.store import ACTIONS
from tests.histories import dashboard, objects, steps
from tests.histories.asks import Tenants
from tests.histories.controllers import Controllers
from tests.histories.invariants import ENDS_WELL
from tests.histories.luck import Luck
from tests.histories.referee import Referee
from tests.histories.site import Result
from tests.histories.steps import HOSTS, NAMESPACES, PORTS, STACKS, full_name, short_name

SETTINGS = {
    "targets": ["pangolin-api"],
    "pangolinOrg": "home",
    "defaultTunnel": "home",
    "readSecrets": True,
    "events": False,
    "portPolicy": dict.fromkeys(NAMESPACES, PORTS),
}
_OFFER = re.compile(r"--acknowledge ([0-9a-f]{16})\b")
_CHANGES = ("removed", "moved", "updated", "created")


class World:
    """One history so far.

    Attributes:
        history: Its steps.
        counts: The kinds of steps, and how deployments have ended.
        trace: The steps with what pic has sent and printed.
    """

    def __init__(self, site):
        self.site, self.server, self.tenants = site, site.server, Tenants()
        self.referee = Referee(self.server, self.tenants)
        self._controllers = Controllers(self.server)
        self.history, self.counts, self.trace = [], Counter(), []
        self._settings, self._namespaces = dict(SETTINGS), {"prod": ()}
        self._luck, self._register, self._moving = None, 1, set()
        # Where the register of each stack was after its last complete run, and who has no state.
        self._registers, self._stateless = {}, set(STACKS)
        self.server.watch, site.note = self._watch, lambda line: self.trace.append(f"    {line}")
        site.put("Namespace", "", site.namespace("pic-1"), objects.namespace())
        for name in NAMESPACES:
            self._namespace(steps.Namespace(name, {}))
            self._backend(steps.Backend(name, exists=True))
            self._secret(steps.Secret(name, "first"))

    @property
    def violations(self):
        return self.referee.violations

    def do(self, step):
        self.history.append(step)
        self.counts.update(step.kinds)
        self.trace.append(repr(step))
        self.site.pause(seconds=10)
        known = len(self.violations)
        name = re.sub("(?=[A-Z])", "_", type(step).__name__).lower()
        getattr(self, name)(step)
        self.trace += [f"  VIOLATION {it}" for it in self.violations[known:]]

    def ask(self, stack, *words):
        """Run a verb that is no step, and return how it ends."""
        return self.site.ask(stack, self._begin(stack), *words)

    def _watch(self, moment):
        request, known = moment.after, len(self.violations)
        self.trace.append(f"    {request.status} {request} {request.body.decode()}".rstrip())
        if request.method != "GET":
            self.referee.wrote(moment.routes)
        self.trace += ["    ^ this request"] * (len(self.violations) > known)

    # The tenant

    def _put(self, kind, namespace, name, body):
        if body is None:
            self.site.delete(kind, self.site.namespace(namespace), name)
        else:
            self.site.put(kind, self.site.namespace(namespace), name, body)

    def _apply(self, step):
        namespace, _, name = step.ingress.partition("/")
        self.tenants.apply(step.ingress, step.annotations, through=step.through)
        body = objects.ingress(name, step.annotations, step.port)
        if step.through:
            self._install_controllers()
            opted = {"enabled": "true", **step.annotations}
            body = objects.ingress(name, opted, step.port, f"edge-{namespace}")
        self._put("Ingress", namespace, name, body)

    def _install_controllers(self):
        """Give each namespace a controller, so that the address of a backend tells whose it is."""
        entries = []
        for it in NAMESPACES:
            self._put("Service", it, "controller", objects.controller())
            service = f"{self.site.namespace(it)}/controller:443"
            entries.append({"class": f"edge-{it}", "service": service})
        self._settings["controllers"] = entries

    def _local(self, step):
        self._controllers.locals[step.namespace, step.host] = step.state
        body = objects.local(step.host, is_listed=step.state == "listed")
        name = f"local-{step.host}"
        self._put("Ingress", step.namespace, name, None if step.state == "gone" else body)

    def _delete(self, step):
        self.tenants.ingresses.pop(step.ingress, None)
        self._put("Ingress", *step.ingress.split("/"), None)

    def _secret(self, step):
        self.tenants.secrets[step.namespace] = step.state
        body = None if step.state == "gone" else objects.secret(step.namespace, step.state)
        self._put("Secret", step.namespace, "door", body)

    def _ports(self, step):
        self.tenants.services[step.namespace] = step.annotations or {}
        body = None if step.annotations is None else objects.ports(step.annotations)
        self._put("Service", step.namespace, "db", body)

    def _backend(self, step):
        self.tenants.backends[step.namespace] = step.exists
        self._put("Service", step.namespace, "web", objects.backend() if step.exists else None)

    def _namespace(self, step):
        self.tenants.namespaces[step.name] = step.annotations
        body = objects.namespace(step.annotations)
        self.site.put("Namespace", "", self.site.namespace(step.name), body)

    # The administrator

    def _edit(self, step):
        dashboard.edit(self.server, step.host, step.part, step.value)
        self.referee.edited()

    def _create(self, step):
        dashboard.create(self.server, step.host, step.parts, private=step.private)
        self.referee.edited()

    def _remove(self, step):
        dashboard.remove(self.server, step.host)
        self.referee.edited()

    def _rename(self, step):
        dashboard.rename(self.server, step.host)
        self.referee.edited()

    def _rename_role(self, _):
        dashboard.rename_role(self.server)
        roles = self.server.store.roles.values()
        self.tenants.roles = {it["name"]: it["roleId"] for it in roles}

    def _replace_site(self, _):
        dashboard.replace_site(self.server)
        self.referee.edited()

    # Bad luck

    def _kill(self, step):
        self._luck = step

    _fail = _kill

    def _forbid(self, step):
        self.server.allow(self.server.key, "home", set(ACTIONS) - {step.action})
        self.referee.forbidden = step.action

    def _lose(self, step):
        if step.what != "register":
            self.site.lose_state(step.stack)
            self._stateless.add(step.stack)
        if step.what != "state":
            for number in range(1, self._register + 1):
                self.site.lose_register(step.stack, self.site.namespace(f"pic-{number}"))
        records = self.referee.records.values()
        is_lost = step.what != "state" or any(it.lost for it in records if it.stack == step.stack)
        # Only the state knows where the register was before it moved.
        if is_lost or self._registers.get(step.stack, self._register) != self._register:
            self.referee.lost(step.stack, "both" if step.stack in self._stateless else "register")

    # The platform team

    def _set(self, step):
        merged = self._settings | step.settings
        self._settings = {key: it for key, it in merged.items() if it is not None}

    def _divide(self, step):
        self._namespaces = {"prod": step.prod} | ({"edge": step.edge} if step.edge else {})

    def _move_register(self, _):
        self._register += 1
        name = self.site.namespace(f"pic-{self._register}")
        self.site.put("Namespace", "", name, objects.namespace())
        for stack in sorted((self._stateless | self._moving) & self._registers.keys()):
            self.referee.lost(stack, "both")

    def _pause(self, step):
        self.site.pause(hours=step.hours)
        self.referee.paused(step.hours)

    def _begin(self, stack, **seen):
        """Tell the referee of a verb, and return the settings with the site's namespaces."""
        settings = self._settings | {"namespaces": self._namespaces[stack]}
        self.referee.begin(stack, settings, **seen)
        name = self.site.namespace
        for key in settings.keys() & {"portPolicy", "hostPolicy"}:
            settings = settings | {key: {name(k): list(it) for k, it in settings[key].items()}}
        for key in settings.keys() & {"namespaces", "ephemeral"}:
            settings = settings | {key: [name(it) for it in settings[key]]}
        own = {"stackId": STACKS[stack], "registerNamespace": name(f"pic-{self._register}")}
        return {key: it for key, it in (settings | own).items() if it != []}

    def _run(self, verb, *arguments, **keywords):
        try:
            result = verb(*arguments, **keywords)
        except Exception as error:  # noqa: BLE001 - a traceback is a finding
            self.trace.append(traceback.format_exc(-6))
            self.referee.report(5, "", [(f"a run ends with {type(error).__name__}", str(error))])
            return Result(None)
        text = result.err if result.out.startswith("{") else result.out + result.err
        self.trace += [f"  | {line}" for line in text.splitlines()]
        self.trace.append("  killed" if result.code is None else f"  exit code {result.code}")
        return result

    def _json(self, verb, stack, settings):
        self.trace.append(f"  pic {verb}")
        result = self._run(self.site.ask, stack, settings, verb, "--output", "json")
        document = json.loads(result.out or "{}") if result.code is not None else {}
        shown = {key: document.get(key) for key in (*_CHANGES, "held", "refusal", "resources")}
        self.trace += [f"  | {key}: {json.dumps(it)}" for key, it in shown.items() if it]
        return result.with_report(document), document

    def _status(self, step):
        if step.stack in self._namespaces:
            result, document = self._json("status", step.stack, self._begin(step.stack))
            self.referee.shown(
                {it["host"]: it for it in document.get("resources", ())}, result.code
            )

    def _diff(self, step):
        if step.stack in self._namespaces:
            self._review(step.stack, self._begin(step.stack))

    def _review(self, stack, settings):
        """Run `pic diff`, and return its document and the hosts of which it shows no change."""
        result, document = self._json("diff", stack, settings)
        if result.code != 0:
            return document, ()
        changed = {it.get("host") or it.get("spec", {}).get("name") for it in _changes(document)}
        unchanged = [host for host in HOSTS if full_name(host) not in changed]
        # Only the state says where the register was, and a review does not read it.
        if self._registers.get(stack, self._register) != self._register:
            return document, ()
        if not self.referee.forbidden:
            self.referee.reviewed(unchanged, result.held)
        return document, unchanged

    def _up(self, step):
        if step.stack not in self._namespaces:
            return None
        settings = self._begin(step.stack)
        settings |= {"takeOver": [full_name(step.take_over)]} if step.take_over else {}
        offers, unchanged = [], ()
        if step.acknowledge or step.review:
            document, unchanged = self._review(step.stack, settings)
            offers = [it for it in _offers(document) if step.acknowledge in (it[0], "all")]
        if offers:
            self.counts["acknowledged changes"] += 1
            settings["acknowledge"] = ",".join(dict.fromkeys(it[2] for it in offers))
        acknowledged = {host: {it[1] for it in offers if it[0] == host} for host in HOSTS}
        strangers = {it for it in STACKS if self._registers.get(it) != self._register}
        self.referee.deploying(acknowledged, step.take_over, strangers - {step.stack})
        # A deep read finds edits that pic diff does not look for.
        hidden = ("roles", "users", "whitelist")
        records = self.referee.records
        foreseen = [it for it in unchanged if records[it].edited.keys().isdisjoint(hidden)]
        led = self._controllers.before(acknowledged)
        before, result = self.referee.sights, self._deploy(step, settings)
        self._check_controllers(step, led, is_done=result.code in (0, 8))
        if not (offers or step.full or self.referee.forbidden) and result.code in (0, 8):
            self.referee.predicted(foreseen, before)
        return result

    def _check_controllers(self, step, led, *, is_done):
        stack = step.stack
        is_done = is_done and not self._was_unlucky and not self.referee.forbidden
        for host in steps.WORDS:
            sight, read = self.referee.sights[host], self._namespaces[stack] or NAMESPACES
            self.referee.report(3, host, self._controllers.shared(host, led))
            # Only a deep read finds a rule from the dashboard, which may open a login.
            is_known = step.full or "rules" not in self.referee.records[host].edited
            if is_done and is_known and all(it.stack == stack for it in sight.lives):
                self.referee.report(2, host, self._controllers.bypassed(host, sight, read))

    def _deploy(self, step, settings):
        luck = self.server.luck = Luck(self._luck)
        self._luck = None
        if luck.forbids == "cluster":
            # pic goes on without the Namespaces or the registers if it may not read them.
            self._begin(step.stack, sees_namespaces=False)
            for stack in STACKS:
                self.referee.lost(stack, "both")
        self.trace.append("  pic up")
        result = self._run(self.site.up, step.stack, settings, full=step.full)
        self.referee.deployed(result, is_deep=step.full)
        self.server.luck, self._was_unlucky = Luck(), luck.struck
        self.counts[f"runs {'killed' if result.code is None else f'with {result.code}'}"] += 1
        self.counts["runs with a failing request"] += luck.struck and not luck.is_killed
        self.counts.update(f"held {it}" for verdicts in result.held.values() for it in verdicts)
        if self._registers.setdefault(step.stack, self._register) != self._register:
            # Until a run completes, the state need not know that there is a register here.
            self._moving.add(step.stack)
        if result.code in (0, 8):
            self._moving.discard(step.stack)
            self._registers[step.stack] = self._register
            self._stateless.discard(step.stack)
        return result

    def _settle(self, _):
        self._luck = None
        self._forbid(steps.Forbid(""))
        for stack in self._namespaces:
            size, first = self._size(), self._up(steps.Up(stack))
            writes = len(self.server.writes)
            second = self._up(steps.Up(stack))
            if self.referee.has_raised_limit(first, second, has_added=self._size() > size):
                first, writes = second, len(self.server.writes)
                second = self._up(steps.Up(stack))
            self.referee.report(5, "", self._unsettled(stack, first, second, writes))

    def _size(self):
        return len(self.server.store.resources) + len(self.server.store.private)

    def _unsettled(self, stack, first, second, writes):
        """Check the fifth invariant."""
        if self.referee.has_lasting_cause(first.failed | second.failed):
            return
        if second.code not in ENDS_WELL:
            yield f"every run ends with {second.code}{_cause(second)}", second.err
        elif first.code not in ENDS_WELL:
            yield f"the first run ends with {first.code}{_cause(first)}", first.err
        elif sent := self.server.writes[writes:]:
            yield "the second run still writes", ", ".join(sent)
        elif second.code != 3:
            document, _ = self._review(stack, self._begin(stack))
            if self.referee.may_leave(second):
                document.pop("removed", None)
            if kinds := [it for it in _CHANGES if document.get(it)]:
                yield (
                    f"diff still shows hosts to be {' and '.join(kinds)}",
                    f"{[*_changes(document)]}",
                )


def _changes(document):
    return (it for kind in _CHANGES for it in document.get(kind, ()))


def _offers(document):
    """Yield host, verdict and digest of all that a review offers to acknowledge."""
    held = [
        (short_name(it["host"]), it["verdict"], it["digest"]) for it in document.get("held", ())
    ]
    yield from held
    for notice in document.get("notices", ()):
        if notice["reason"] == "HostConflict" and (offer := _OFFER.search(notice["message"])):
            yield short_name(notice["host"]), "moved", offer[1]
    if (document.get("refusal") or {}).get("command"):
        # The digest of a whole run lets all pass that it holds.
        yield "all", "refused", document["digest"]


def _cause(result):
    """Return the last words of an error without its names and numbers, to tell causes apart."""
    last = (result.err.strip().splitlines() or [""])[-1].rpartition("): ")[2]
    words = re.sub(r"\S*[\d./]\S*", "…", last).split()
    return f" ({' '.join(words[:10])})" if words else ""

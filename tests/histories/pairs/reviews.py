"""Reviews a pair of commits twice: against its deployed base, and from its files alone."""

import json
import tempfile
from dataclasses import dataclass
from pathlib import Path

from tests.histories import adapter
from tests.histories.pairs.commits import ROUTES, Commit
from tests.histories.site import Result, Site


@dataclass
class Reviews:
    """The commits of a pair, the `facts` of both reviews, and the JSON of the deployed one."""

    base: Commit
    branch: Commit
    deployed: set
    offline: set
    report: dict

    @property
    def differences(self):
        return [
            *(("only deployed", *it) for it in sorted(self.deployed - self.offline)),
            *(("only offline", *it) for it in sorted(self.offline - self.deployed)),
        ]


@dataclass
class _Checkout:
    """A site without a project, where nothing answers."""

    folder: Path

    def send(self, method, url, *_):
        raise AssertionError(f"an offline review sends {method} {url}")


def of(pair):
    """Return both reviews. Files do not show whether a refused host is live, so try both pasts."""
    both = _after(pair, past={})
    if both.differences and "foreignProtection" not in both.base.settings:
        upgraded = _after(pair, past={"foreignProtection": "warn"})
        if not upgraded.differences:
            return upgraded
    return both


def _after(pair, past):
    """Return both reviews, for a base that was deployed with the further settings `past`."""
    base, branch = Commit(pair.base), Commit(pair.base + pair.branch)
    with (
        tempfile.TemporaryDirectory(prefix="pic-site-") as project,
        tempfile.TemporaryDirectory(prefix="pic-pair-") as checkout,
    ):
        site, folder = Site(Path(project)), Path(checkout)
        for name, commit in (("base", base), ("branch", branch)):
            commit.write(folder / name, only_routes=pair.only_routes)
            config = {f"pic:{key}": it for key, it in (site.settings | commit.settings).items()}
            (folder / f"{name}.yaml").write_text(json.dumps({"config": config}))
        words = ["diff", "--output", "json"]
        words += ["--base", f"{folder}/base", "--manifests", f"{folder}/branch"]

        _deploy(site, base, base.settings | past)
        if pair.only_routes:
            _install_beside(site, branch)
        deployed = site.ask("prod", branch.settings, *words)

        words += ["--offline", "--stack", "prod"]
        words += ["--base-settings", "base.yaml", "--settings", "branch.yaml"]
        offline = Result(*adapter.run(words, {}, _Checkout(folder)))
    assert deployed.code in (0, 3, 6), f"{pair}\n{deployed.err}"
    report = json.loads(deployed.out)
    return Reviews(base, branch, set(facts(deployed)), set(facts(offline)), report)


def _deploy(site, commit, settings):
    """Apply a commit at one moment, deploy it, and approve what is held."""
    for key, body in commit.objects.items():
        site.put(*key, body)
    result = site.up("prod", settings, full=False)
    if result.held:
        digests = ",".join(it["digest"] for it in result.report["held"])
        result = site.up("prod", settings | {"acknowledge": digests}, full=False)
    assert result.deploy_code == 0, result.out + result.err
    site.pause(hours=1)


def _install_beside(site, commit):
    """Install the Gateways and Services that the routes of a branch need from elsewhere."""
    for key, body in commit.objects.items():
        if body["kind"] not in ROUTES and key not in site.cluster.objects:
            site.put(*key, body)


def facts(result):
    """Yield what a review says, each as its part, a host and a detail.

    A refusal is left out, since it depends on whether the stack has hosts beside these files.
    """
    if result.code not in (0, 3, 6):
        yield "error", "", result.err
        return
    report = json.loads(result.out)
    yield from _of_hosts(report)
    yield from (("blocked by mistake", host, "") for host in report.get("blockedByMistake", ()))
    for part in ("created", "removed", "updated", "held"):
        for it in report.get("records", {}).get(part, ()):
            yield f"record {part}", it["host"], it.get("ip") or it["new"]


def _of_hosts(report):
    for part in ("created", "removed", "moved"):
        for it in report[part]:
            yield part, it["host"], ""
    for it in report["updated"]:
        yield "updated", it["host"], ", ".join(field["path"] for field in it["fields"])
    for it in report["public"]:
        yield "public", it["host"], f"{it['before']} to {it.get('after', 'public')}"
    for it in report["weakened"]:
        yield "weakened", it["host"], f"{it['after']} without {it['loses']}"
    for it in report["held"]:
        yield f"held {it['verdict']}", it["host"], f"{it['stays']} to {it['insteadOf']}"

"""Tests that Pulumi's own keys for the cluster are never ignored in silence."""

import json
from pathlib import Path

import pytest
import yaml

from pic.cluster.review_access import REVIEWS_PATH
from pic.run import stack_config
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, Answer, fill_cluster, kubeconfig, serving
from tests.support.command_line import complains, lines_with
from tests.support.fakes import ENVIRONMENT, run_pic
from tests.support.planted import TOKEN
from tests.support.pulumi_machine import equipped
from tests.support.wording import says

FILE = StackFile(Path(), "dev")
BOUND = {"clusterId": CLUSTER, "tunnelNamespace": "net"}
DISAGREEING = {
    "file": ("kubeconfig", "elsewhere"),
    "content": ("kubeconfig", yaml.safe_dump(kubeconfig("https://other.invalid"))),
    "map": ("kubeconfig", kubeconfig("https://other.invalid")),
    "damaged": ("kubeconfig", f"users: [{TOKEN}"),
    "token": ("kubeconfig", TOKEN),
    "encrypted": ("kubeconfig", {"secure": TOKEN}),
    "encrypted context": ("context", {"secure": TOKEN}),
    "cluster": ("cluster", "second"),
    "unknown cluster": ("cluster", "third"),
}


@pytest.fixture(autouse=True)
def servers(tmp_path, monkeypatch):
    """Provide the servers of the current context, `here`, and of the context `other`."""
    monkeypatch.chdir(tmp_path)
    Path("Pulumi.yaml").write_text("name: pic\n")
    Path("stacks").mkdir()
    with serving() as here, serving() as other:
        for server in (here, other):
            fill_cluster(server, [])
            server.set_answers(REVIEWS_PATH, Answer({"status": {"allowed": True}}))
        content = kubeconfig(here.server, "here", "other")
        content["clusters"].append({"name": "second", "cluster": {"server": other.server}})
        content["contexts"][1]["context"]["cluster"] = "second"
        Path("config").write_text(json.dumps(content))
        other.kubeconfig(Path("elsewhere"))
        yield here, other


@pytest.fixture
def pic(capsys, tmp_path):
    def run(verb, *words):
        named = ["--tunnel-namespace=prod", "--register-namespace=pic"] if verb == "init" else []
        return run_pic(capsys, verb, *words, *named, PATH="", **equipped(tmp_path / "home"))

    return run


def write_keys(**keys):
    config = {f"kubernetes:{name}": value for name, value in keys.items()}
    FILE.path.write_text(yaml.safe_dump({"config": config}))


def test_init_binds_the_context_of_pulumi_and_names_it(pic, servers):
    here, other = servers
    write_keys(context="other", cluster="second", kubeconfig=Path("config").read_text())

    _, out, _ = pic("init")

    assert (FILE.read_settings()["context"], here.requests) == ("other", [])
    assert says(lines_with(out, other.server), "dev", "other")
    assert stack_config.load(Path(), "dev", (), ENVIRONMENT).remarks == ()


@pytest.mark.parametrize("value", ["other", "{value: other}"])
def test_a_key_of_the_project_counts_too(pic, value):
    Path("Pulumi.yaml").write_text(f"name: pic\nconfig:\n  kubernetes:context: {value}\n")

    pic("init", "--stack=dev")

    assert FILE.read_settings()["context"] == "other"


def test_the_kubeconfig_that_pic_reads_agrees_with_any_of_its_contexts(pic):
    write_keys(kubeconfig="config")

    pic("init", "--config=context=other")

    assert FILE.read_settings()["clusterId"] == CLUSTER


@pytest.mark.parametrize("case", DISAGREEING)
def test_init_binds_nothing_while_a_key_may_lead_elsewhere(pic, servers, case):
    name, value = DISAGREEING[case]
    write_keys(**{name: value})

    assert complains(pic("init"), 2, f"kubernetes:{name}", FILE.display_path)
    assert (FILE.read_settings(), [server.requests for server in servers]) == ({}, [[], []])


def test_init_does_not_choose_between_two_contexts(pic):
    write_keys(context="other")

    assert complains(pic("init", "--config=context=here"), 2, "kubernetes:context", "pic:context")


@pytest.mark.parametrize(("path", "cause"), [("", "context"), ("elsewhere", "kubeconfig")])
def test_a_missing_context_names_its_key(pic, path, cause):
    write_keys(context="absent", kubeconfig=path)

    assert complains(pic("init"), 5, "absent", f"kubernetes:{cause}")


@pytest.mark.slow
@pytest.mark.parametrize("verb", ["init", "diff", "plan", "doctor"])
def test_a_bound_stack_gets_a_warning_and_keeps_its_cluster(pic, servers, verb):
    write_keys(context="other")
    FILE.write_settings({"clusterId": CLUSTER})

    _, out, err = pic(verb)

    assert says(lines_with(out + err, "kubernetes:context"), "here")
    assert ("context" in FILE.read_settings(), servers[1].requests) == (False, [])


@pytest.mark.parametrize(("decrypted", "warnings"), [("config", 0), ("elsewhere", 1)])
def test_a_program_compares_the_value_that_pulumi_has_decrypted(decrypted, warnings):
    write_keys(kubeconfig={"secure": TOKEN})
    of_engine = {"kubernetes:kubeconfig": Path(decrypted).read_text()}

    config = stack_config.load_for_deployment(BOUND, "dev", ENVIRONMENT, of_engine=of_engine)

    assert (len(config.remarks), TOKEN in str(config.remarks)) == (warnings, False)

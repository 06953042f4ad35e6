"""With each kubeconfig, a server sees the same of kubectl and of pic, or both refuse it."""

import base64
import json
import os
import shutil
import subprocess
import sys
import time
from types import SimpleNamespace

import pytest

from dev import toolchain
from pic.cluster import connection
from pic.core.errors import ClusterError
from pic.core.http import Timeouts
from pic.settings.parse import Settings
from tests.support.identities import Proxy, Whoami, make_certificates, serving

V1, BETA = "client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1"
TOKEN, BEARER = {"token": "t"}, "authorization=Bearer t"
ALICE = {"client-certificate": "alice.crt", "client-key": "alice.key"}
PAIR = {"clientCertificateData": "<bob.crt>", "clientKeyData": "<bob.key>"}
NO_CA = {"certificate-authority": None}
# Only the proxies know this name.
BEHIND = {"server": "https://api.test:6443"}
LOGIN = "me:p%40ss%3Aword@"
REFUSED = None
# Its token is what it was told, in one spelling.
ECHO = """import json, os
info = json.loads(os.environ["KUBERNETES_EXEC_INFO"])
cluster = info["spec"].get("cluster", {})
told = [info["spec"]["interactive"], sorted(cluster), cluster.get("config"), os.environ["OWN"]]
print(json.dumps({**info, "status": {"token": json.dumps(told)}}))
"""


def script(text, **more):
    value = {"apiVersion": BETA, "command": "sh", "args": ["-c", text], **more}
    return {"exec": value}


def plugin(status, version=BETA, **more):
    answer = {"apiVersion": version, "kind": "ExecCredential", "status": status}
    env = [{"name": "ANSWER", "value": json.dumps(answer)}]
    # A certificate is filled in later, with line breaks that JSON must have escaped.
    escaped = r"""awk -v ORS= 'NR > 1 { print "\\n" } 1'"""
    return script(f'printf %s "$ANSWER" | {escaped}', env=env, **more)


def echo(**more):
    env = [{"name": "OWN", "value": "x"}]
    return script("", command=sys.executable, args=["-c", ECHO], env=env, **more)


# The cluster, the user, what the server sees, and then variables.
CASES = {
    "old authority": ({}, TOKEN, [BEARER]),
    "intermediate": ({"certificate-authority": "middle.crt"}, TOKEN, [BEARER]),
    "server as authority": ({"certificate-authority": "server.crt"}, TOKEN, [BEARER]),
    "other authority": ({"certificate-authority": "stranger.crt"}, TOKEN, REFUSED),
    "no authority": (NO_CA, TOKEN, REFUSED),
    "inline authority": ({**NO_CA, "certificate-authority-data": "<64>"}, TOKEN, [BEARER]),
    "authority twice": ({"certificate-authority-data": "<64>"}, TOKEN, REFUSED),
    "insecure": ({**NO_CA, "insecure-skip-tls-verify": True}, TOKEN, [BEARER]),
    "insecure with authority": ({"insecure-skip-tls-verify": True}, TOKEN, REFUSED),
    "server name": ({"tls-server-name": "api.test"}, TOKEN, [BEARER]),
    "wrong server name": ({"tls-server-name": "other.test"}, TOKEN, REFUSED),
    "path as of Rancher": ({"server": "https://<api>/k8s/clusters/c-1"}, TOKEN, [BEARER]),
    "unknown keys": ({"disable-compression": True, "x": 1}, {**TOKEN, "y": 2}, [BEARER]),
    "certificate": ({}, ALICE, ["cn=alice"]),
    "certificate and token": ({}, {**ALICE, **TOKEN}, [BEARER, "cn=alice"]),
    "certificate without key": ({}, {"client-certificate": "alice.crt"}, REFUSED),
    "certificate with other key": ({}, {**ALICE, "client-key": "bob.key"}, REFUSED),
    "password": ({}, {"username": "a", "password": "b"}, ["authorization=Basic YTpi"]),
    "password and token": ({}, {"username": "a", "password": "b", **TOKEN}, REFUSED),
    "token and file": ({}, {"token": "old", "tokenFile": "token"}, [BEARER]),
    "token and missing file": ({}, {**TOKEN, "tokenFile": "none"}, [BEARER]),
    "missing token file": ({}, {"tokenFile": "none"}, REFUSED),
    "empty token file": ({}, {"tokenFile": "empty"}, REFUSED),
    "impersonation": (
        {},
        {**TOKEN, "as": "zoë", "as-uid": "7", "as-groups": ["a", "b,c"]}
        | {"as-user-extra": {"example.com/scope": ["x", "y"]}},
        [
            BEARER,
            *(f"impersonate-extra-example.com%2fscope={it}" for it in "xy"),
            *(f"impersonate-{it}" for it in ("group=a", "group=b,c", "uid=7", "user=zoë")),
        ],
    ),
    "groups without user": ({}, {**TOKEN, "as-groups": ["a"]}, REFUSED),
    **{
        f"{scheme} proxy, {name}": ({**BEHIND, "proxy-url": url}, ALICE, seen)
        for scheme, proxy in (("http", "<plain>"), ("https", "<tls>"), ("socks5", "<plain>"))
        for name, url, seen in (
            ("login", f"{scheme}://{LOGIN}{proxy}", ["cn=alice"]),
            ("wrong login", f"{scheme}://me:no@{proxy}", REFUSED),
            ("no login", f"{scheme}://{proxy}", REFUSED),
        )
    },
    "socks5 to an address": ({"proxy-url": f"socks5://{LOGIN}<plain>"}, TOKEN, [BEARER]),
    "socks4": ({"proxy-url": "socks4://<plain>"}, TOKEN, REFUSED),
    "proxy variable": (BEHIND, TOKEN, [BEARER], {"https_proxy": f"{LOGIN}<plain>"}),
    "socks variable": (BEHIND, TOKEN, [BEARER], {"HTTPS_PROXY": f"socks5://{LOGIN}<plain>"}),
    "no proxy for loopback": ({}, TOKEN, [BEARER], {"HTTPS_PROXY": "http://<plain>"}),
    "exec": ({}, plugin(TOKEN), [BEARER]),
    "exec v1": ({}, plugin(TOKEN, V1, apiVersion=V1, interactiveMode="Never"), [BEARER]),
    "exec v1 without mode": ({}, plugin(TOKEN, V1, apiVersion=V1), REFUSED),
    "exec of other version": ({}, plugin(TOKEN, V1), REFUSED),
    "exec without terminal": ({}, plugin(TOKEN, interactiveMode="Always"), REFUSED),
    "exec certificate": ({}, plugin(PAIR), ["cn=bob"]),
    "exec both": ({}, plugin({**PAIR, **TOKEN}), [BEARER, "cn=bob"]),
    "exec half a pair": ({}, plugin({**TOKEN, "clientKeyData": "<bob.key>"}), REFUSED),
    "exec nothing": ({}, plugin({}), REFUSED),
    "exec prose": ({}, script("echo please log in"), REFUSED),
    "exec fails": ({}, script("exit 3"), REFUSED),
    "exec missing": ({}, script("", command="no-such-plugin"), REFUSED),
    "exec beside token": ({}, {**script("exit 3"), **TOKEN}, [BEARER]),
    "exec info": ({}, echo(), ['authorization=Bearer [false, [], null, "x"]']),
    "exec cluster info": (
        {"extensions": [{"name": "client.authentication.k8s.io/exec", "extension": {"a": 1}}]},
        echo(provideClusterInfo=True),
        [
            'authorization=Bearer [false, ["certificate-authority-data", "config", "server"],'
            ' {"a": 1}, "x"]'
        ],
    ),
    "unknown provider": ({}, {"auth-provider": {"name": "none"}}, REFUSED),
}


@pytest.fixture(scope="module")
def servers(tmp_path_factory):
    folder = tmp_path_factory.mktemp("kube")
    make_certificates(folder)
    (folder / "token").write_text("t\n")
    (folder / "empty").write_text("")
    with (
        serving(Whoami, folder) as api,
        serving(Proxy, None, api.server_address) as plain,
        serving(Proxy, folder, api.server_address) as tls,
    ):
        named = {"api": api, "plain": plain, "tls": tls}
        values = {name: f"127.0.0.1:{it.server_port}" for name, it in named.items()}
        values |= {name: (folder / name).read_text() for name in ("bob.crt", "bob.key")}
        values["64"] = base64.b64encode((folder / "root.crt").read_bytes()).decode()
        yield SimpleNamespace(folder=folder, api=api, values=values)


@pytest.fixture
def world(servers):
    servers.api.seen.clear()
    servers.api.rejected.clear()
    return servers


@pytest.fixture(scope="module")
def binaries():
    return toolchain.resolve_controlplane(echo=lambda _: None)


def environment_of(world, cluster, user, variables=None):
    """Write a kubeconfig, and return the variables of a program that uses it."""

    def filled(value):
        text = json.dumps(value)
        for name, content in world.values.items():
            text = text.replace(f"<{name}>", json.dumps(content)[1:-1])
        return text

    cluster = {"server": "https://<api>", "certificate-authority": "root.crt", **cluster}
    content = {
        "current-context": "here",
        "contexts": [{"name": "here", "context": {"cluster": "c", "user": "u"}}],
        "clusters": [{"name": "c", "cluster": cluster}],
        "users": [{"name": "u", "user": user}],
    }
    file = world.folder / "config"
    file.write_text(filled(content))
    own = {"KUBECONFIG": str(file), "HOME": str(world.folder), "PATH": os.environ["PATH"]}
    return own | json.loads(filled(variables or {}))


def connect(environment):
    return connection.connect(Settings(), environment, Timeouts(retries=0))


def watched(transport):
    stream = transport.open_stream("/whoami", 10)
    try:
        return next(iter(stream))
    finally:
        stream.close()


@pytest.mark.weekly
@pytest.mark.filterwarnings("ignore::urllib3.exceptions.InsecureRequestWarning")
@pytest.mark.parametrize("name", CASES)
def test_kubectl_and_pic_are_the_same_user_or_both_refuse(
    world, binaries, name, monkeypatch
) -> None:
    cluster, user, expected, *variables = CASES[name]
    environment = environment_of(world, cluster, user, *variables)
    monkeypatch.setattr(os, "isatty", lambda _: False)

    kubectl = subprocess.run(
        [*binaries.kubectl, "get", "--raw", "/whoami"],
        env=environment,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        check=False,
        timeout=60,
    )

    assert (json.loads(kubectl.stdout) if kubectl.returncode == 0 else REFUSED) == expected, kubectl
    if expected is REFUSED:
        with pytest.raises(ClusterError):
            connect(environment).get("/whoami")
        assert world.api.seen == []
    else:
        transport = connect(environment)
        with transport.pool:
            assert [transport.get("/whoami"), watched(transport)] == [expected, expected]


def test_a_missing_plugin_is_named_with_its_hint(world) -> None:
    user = script("", command="no-such-plugin", installHint="Ask\nthe platform team")

    with pytest.raises(ClusterError, match=r"(?s)no-such-plugin.*Ask the platform team"):
        connect(environment_of(world, {}, user))


@pytest.mark.parametrize("ask", [watched, lambda transport: transport.get("/whoami")])
@pytest.mark.parametrize("is_rejected", [True, False], ids=["after 401", "after a minute"])
@pytest.mark.parametrize("source", ["files", "exec"])
def test_renewed_credentials_are_used(world, monkeypatch, *, ask, is_rejected, source):
    own = world.folder / "renewed"
    own.mkdir(exist_ok=True)

    def issue(name):
        for part in ("crt", "key"):
            shutil.copy(world.folder / f"{name}.{part}", own / part)
        (own / "token").write_text(name)
        end = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 60))
        status = {"token": name, "expirationTimestamp": end}
        status["clientCertificateData"] = (own / "crt").read_text()
        status["clientKeyData"] = (own / "key").read_text()
        (own / "answer").write_text(json.dumps({"apiVersion": BETA, "status": status}))
        return [f"authorization=Bearer {name}", f"cn={name}"]

    files = {"client-certificate": "crt", "client-key": "key", "tokenFile": "token"}
    user = {key: str(own / file) for key, file in files.items()}
    user = user if source == "files" else script(f"cat {own}/answer")
    clock = SimpleNamespace(time=lambda: 0)
    monkeypatch.setattr(connection, "time", clock)
    old = issue("alice")
    transport = connect(environment_of(world, {}, user))
    new = issue("bob")
    with transport.pool:
        assert transport.get("/whoami") == old
        if is_rejected:
            world.api.rejected.update(old)
        else:
            clock.time = lambda: time.time() + 61

        assert ask(transport) == new

"""The file of `--settings`, in the forms in which people keep their settings."""

import pytest

from pic.core.errors import SettingsError
from pic.snapshot.files.settings_file import read
from tests.support.facts import mentions

VALUES = "{pangolin: {url: 'https://p.example.com'}, settings: {defaultLogin: true}}"
FLUX = "kind: HelmRelease\nmetadata: {name: edge}\nspec:\n  "
ARGO = "kind: Application\nmetadata: {name: edge}\nspec:\n  "
LEVELS = [f"a{n}: &a{n} [{f'*a{n - 1}, ' * 9}]" for n in range(1, 9)]
ALIASES = f"config: {{a0: &a0 x, {', '.join(LEVELS)}}}"


@pytest.fixture
def file(tmp_path):
    return tmp_path / "file.yaml"


@pytest.mark.parametrize(
    ("text", "site"),
    [
        ("encryptionsalt: x\nconfig:\n  pic:defaultLogin: true\n  aws:key: {secure: x}", None),
        ("\ufeff---\r\nconfig:\r\n  pic:defaultLogin: true\r\n", None),
        ("stackFile: |\n  config:\n    pic:defaultLogin: true", None),
        (VALUES, "pic"),
        ("settings: {defaultLogin: yes}\n---\n", "pic"),
        (f"pangolin: {{replicas: 1}}\nconfig: {{}}\npic: {VALUES}", "pic"),
        (f"alias: {VALUES}", "pic"),
        (f"kind: OCIRepository\n---\n{FLUX}values: {VALUES}\n---\n{FLUX}values: {{}}", "edge"),
        (f"{FLUX}targetNamespace: net\n  values: {VALUES}", "net-edge"),
        (f"{ARGO}source: {{helm: {{releaseName: own, valuesObject: {VALUES}}}}}", "own"),
        (f'{ARGO}sources: [{{ref: x}}, {{helm: {{values: "{VALUES}"}}}}]', "edge"),
        (f'kind: HelmChart\nmetadata: {{name: k3s}}\nspec: {{valuesContent: "{VALUES}"}}', "k3s"),
    ],
)
def test_the_settings_are_found(file, text, site):
    file.write_bytes(text.encode())
    settings = read(file)
    assert (settings["defaultLogin"], settings.get("defaultTunnel")) == (True, site)


def test_variables_are_filled_in(file):
    file.write_text(f"{FLUX}values: {VALUES}".replace("example.com", "${DOMAIN}"))
    assert read(file, {"DOMAIN": "example.org"})["ingressStatus"] == "p.example.org"


@pytest.mark.parametrize(
    ("text", "fact"),
    [
        ("", "no values"),
        ("kind: Ingress", "no values"),
        ("- settings", "map"),
        ("settings: *absent", "anchor"),
        ("config: {aws:region: x}", "no settings"),
        ("config: {}\nconfig: {}", "twice"),
        ("config: {defaultLogin: true}", "prefix"),
        ("mode: watch", "Secret"),
        ("settings: {}\nsops: {}", "encrypted"),
        (f"{VALUES}\n---\n{VALUES}", 2),
        (f"{FLUX}values: text", "spec.values"),
        (f"{FLUX}chartRef: {{name: pic}}\n  valuesFrom: [{{name: x}}]", "valuesFrom"),
        (f"{ARGO}source: {{helm: {{valueFiles: [x], valuesObject: {VALUES}}}}}", "valueFiles"),
        (ARGO + r'source: {helm: {values: "a: 1\n---\nb: 2"}}', "documents"),
        pytest.param(ALIASES, "aliases", id="aliases"),
        pytest.param(f'stackFile: "{ALIASES}"', "aliases", id="aliases in stackFile"),
    ],
)
def test_a_file_without_all_the_settings_is_refused(file, text, fact):
    file.write_text(text)
    with pytest.raises(SettingsError) as raised:
        read(file, where="shown.yaml")
    assert mentions(str(raised.value), "shown.yaml", fact)


@pytest.mark.parametrize(("name", "fact"), [("", "folder"), ("link", "leaves"), ("absent", "read")])
def test_only_a_file_of_the_branch_is_read(tmp_path, file, name, fact):
    file.write_text(VALUES)
    (tmp_path / "branch").mkdir()
    (tmp_path / "branch/link").symlink_to(file)
    with pytest.raises(SettingsError) as raised:
        read(tmp_path / "branch" / name)
    assert mentions(str(raised.value), fact)

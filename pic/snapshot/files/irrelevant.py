"""Lists the changes that cannot affect a host. A review takes no other for harmless. No I/O."""

import re
from pathlib import PurePosixPath

from pic.core.json_values import Raw
from pic.snapshot.loose import get_api_group, get_str

_DOCUMENTATION = re.compile(
    r"(?i).*\.(md|mdx|rst|adoc|png|jpe?g|gif|svg|webp|ico|pdf)"
    r"|(readme|licen[cs]e|copying|changelog|codeowners)(\.txt)?"
)
# CI systems, bots and editors. Only a hidden folder is theirs, since an application may be called
# renovate too.
_HIDDEN = re.compile(
    r"\.(github|gitea|forgejo|gitlab|circleci|woodpecker|drone|travis|renovate(rc)?|pre-commit"
    r"|mise|yamllint|vscode|idea|devcontainer|editorconfig|gitignore|gitattributes)(\W.*)?"
)
# The last are pic's stack files, which a review compares as settings.
_TOOLING = re.compile(r"Jenkinsfile|renovate\.json5?|mise\.(toml|lock)|Pulumi\..+\.yaml")
# The copy of pic that `pic init` puts into a project, for its CI jobs.
_OWN_WHEEL = re.compile(r"(.*/)?vendor/pic-[^/]+/pangolin_ingress_controller-[^/]+\.whl")
_WORKLOADS = frozenset(
    {
        *(("apps", kind) for kind in ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet")),
        *(("batch", kind) for kind in ("Job", "CronJob")),
        ("", "Pod"),
    }
)
_FOR_WORKLOADS = frozenset(
    {
        *(("", kind) for kind in ("ServiceAccount", "PersistentVolumeClaim", "PersistentVolume")),
        ("storage.k8s.io", "StorageClass"),
        ("autoscaling", "HorizontalPodAutoscaler"),
        ("policy", "PodDisruptionBudget"),
    }
)
_RESOURCES = re.compile(
    r"(?s)(.*\.)?(resources|\w+Resources)"
    r"(\.(requests|limits)(?P<amount>\.(cpu|memory|(ephemeral-)?storage|hugepages-\w+|.+/.+))?)?"
)
_IMAGE = re.compile(r"(?s)(.*\.)?(image|\w+Image)(\.(registry|repository|tag|digest))?")


def is_file(path: str) -> bool:
    """Say whether a file without objects is documentation, or belongs to CI or an editor."""
    file = PurePosixPath(path)
    if "templates" in file.parts:  # Helm reads these, whatever their ending is.
        return False
    if _OWN_WHEEL.fullmatch(path):
        return True
    is_named = _DOCUMENTATION.fullmatch(file.name) or _TOOLING.fullmatch(file.name)
    return bool(is_named) or any(map(_HIDDEN.fullmatch, file.parts))


def is_workload(body: Raw) -> bool:
    """Say whether an object runs pods, or only serves to run them."""
    return runs_pods(body) or (get_api_group(body), get_str(body, "kind")) in _FOR_WORKLOADS


def runs_pods(body: Raw) -> bool:
    """Say whether an object is a Pod, or has the template of one."""
    return (get_api_group(body), get_str(body, "kind")) in _WORKLOADS


def is_image(key: str) -> bool:
    """Say whether a key of a chart's values, such as `app.image.tag`, chooses an image."""
    return bool(_IMAGE.fullmatch(key))


def is_amount(key: str, *, is_empty: bool) -> bool:
    """Say whether a key is a request or a limit, such as `app.resources.limits.memory`.

    The maps above such a key count too while they are empty, as in `resources: {}`.
    """
    found = _RESOURCES.fullmatch(key)
    return bool(found and (found["amount"] or is_empty))

"""Warns of a Secret of a login that the files have under another name, or without pic's label.

Only the metadata of Secrets count. The host is planned all the same: the cluster may have the
Secret, and a review must not hide what may be exposed.
"""

import re
from collections.abc import Iterator, Mapping

from pic.model.access_control.secrets import LABEL, Stamp
from pic.model.notices import Notice, Reason
from pic.model.plan import Plan
from pic.model.resources import Resource
from pic.model.snapshot import Snapshot

# The hash that a generator of kustomize adds to a name. A word of ten letters is no hash.
_KUSTOMIZE_HASH = re.compile(r"-([bcdfghkmt]{10}|(?=[a-z]*\d)[a-z\d]{10})$")
type _Secrets = Mapping[tuple[str, str], bool | None]


def make_notices(snapshot: Snapshot, plan: Plan) -> Iterator[Notice]:
    """Yield a warning for each planned credential whose Secret a deployment is unlikely to find."""
    for resource, _, why in find_flaws(snapshot, plan):
        if resource.owners:
            yield Notice(Reason.SECRET_UNUSABLE, resource.owners[0].about, why, resource.host)


def find_flaws(snapshot: Snapshot, plan: Plan) -> Iterator[tuple[Resource, Stamp, str]]:
    """Yield host, stamp and cause for each credential whose Secret a deployment may not find.

    Only manifest files that contain Secrets are checked. They may have the Secret without pic's
    label or under a name that kustomize has changed. A missing Secret counts only if the files are
    complete and no cluster was read.
    """
    files = snapshot.files
    if not (files and files.secrets):
        return
    credentials = [
        (resource, Stamp.of(credential))
        for resource in plan.resources
        for credential in resource.spec.access.credentials.values()
    ]
    # The first two fields of a stamp are the Secret's namespace and name.
    named = {stamp[:2] for _, stamp in credentials}
    unused_secrets = {
        key: is_labelled for key, is_labelled in files.secrets.items() if key not in named
    }
    is_complete = not (files.partial or snapshot.cluster_id)
    for resource, stamp in credentials:
        why = _describe_mismatch(stamp, files.secrets, unused_secrets)
        if not why and is_complete and stamp[:2] not in files.secrets:
            why = (
                f"the files have Secrets, but not {stamp.secret}. Add that Secret, or correct the"
                " name"
            )
        if why:
            yield resource, stamp, why


def _describe_mismatch(stamp: Stamp, secrets: _Secrets, unused_secrets: _Secrets) -> str:
    """Return why pic would not find a credential's Secret although the files have it; else "".

    Either it lacks pic's label, or kustomize has added a hash, a prefix or a suffix to its name.
    `secrets` says whether each Secret of the files has the label (None if unknown), and
    `unused_secrets` are the Secrets that no credential names.
    """
    key = stamp.namespace, stamp.name
    if key in secrets:
        no_label = f"Secret {stamp.secret} in the files lacks pic's label. Add {LABEL}=true"
        return no_label if secrets[key] is False else ""
    for (namespace, name), is_labelled in sorted(unused_secrets.items()):
        without_hash = _KUSTOMIZE_HASH.sub("", name)
        has_prefix_or_suffix = is_labelled and f"-{stamp.name}-" in f"-{without_hash}-"
        if namespace == stamp.namespace and (without_hash == stamp.name or has_prefix_or_suffix):
            remedy = (
                "set disableNameSuffixHash: true" if without_hash == stamp.name else "use that name"
            )
            return (
                f"the files have no Secret {stamp.secret}, but {name}. kustomize does not rename a"
                f" Secret in pic's annotations. To fix this, {remedy}"
            )
    return ""

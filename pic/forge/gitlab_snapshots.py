"""Takes a snapshot from its scheduled job to the reviews on GitLab, with job tokens only.

The artifact of the job does not suffice. On the free tier the artifacts API answers a job token
with 404, and before 18.10 it looks only into the newest successful pipeline, which is mostly that
of another schedule. The package registry has neither limit, but each Developer can write to it.
So a review prefers the artifact, and a deployment never reads the package.
"""

import json
from collections.abc import Mapping
from datetime import datetime, timedelta
from functools import partial
from urllib.parse import quote

from pic.core.errors import ForgeError
from pic.forge.http import DeniedError, ForgeClient, MissingError
from pic.forge.interface import SNAPSHOT, require_variable
from pic.snapshot import snapshot_file

# A package never expires, and neither does the artifact of the newest pipeline.
VALID_FOR = timedelta(days=3)
SHARE = "PIC_SHARE_SNAPSHOT"


class Snapshots:
    """The snapshots of one stack."""

    def __init__(self, environment: Mapping[str, str], stack: str) -> None:
        self._variable = partial(require_variable, environment)
        self._name = f"pic-snapshot-{stack}"
        self._package = f"packages/generic/{self._name}/latest/{SNAPSHOT}"
        self._may_share = (
            environment.get("CI_PROJECT_VISIBILITY") == "private"
            or environment.get(SHARE) == "true"
        )

    def _make_client(self, project: str) -> ForgeClient:
        server = f"{self._variable('CI_API_V4_URL')}/projects/{self._variable(project)}"
        return ForgeClient(server, ("JOB-TOKEN", self._variable("CI_JOB_TOKEN")))

    def fetch_latest(self, now: datetime) -> bytes | str:
        """Return the snapshot for a merge request, or else why there is none."""
        api = self._make_client("CI_MERGE_REQUEST_PROJECT_ID")
        ref = quote(self._variable("CI_MERGE_REQUEST_TARGET_BRANCH_NAME"), safe="")
        query = f"job={self._name}&search_recent_successful_pipelines=true"
        paths = [f"jobs/artifacts/{ref}/raw/{SNAPSHOT}?{query}"]
        # The package is of the default branch. Another branch may deploy to another cluster.
        if ref == quote(self._variable("CI_DEFAULT_BRANCH"), safe=""):
            paths.append(self._package)
        why = "GitLab gave this job no snapshot. See the log of the scheduled snapshot job."
        for path in paths:
            try:
                content = api.send("GET", path)
            except MissingError:
                continue
            except DeniedError:
                why = (
                    "This job may not read the snapshot. A member can push the branch to the"
                    " project."
                )
                continue
            written = snapshot_file.parse_write_time(content)
            if written is None or now - written <= VALID_FOR:
                return content
            why = f"The last snapshot, of `{written.date()}`, has expired. Look at its schedule."
        return why

    def share(self, snapshot: bytes) -> str:
        """Make a snapshot the only file of its package, and return a line for the log."""
        without = "On the free tier, and before GitLab 18.10, reviews may get no snapshot"
        if not self._may_share:
            return (
                "The snapshot is not in the package registry: this project is not private, so"
                f" outsiders could read it there. {without}. To share it, set {SHARE} to true."
            )
        api = self._make_client("CI_PROJECT_ID")
        try:
            response = api.send("PUT", f"{self._package}?select=package_file", snapshot)
        except ForgeError as error:
            return (
                f"The snapshot is not in the package registry: {error}. {without}. The registry"
                " must be on, and allow duplicates of generic packages."
            )
        shared = f"The snapshot is in the package {self._name}."
        try:
            _delete_older_files(api, response)
        except ForgeError as error:
            return f"{shared} Older copies stay, unless a Maintainer owns the schedule: {error}."
        return shared


def _delete_older_files(api: ForgeClient, response: bytes) -> None:
    try:
        upload = json.loads(response)
        files = f"packages/{upload['package_id']}/package_files"
        newest = upload["id"]
    except (ValueError, KeyError) as error:
        raise ForgeError("GitLab did not name the new file") from error
    # The whole list first: a deletion shifts its pages.
    for file in list(api.fetch_items(files)):
        if file["id"] < newest and file["file_name"] == SNAPSHOT:
            api.send("DELETE", f"{files}/{file['id']}")

"""Reads the inputs that a verb's flags name: the cluster or a snapshot file, and manifest files."""

import sys
from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from pic.cluster import listing
from pic.planning.detail_levels import ReadMode, ReadOptions
from pic.run import readers, servers
from pic.run.readers import DetailReader, Reading
from pic.settings.parse import Settings
from pic.snapshot.assemble import RawSnapshot
from pic.snapshot.files.branch import Branch, Proposal, read_offline_snapshot, read_proposal
lazy from pic.snapshot import snapshot_file


@dataclass(frozen=True, slots=True)
class Sources:
    """The `SnapshotReader` for the inputs that a verb's flags name.

    Attributes:
        environment: Holds the kubeconfig and credentials.
        branch: Manifest files, which replace live objects or stand alone.
        snapshot: The path of a snapshot file, or `-` for standard input; empty for the cluster.
        offline: Whether to read the manifest files alone.
        complete: Whether the files have all objects of the kinds that they have.
        read_mode: How much to read of each live host.
    """

    environment: Mapping[str, str] = field(repr=False)
    branch: Branch = field(default_factory=Branch)
    snapshot: str = ""
    offline: bool = False
    complete: bool = False
    read_mode: ReadMode = ReadMode.PLAN

    def read(self, settings: Settings) -> Reading:
        """Return the snapshot of the manifest files alone, or of the cluster with them applied.

        Raises:
            SettingsError: Files cannot be read, or do not fit the flags.
            ClusterError: The cluster could not be read completely.
        """
        if not self.offline:
            return self.read_with_branch(settings)[0]
        paths = self.branch.manifests
        options = self.branch.options
        return Reading(read_offline_snapshot(paths, settings, options, complete=self.complete))

    def read_with_branch(self, settings: Settings) -> tuple[Reading, Proposal, RawSnapshot]:
        """Read the cluster or its snapshot file, and apply the manifest files of the branch.

        Returns:
            The parsed snapshot with the files applied, the proposal that says what the files
            change, and the cluster's raw objects without the files.
        """
        if self.snapshot:
            transport = readers.NO_CLUSTER
            detail_reader = readers.NO_DETAIL_READER
            unchanged = snapshot_file.read(self.snapshot, settings, sys.stdin.buffer)
            # Add the address of Pulumi's state backend, which the job that wrote the file may not
            # have known.
            unchanged = replace(
                unchanged,
                servers={
                    **servers.find_server_names(transport, self.environment),
                    **unchanged.servers,
                },
            )
        else:
            transport = listing.connect(settings, self.environment)
            detail_reader = DetailReader(self.environment, read_options=ReadOptions(self.read_mode))
            unchanged = readers.read_raw_snapshot(transport, settings, self.environment)
            if self.branch:
                unchanged = readers.read_ingress_classes(unchanged, transport)
        proposal = read_proposal(unchanged, self.branch, settings)
        # A Secret that the branch adds must not count as missing.
        detail_reader = replace(detail_reader, future_secrets=proposal.new_secrets)
        return (
            Reading(readers.assemble_snapshot(proposal.after), transport, detail_reader),
            proposal,
            unchanged,
        )

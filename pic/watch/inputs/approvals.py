"""Takes in the digests that users have approved with `pic acknowledge`, for one run each."""

import re
from contextlib import suppress
from dataclasses import dataclass
from datetime import timedelta

from pic.cluster.listing import StatusError, Transport
from pic.cluster.mailbox import Approval, Mailbox
from pic.core import logs
from pic.core.errors import ClusterError
from pic.core.logs import Log
from pic.model.register import has_expired
from pic.run.stack_config import StackConfig
from pic.settings.kinds import choose_register_namespace
from pic.settings.stack_file import PROJECT

# An approval that found no watcher must not let the same change through weeks later.
VALID = timedelta(hours=1)
# `pic:acknowledge` holds 4,096 characters. Further approvals wait for the next run.
_MOST = 100
DIGEST = re.compile("[0-9a-f]{12}([0-9a-f]{4})?")


def make_mailbox(transport: Transport, config: StackConfig) -> Mailbox:
    """Return the mailbox of a stack."""
    stack = config.label.removeprefix(f"{PROJECT}.")
    return Mailbox(transport, choose_register_namespace(config.settings), stack)


@dataclass
class PendingApprovals:
    """The approvals of one stack."""

    transport: Transport
    config: StackConfig
    log: Log = logs.log

    def __post_init__(self) -> None:
        self._waiting: list[Approval] = []
        # By uid, so that an approval counts only once even if its deletion has failed.
        self._spent: set[str] = set()
        self._has_warned = False

    @property
    def digests(self) -> str:
        """The digests of `pic:acknowledge` and of the waiting approvals, with commas."""
        approved = (approval.digest for approval in self._waiting)
        return ",".join(filter(None, (self.config.settings.acknowledge, *approved)))

    def refresh(self) -> bool:
        """Read the approvals, and say whether `digests` has changed. This never fails."""
        try:
            found = [
                approval
                for approval in self._mailbox.read_approvals()
                if DIGEST.fullmatch(approval.digest)
            ]
        except (StatusError, ClusterError) as error:
            if not self._has_warned:
                self.log(logs.WARN, f"the watcher cannot read approvals: {error}")
            self._has_warned = True
            found = self._waiting  # They still expire.
        else:
            self._has_warned = False
        now = self.transport.now()
        for approval in found:
            if approval.uid not in self._spent and has_expired(approval.since, now, VALID):
                self._spent.add(approval.uid)
                self.log(logs.WARN, f"the approval of the digest {approval.digest} has expired")
        ended = [approval for approval in found if approval.uid in self._spent]
        self._delete_approvals(ended)
        before = self._waiting
        self._waiting = [approval for approval in found if approval not in ended][:_MOST]
        for approval in self._waiting:
            if approval not in before:
                self.log(logs.INFO, f"the digest {approval.digest} was approved")
        return self._waiting != before

    def spend(self) -> bool:
        """Use up the approvals that wait, and say whether there were any."""
        spent = self._waiting
        self._waiting = []
        self._spent.update(approval.uid for approval in spent)
        self._delete_approvals(spent)
        return bool(spent)

    def _delete_approvals(self, approvals: list[Approval]) -> None:
        for approval in approvals:
            with suppress(StatusError, ClusterError):
                self._mailbox.delete_approval(approval)

    @property
    def _mailbox(self) -> Mailbox:
        return make_mailbox(self.transport, self.config)

"""Defines the failures of Pangolin that its client tells apart from others.

PangolinError
├── GoneError         the resource, backend or rule does not exist
├── ConflictError     another resource has the host or the niceId
├── NoRouteError      this Pangolin does not have the route
├── RejectedError     Pangolin lives, and rejects this very request
│   ├── NotOfferedError   its edition or its plan does not allow that
│   └── NoPortsError      its configuration does not allow TCP and UDP ports
├── NotInForceError   Pangolin has accepted a change of access, and does not use it
├── GivenUpError      Pangolin counts as dead, so the request was not sent
└── UnfinishedError   a resource of ours is not yet as wanted
"""

from pic.core.errors import FailureClass, PangolinError
from pic.model.resource_id import ResourceId


class GoneError(PangolinError):
    """The object that the request names does not exist, so a delete has nothing to do."""


class ConflictError(PangolinError):
    """Another resource has the host or the niceId."""


class NoRouteError(PangolinError):
    """The server does not have the route; it says nothing about the object."""


class RejectedError(PangolinError):
    """Pangolin lives, and rejects this very request. Others may succeed.

    Attributes:
        quote: Pangolin's message about a wrong, refused or failed request; otherwise empty.
    """

    quote = ""


class NotOfferedError(RejectedError):
    """The key may send the request, but the edition or the plan of Pangolin does not allow it."""


class NoPortsError(RejectedError):
    """The configuration of Pangolin does not allow TCP and UDP ports."""


class NotInForceError(PangolinError):
    """Pangolin has accepted a change of access, but its proxy would not use it.

    Attributes:
        gaps: The differences, without the sentence on the outcome for the host.
    """

    def __init__(self, message: str, gaps: str) -> None:
        super().__init__(message, kind=FailureClass.INVALID)
        self.gaps = gaps


class GivenUpError(PangolinError):
    """Pangolin counts as dead, so the request was not sent. The next run tries again."""


class UnfinishedError(PangolinError):
    """A create or an update has failed half-way. The resource is closed rather than open.

    Attributes:
        resource: Its id.
    """

    def __init__(self, resource: ResourceId, error: PangolinError) -> None:
        super().__init__(str(error), kind=error.kind, retry_after=error.retry_after)
        self.resource = resource


def is_temporary(error: PangolinError) -> bool:
    """Say whether the same request may succeed soon."""
    if isinstance(error, GivenUpError):
        return False
    return error.kind in (FailureClass.TEMPORARY, FailureClass.RATE_LIMITED)


def is_not_allowed(error: PangolinError) -> bool:
    """Say whether the API key lacks the permission for a request, or Pangolin the endpoint."""
    lacks_action = isinstance(error, RejectedError) and error.kind is FailureClass.AUTH
    return lacks_action or isinstance(error, NoRouteError)


def make_invalid_error(message: str) -> PangolinError:
    """Return an error that comes again until someone changes an object or a setting."""
    return PangolinError(message, kind=FailureClass.INVALID)

"""Names the ExternalName Services that `pic import` proposes. No I/O.

An Ingress can lead only to a Service. So a backend at another address, such as `192.168.1.5`, needs
an ExternalName Service that has this address.
"""

import re
from collections.abc import Iterable
from itertools import count

from pic.model import names
from pic.model.ingress import Service
from pic.model.notices import Ref

# The name of a Service has at most 63 characters, and this leaves room for a number.
_LONGEST_NAME = 58


class ExternalServices:
    """Gives each address a name that no other Service of its namespace has.

    Attributes:
        namespace: Where the objects of a host go that leads to no Service of the cluster.
        is_new: Whether that namespace has to be created.
    """

    def __init__(self, namespace: str, services: Iterable[Service], *, is_new: bool) -> None:
        self.namespace = namespace
        self.is_new = is_new
        self._addresses = {
            (service.namespace, service.name): service.external_name for service in services
        }

    def reserve_name(self, namespace: str, subject: str, address: str) -> Ref:
        """Choose and reserve the name of the Service for an address, such as `pangolin-nas-lan`.

        The name is made from `subject`, which is that address, or a public port such as `tcp:5432`.
        If another Service has the name, a number is appended.
        """
        stem = re.sub("[^a-z0-9]+", "-", f"pangolin-{subject}")[:_LONGEST_NAME].rstrip("-")
        candidates = (stem if number == 1 else f"{stem}-{number}" for number in count(1))
        name = next(
            candidate for candidate in candidates if self._is_usable(namespace, candidate, address)
        )
        self._addresses[namespace, name] = address
        return Ref(names.SERVICE, namespace, name)

    def _is_usable(self, namespace: str, name: str, address: str) -> bool:
        """Say whether a name is free, or belongs to a Service that already leads to `address`."""
        key = (namespace, name)
        return key not in self._addresses or self._addresses[key] == address

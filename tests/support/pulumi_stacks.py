"""Has the definition of the kind Stack of the Pulumi Kubernetes Operator."""

from dev.controlplane import ControlPlane
from dev.controlplane.api import RefusedError
from dev.harness.workspace import ROOT
from tests.support.admin_api import api_of

STACKS = ROOT / "dev" / "crds" / "others" / "stacks.yaml"


def serves_stacks(plane: ControlPlane) -> bool:
    try:
        return api_of(plane).has("/apis/pulumi.com/v1/stacks")
    except RefusedError as error:
        if error.status != 429:  # the answer while the storage of a new kind starts
            raise
        return False

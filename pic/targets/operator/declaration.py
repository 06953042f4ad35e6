"""Declares planned PangolinResources as resources of the Kubernetes provider."""

from pic.model import serialise
from pic.model.plan import Plan
from pic.model.resource_types import API_VERSION, FIELD_MANAGER, KIND, OBJECT_TYPE
from pic.model.resources import Resource
from pic.settings.parse import Settings
from pic.targets.base import kubernetes
from pic.targets.base.interface import Declaration, Declarations

DELETE_TIMEOUT = "2m"
TOKEN = OBJECT_TYPE

ANNOTATIONS = {
    "pulumi.com/deletionPropagationPolicy": "background",
    "pulumi.com/patchFieldManager": FIELD_MANAGER,
    "pulumi.com/patchForce": "true",
}


def build_declarations(plan: Plan, cluster_id: str, settings: Settings) -> Declarations:
    """Return the declarations of all PangolinResources of a plan."""
    return Declarations(
        TOKEN,
        kubernetes.read_plugin_version(),
        kubernetes.build_provider(cluster_id, settings),
        DELETE_TIMEOUT,
        [build_declaration(resource, settings) for resource in plan.resources],
    )


def build_declaration(resource: Resource, settings: Settings) -> Declaration:
    """Return the declaration of a resource: the whole object, and the live object to import."""
    owners = serialise.dump_owner_references(resource.owners) if settings.owner_references else []
    metadata = {
        "name": resource.name,
        "namespace": resource.namespace,
        "labels": dict(resource.labels),
        "annotations": ANNOTATIONS,
        "ownerReferences": owners,
    }
    inputs = {
        "apiVersion": API_VERSION,
        "kind": KIND,
        "metadata": serialise.drop_absent(metadata),
        "spec": serialise.dump_spec(resource.spec),
    }
    # If the state was lost, the engine imports our live object instead of creating a second one.
    import_id = "/".join(resource.key) if resource.adopts else ""
    return Declaration(resource.host, inputs, import_id, adopting=resource.inherits)

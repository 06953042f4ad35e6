"""Fills the store of an evaluator from an API server, as its followers would."""

from pic.cluster import listing
from pic.watch.evaluation import Evaluator
from pic.watch.inputs.store import format_object_key, pack_object


def refill(evaluator: Evaluator) -> None:
    """Replace the content of the store with what the server has."""
    for collection in listing.build_listings(evaluator.config.settings):
        objects = listing.list_objects(evaluator.transport, collection)
        packed = {format_object_key(raw): pack_object(collection.kind.name, raw) for raw in objects}
        evaluator.store.replace(collection, packed)

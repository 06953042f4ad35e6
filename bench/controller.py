"""Measures the idle watcher with 1,000 Ingresses of a controller's class, of which 50 opt in."""

from bench import watch
from bench.observer import resident_mb
from bench.stage import NAMESPACE, Object, ingress, open_stage, service
from dev import toolchain
from pic.planning.sources.annotations import PREFIX

INGRESSES, OPTED_IN = 1_000, 50


def of_controller(number: int) -> Object:
    """Return an Ingress of the controller's class."""
    body = ingress(number)
    body["spec"]["ingressClassName"] = "traefik"
    if number < OPTED_IN:
        body["metadata"]["annotations"] = {f"{PREFIX}enabled": "true"}
    return body


def main() -> None:
    """Print the memory of a watcher that has deployed the hosts."""
    # The engine has ended when the watcher is idle, so its build makes no difference.
    with open_stage(toolchain.resolve(), hosts=0) as stage:
        stage.apply_all([service(NAMESPACE, "traefik"), *map(of_controller, range(INGRESSES))])
        controller = {"class": "traefik", "service": f"{NAMESPACE}/traefik:80"}
        stage.configure(controllers=[controller], tenants="one")
        with watch.watching(stage.project) as watcher:
            stage.expect(OPTED_IN)
            idle = sum(map(resident_mb, watcher.processes()))
    print(f"idle watcher: {idle:.0f} MB")


if __name__ == "__main__":
    main()

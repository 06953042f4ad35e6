"""Destroys a stage as a user does, and looks at what is left."""

import json
import re

from tests.engine.stage import PicRun, Stage


def destroy(stage: Stage, *flags: str, **env: str) -> PicRun:
    """Run `pic destroy`, and again with the digest if it asks for one."""
    run = stage.pic("destroy", *flags, **env)
    digests = re.findall(r"--acknowledge ([0-9a-f]+)", run.err)
    return stage.pic("destroy", *flags, "--acknowledge", digests[-1], **env) if digests else run


def register(stage: Stage) -> dict[str, object]:
    """Return the data of the ConfigMaps of the register, by their uid."""
    return {
        it["metadata"]["uid"]: it["data"]
        for it in stage.cluster.all("ConfigMap", stage.name)
        if it["metadata"]["name"].startswith(f"pic-{stage.name}-")
    }


def in_state(stage: Stage) -> list[str]:
    """Return the types of all resources in the state."""
    latest = json.loads(stage.state_file.read_text())["checkpoint"]["latest"]
    return [it["type"] for it in latest.get("resources", ())]

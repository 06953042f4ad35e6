"""Measures deployments in turns with their yardsticks, and checks what each command has done."""

import shutil
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace

from bench import commands, table
from bench.options import Options
from bench.running import Command, run
from bench.stage import Stage, open_stage
from bench.table import Record, Sample
from dev.harness.workspace import ROOT

# Beyond that, a run of the naive program takes minutes.
NAIVE_HOSTS = 50


@dataclass(frozen=True)
class Rounds:
    """Measures on one stage. Each row leaves the stack deployed, for the next one."""

    stage: Stage
    options: Options
    record: Record

    @property
    def up(self) -> Command:
        """The command that deploys."""
        project = self.stage.project
        return commands.plain_up(project) if self.options.plain else commands.pic_up(project)

    def first(self) -> None:
        """Measure first deployments; without Events, as the engine alone posts none."""
        stage, project = self.stage, self.stage.project
        stage.configure(events=False)
        stage.save(stage.declared())
        turns = (
            (table.ENGINE, commands.engine_alone(project, stage.objects)),
            (table.FIRST, self.up),
        )
        for number, (name, command) in enumerate(turns * self.options.rounds):
            if number:
                stage.wipe()
            if name == table.ENGINE or self.options.plain:
                commands.make_stack(project)
            sample = stage.runner.sampled(project, command)
            stage.expect(stage.hosts)
            self.record(name, sample)

    def deploy(self) -> None:
        """Bring the stack to its default settings with a full pass, which is not measured."""
        self.stage.configure(events=True)
        run(self.stage.project, commands.pic_up(self.stage.project, "--full"))
        self.stage.expect(self.stage.hosts)

    def nothing(self) -> None:
        """Measure runs that have nothing to do."""
        stage = self.stage
        diff = commands.kubectl_diff(stage.project, stage.objects)
        # Without the defaults that the API server has added, kubectl would report conflicts.
        specs = {live["metadata"]["name"]: live["spec"] for live in stage.live()}
        stage.save([{**it, "spec": specs[it["metadata"]["name"]]} for it in stage.declared()])
        # This fills kubectl's cache of the API, so that the first timed command finds it too.
        run(stage.project, commands.kubectl(stage.project, "get", "pangolintunnels"))
        for _ in range(self.options.rounds):
            self.record(table.NOTHING, stage.moving(0, self.up))
            self.record(table.DIFF, stage.moving(0, diff))

    def change(self) -> None:
        """Measure the deployment of one changed Ingress, against both of its yardsticks."""
        stage = self.stage
        naive_rounds = self.options.naive_rounds if stage.hosts <= NAIVE_HOSTS else 0
        with ExitStack() as stack:
            naive = stack.enter_context(_naive(stage)) if naive_rounds else None
            for number in range(self.options.rounds):
                self.record(table.CHANGE, stage.one_change(self.up))
                if naive and number < naive_rounds:
                    self.record(table.NAIVE, naive(f"/round-{number}"))
                self.record(table.PULUMI, stage.moving(0, commands.first_engine_up(stage.project)))


@contextmanager
def _naive(like: Stage) -> Iterator[Callable[[str], Sample]]:
    """Deploy the naive program, and yield a function that measures the change of one path.

    It has a control plane of its own, where its objects are not in pic's way.
    """
    with open_stage(like.project.tools, like.hosts) as stage:
        items = stage.declared()
        for item in items:
            # All of them control the Pulumi plugin, and a naive program would not have them.
            del item["metadata"]["annotations"]
        project = replace(stage.project, path=stage.project.path / "naive")
        shutil.copytree(ROOT / "bench" / "naive", project.path)
        project.state.mkdir()
        (project.path / ".venv").symlink_to(ROOT / ".venv")
        naive, up = replace(stage, project=project), commands.naive_up(project)
        naive.save(items)
        commands.make_stack(project)
        for _ in range(2):  # the second run may still change the state
            run(project, up)
        naive.expect(stage.hosts)

        def change(path: str) -> Sample:
            items[0]["spec"]["targets"][0]["path"] = path
            naive.save(items)
            return naive.moving(1, up)

        yield change

"""Runs `pic up` in the job of `pic init --only schedule`, whose runner keeps no files.

Written workflows start this module by its name, so its name and flags must keep working.
"""

import argparse
import os
import sys
import tempfile
from collections.abc import Iterator, MutableMapping, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

from pic.backend import location, stores
from pic.backend.stop_requests import StopRequests
from pic.cli import common, main
from pic.cli.deploy import deploying
from pic.cluster import listing
from pic.cluster.stored_state import StoredState, make_state_name
from pic.core import private_folder, runner_commands, temporary, wording
from pic.core.errors import PicError, SettingsError
from pic.run import stack_config
from pic.settings.stack_file import PROJECT, shorten_stack_name

# On GitHub, a secret is a text and never a file.
KUBECONFIG = "KUBECONFIG_WRITE"
BACKEND = "PULUMI_BACKEND_URL"
RUNNER_TEMP = "RUNNER_TEMP"


@runner_commands.escape_output()
def run(argv: Sequence[str], environment: MutableMapping[str, str]) -> int:
    """Deploy, and return the exit code. Flags that this module does not know go to `pic up`."""
    parser = argparse.ArgumentParser(prog="python -m pic.cli.schedule", allow_abbrev=False)
    parser.add_argument("--stack", required=True)
    parser.add_argument("--state-namespace", type=common.parse_namespace, default="")
    options, flags = parser.parse_known_args(argv)
    environment[wording.SCHEDULE_VARIABLE] = "true"
    try:
        with ExitStack() as held:
            held.enter_context(_use_runner_temp(environment))
            folder = Path(
                held.enter_context(
                    tempfile.TemporaryDirectory(prefix="pic-", dir=temporary.choose_folder())
                )
            )
            _write_kubeconfig(folder, environment)
            _check_backend(options.state_namespace, environment)
            if options.state_namespace:
                stored = _connect_to_stored_state(
                    options.stack, options.state_namespace, environment
                )
                held.enter_context(
                    _restore_and_save_state(stored, options.stack, folder, environment)
                )
            return main.main(["up", f"--stack={options.stack}", "--yes", *flags], environment)
    except PicError as error:
        print(f"pic: {error}", file=sys.stderr)
        return error.exit_code


@contextmanager
def _use_runner_temp(environment: MutableMapping[str, str]) -> Iterator[None]:
    """Put all temporary files into the folder that the runner empties, also after a killed job.

    The job's kubeconfig is not the only one: the engine gets a copy of it.
    """
    folder = environment.get(RUNNER_TEMP)
    if not folder:
        yield
        return
    if not Path(folder).is_dir():
        problem = f"{RUNNER_TEMP} names {folder}, which is not a folder"
        raise SettingsError([f"{problem}. Create it, or unset the variable"])
    # The next job needs the record of a killed run, to remove its lock.
    environment[private_folder.VARIABLE] = str(private_folder.locate_parent(environment))
    environment["TMPDIR"] = folder
    before = tempfile.tempdir
    tempfile.tempdir = folder
    try:
        yield
    finally:
        tempfile.tempdir = before


def _write_kubeconfig(folder: Path, environment: MutableMapping[str, str]) -> None:
    content = environment.pop(KUBECONFIG, None)
    if content is None:
        return
    if not content.strip():
        problem = f"{KUBECONFIG} is empty. Store a kubeconfig in the secret that the workflow names"
        raise SettingsError([f"{problem} ({wording.format_command('help')} run-on-a-schedule)"])
    file = folder / "kubeconfig"
    file.touch(0o600)
    file.write_text(content, encoding="utf-8")
    environment["KUBECONFIG"] = str(file)


def _check_backend(namespace: str, environment: MutableMapping[str, str]) -> None:
    """Refuse a job that would lose its state, or that would ignore the state of the team."""
    url = location.find_backend_url(Path.cwd(), environment)
    is_folder = url.startswith(stores.FILE)
    if namespace and url and not is_folder:
        problem = "this stack has a shared state backend"
        raise SettingsError([f"{problem}. Remove --state-namespace from the job"])
    if is_folder and not namespace:
        problem = "the state is in a folder, which this job would lose"
        raise SettingsError([f"{problem}. Store the secret {BACKEND}, or pass --state-namespace"])


def _connect_to_stored_state(
    stack: str, namespace: str, environment: MutableMapping[str, str]
) -> StoredState:
    settings = stack_config.load(Path.cwd(), stack, (), environment).settings
    transport = listing.connect(settings, environment)
    return StoredState(transport, namespace, make_state_name(stack, settings.stack_id))


@contextmanager
def _restore_and_save_state(
    stored: StoredState, stack: str, folder: Path, environment: MutableMapping[str, str]
) -> Iterator[None]:
    """Make the folder a state backend with the stored state, and store the run's new state.

    A run without its state would write each password again, which signs all visitors out. It
    would also lack the copy from which pic restores a deleted register.
    """
    name = f"stacks/{PROJECT}/{shorten_stack_name(stack)}.json"
    before = stored.read()
    if before is None:
        print(f"{stored} does not exist yet. It will keep the state between runs.", flush=True)
        before = _read_committed_checkpoint(name, environment)
    file = folder / ".pulumi" / name
    if before is not None:
        file.parent.mkdir(parents=True)
        file.write_bytes(before)
    environment[BACKEND] = f"{stores.FILE}{folder}"
    # With these, Pulumi would give the checkpoint another name.
    for compression in ("PULUMI_DIY_BACKEND_GZIP", "PULUMI_DIY_BACKEND_ZSTD"):
        environment.pop(compression, None)
    # Without a handler, SIGTERM would end the job between the run and the saving of its state.
    with deploying.handle_stop_signals():
        try:
            yield
        finally:
            with StopRequests().collect_signals():
                if file.exists() and file.read_bytes() != before:
                    stored.write(file.read_bytes())


def _read_committed_checkpoint(name: str, environment: MutableMapping[str, str]) -> bytes | None:
    """Return the checkpoint of a stack that was deployed from the project's folder so far."""
    store = stores.make_folder_store(location.find_backend_url(Path.cwd(), environment), Path.cwd())
    if store and (store.root / name).is_file():
        return (store.root / name).read_bytes()
    return None


if __name__ == "__main__":
    sys.exit(run(sys.argv[1:], os.environ))

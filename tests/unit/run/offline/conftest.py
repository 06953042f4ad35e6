import pytest

from tests.support.commits import Repository


@pytest.fixture
def repo(tmp_path, capsys, monkeypatch):
    repository = Repository(tmp_path / "branch", capsys)
    monkeypatch.chdir(repository.root)
    return repository

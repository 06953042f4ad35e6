from dev.pihole.probing import ProbeCounts


def test_an_answer_can_be_missing_or_unexpected() -> None:
    counts = ProbeCounts()
    for answer in (["192.168.9.1"], ["192.168.9.1", "192.168.9.2"], [], ["10.0.0.1"]):
        counts = counts.with_answer(answer, ("192.168.9.1", "192.168.9.2"))

    assert counts == ProbeCounts(queries=4, missing=1, unexpected=1)

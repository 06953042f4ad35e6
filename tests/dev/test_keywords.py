from dev.manual import keywords


def test_the_component_has_the_keywords_that_the_settings_give() -> None:
    assert keywords.EXPOSURE.read_text(encoding="utf-8") == keywords.exposure(), "run `make docs`"

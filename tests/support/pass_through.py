"""Builds the values of pass-through options."""

from pic.model.pass_through import OPTIONS, OptionValues, Value


def passing(**values: Value | None) -> OptionValues:
    """Return options by their annotations, written with underscores: `sticky_session=True`."""
    by_name = {option.annotation.replace("-", "_"): option for option in OPTIONS}
    return OptionValues({by_name[name]: value for name, value in values.items()})

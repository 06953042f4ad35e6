"""Simulates Pangolin's Integration API for tests and demos, with the routes that it publishes.

Each profile answers as that version does, its oddities included. `Pangolin.routes` says what its
proxy would serve, and `Pangolin.reach` who could reach a host now.
"""

from dev.harness.faults import Fault
from dev.pangolin_api.policies import Policy
from dev.pangolin_api.profiles import (
    NEWEST,
    PROFILES,
    V1_16,
    V1_17,
    V1_18,
    V1_19,
    V1_22,
    V1_24,
    V1_27,
    V1_29,
    Version,
    label,
)
from dev.pangolin_api.routes import Route
from dev.pangolin_api.server import MEASURED, LogEntry, Moment, Pangolin
from dev.pangolin_api.tampering import each_row
from dev.pangolin_api.visitors import Visitor

__all__ = [
    "MEASURED",
    "NEWEST",
    "PROFILES",
    "V1_16",
    "V1_17",
    "V1_18",
    "V1_19",
    "V1_22",
    "V1_24",
    "V1_27",
    "V1_29",
    "Fault",
    "LogEntry",
    "Moment",
    "Pangolin",
    "Policy",
    "Route",
    "Version",
    "Visitor",
    "each_row",
    "label",
]

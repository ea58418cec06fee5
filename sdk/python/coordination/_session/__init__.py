"""The session protocol: a pure state machine, and its carriers."""

"""Locks, elections, registration and discovery. They run on the event loop of the client's thread."""

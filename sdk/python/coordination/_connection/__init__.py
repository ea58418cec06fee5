"""The endpoints of a cluster, and HTTP calls to them."""

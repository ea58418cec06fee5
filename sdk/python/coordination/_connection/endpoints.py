import base64
import os
import re
import ssl
from collections.abc import Mapping, Sequence
from pathlib import Path
from urllib.parse import unquote, urlsplit

from .cluster import CLUSTER_HEADER, ClusterPin


class Endpoints:
    """The members of a client's cluster, and its credentials."""

    def __init__(self, endpoints: Sequence[str], user: str | None, password: str, tls: ssl.SSLContext | None) -> None:
        urls = [url.strip() for url in (endpoints if isinstance(endpoints, str) else ",".join(endpoints or ())).split(",") if url.strip()]
        if not urls:
            raise ValueError("endpoints is empty; name at least one member")
        self.tls = tls or _find_authority(urls)
        has_ca = self.tls is not None and self.tls.verify_mode != ssl.CERT_NONE
        for url in urls:
            parts = urlsplit(url)
            if parts.scheme not in (("https",) if has_ca else ("http", "https")) or not parts.hostname:
                schemes = "https://, because a CA is set" if has_ca else "http:// or https://"
                raise ValueError(f"the endpoint {re.sub('[^/]*@', '', url)!r} must begin with {schemes}")
            if user is None and parts.username:
                user, password = unquote(parts.username), unquote(parts.password or "")
        self._user, self._password = user, password
        self.all = self._configured = list(dict.fromkeys(map(_to_address, urls)))
        #: The member for the next call.
        self.current = self.all[0]
        self.pin = ClusterPin(len(self.all))

    def read_credentials(self) -> dict[str, str]:
        return {} if self._user is None else {"user": self._user, "password": self._password or _read_token()}

    def rank(self) -> list[str]:
        return list(dict.fromkeys([self.current, *self.all]))

    def leave(self, address: str) -> None:
        if self.current == address:
            self.current = self.all[(self.all.index(address) + 1) % len(self.all) if address in self.all else 0]

    def discover(self, members: Mapping[str, Sequence[str]]) -> None:
        """Adds the advertised members, unless the client is behind NAT or a balancer."""
        advertised = {member: [_to_address(url) for url in urls if url.startswith("http")] for member, urls in members.items()}
        known = next((address for urls in advertised.values() for address in urls if address in self.all), None)
        if known is None:
            return
        found = list(self._configured)
        for member, urls in advertised.items():
            usable = [url for url in urls if url in self._configured] or [url for url in urls if _classify(url) == _classify(known)]
            if usable:
                self.pin.locate(member, usable[0])
                found += [] if usable[0] in found else usable[:1]
        if found != self.all:
            self.all = found
            self.pin.set_endpoint_count(len(found))

    def check_cluster(self, address: str, expected: str | None, headers: Mapping[str, str]) -> str | None:
        """Notes the cluster in a response. Returns the problem if it is not the one that the request expected."""
        named = headers.get(CLUSTER_HEADER, "")
        cluster, _, member = named.removesuffix(";no-leader").partition(";member=")
        self.pin.observe(address, cluster or None, bool(named) and not named.endswith(";no-leader"), member)
        own = expected or self.pin.name
        if cluster and own and cluster != own:
            advice = "list the endpoints of one cluster only, or restart this client if that cluster has replaced its own"
            return f"it belongs to cluster {cluster}, but this client uses cluster {own}; {advice}"
        return None


def _to_address(url: str) -> str:
    parts = urlsplit(url)
    host = parts.hostname or ""
    host = f"[{host}]" if ":" in host else host.encode("idna").decode()
    return f"{parts.scheme}://{host}:{parts.port or (443 if parts.scheme == 'https' else 80)}{parts.path.rstrip('/')}"


def _classify(address: str) -> tuple[str, bool]:
    """Returns the scheme, and whether the host is a loopback address."""
    parts = urlsplit(address)
    return parts.scheme, re.fullmatch(r"localhost|127\.[\d.]+|0\.0\.0\.0|::1?", parts.hostname or "") is not None


def _find_authority(urls: list[str]) -> ssl.SSLContext | None:
    """Returns a context that trusts only the CA of a connection setting that ends with `#ca=...`."""
    text = next((url.partition("#ca=")[2] for url in urls if "#ca=" in url), None)
    if text is None:
        return None
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        context.load_verify_locations(cadata=base64.urlsafe_b64decode(text + "=="))
    except (ValueError, ssl.SSLError) as error:
        raise ValueError("the certificate after #ca= in the endpoints is damaged; copy the whole setting again") from error
    return context


def _read_token() -> str:
    """Returns a pod's service account token, or nothing. It reads the file each time, because the kubelet replaces it."""
    try:
        return Path(os.environ.get("COORDINATION_TOKEN_FILE") or "/var/run/secrets/coordination/token").read_text("utf-8").strip()
    except (OSError, UnicodeError):
        return ""

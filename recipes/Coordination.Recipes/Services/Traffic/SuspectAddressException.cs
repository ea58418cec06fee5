using System.Net.Http;
using System.Net.Sockets;

namespace Coordination.Recipes;

/// <summary>A request was not sent, because its address is suspect. Callers treat it like a failed connection.</summary>
internal sealed class SuspectAddressException(string service, HostPort address, SuspicionCause cause) : HttpRequestException(
    HttpRequestError.ConnectionError,
    $"The instance of '{service}' at {address.Host}:{address.Port} gets no requests until it renews its registration, because "
        + (cause == SuspicionCause.Claimed ? "another service has registered its address." : "it did not accept a connection."),
    new SocketException((int)(cause == SuspicionCause.Silent ? SocketError.TimedOut : SocketError.ConnectionRefused)))
{
    public SuspicionCause Cause => cause;
}

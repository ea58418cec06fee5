using System.Net;
using Coordination.Server.Tls;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Server.Listening.Ports;

/// <summary>
/// A port of this node that serves several protocols. Kestrel binds a logical end point for each HTTP version.
/// </summary>
/// <param name="requested">The requested end point. With port 0 the system chooses a free port.</param>
/// <param name="tryHandOver">
/// Receives connections that are not HTTP, and owns them if it returns true; otherwise the port closes them. If null, such connections are
/// handled as HTTP/1.1.
/// </param>
internal sealed class SharedPort(EndPoint requested, Func<ConnectionContext, bool>? tryHandOver = null)
{
    private EndPoint? _bound;

    /// <summary>Gets the requested end point.</summary>
    public EndPoint Requested { get; } = requested;

    /// <summary>Gets the receiver of connections that are not HTTP, or null.</summary>
    public Func<ConnectionContext, bool>? TryHandOver { get; } = tryHandOver;

    /// <summary>Gets the handler for Orleans clients. If it returns true, it owns the connection. Otherwise the port serves HTTP.</summary>
    public Func<ConnectionContext, bool>? TryServeOrleans { get; init; }

    /// <summary>Gets the TLS of the port; null if none of its URLs needs it.</summary>
    public PortTls? Tls { get; init; }

    /// <summary>Gets a value that indicates whether the port also serves clients without TLS.</summary>
    public bool ServesPlain { get; init; } = true;

    /// <summary>Gets a value that indicates whether the port serves HTTP/2.</summary>
    public bool ServesHttp2 { get; init; } = true;

    /// <summary>Gets the bound end point.</summary>
    /// <exception cref="InvalidOperationException">The port is not bound yet.</exception>
    public EndPoint Bound => Volatile.Read(ref _bound) ?? throw new InvalidOperationException($"{Requested} is not bound yet.");

    /// <summary>Returns the logical end point for the connections of one protocol.</summary>
    public LogicalEndPoint For(PortProtocol protocol) => new(this, protocol);

    internal void OnBound(EndPoint endPoint) => Volatile.Write(ref _bound, endPoint);
}

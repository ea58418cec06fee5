using System.Diagnostics.Metrics;
using Coordination.Server.Metrics;
using Coordination.Transport.Links;

namespace Coordination.Server.Tls;

/// <summary>
/// The TLS of a node: on its ports for clients and members, and on its connections to other members. Files are read only for ports that
/// have URLs with TLS. Disposed after the ports.
/// </summary>
internal sealed class NodeTls : IAsyncDisposable
{
    private readonly CertificateWatch _watch;

    private NodeTls(PortTls? client, PortTls? peer, OutgoingTls? outgoing, CertificateWatch watch)
    {
        Client = client;
        Peer = peer;
        Outgoing = outgoing;
        _watch = watch;
    }

    /// <summary>Gets the TLS of the ports for clients and metrics; null if no URL needs it.</summary>
    public PortTls? Client { get; }

    /// <summary>Gets the TLS of the ports for members; null if no URL needs it.</summary>
    public PortTls? Peer { get; }

    /// <summary>Gets the TLS of connections to other members; null if no member has a URL that needs it.</summary>
    public OutgoingTls? Outgoing { get; }

    /// <inheritdoc cref="CertificateWatch.Expiries"/>
    public IEnumerable<(string File, DateTimeOffset Until)> Expiries => _watch.Expiries;

    /// <summary>Reads all files.</summary>
    /// <param name="options">The configuration of the node.</param>
    /// <param name="dataDirectory">The data directory, for certificates that the node generates.</param>
    /// <param name="peerUrls">The URLs of all members.</param>
    /// <param name="loggers">The factory of the loggers.</param>
    /// <param name="meters">The factory of the node's meters.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="NodeStartException">A file cannot be used; the message names it and its setting.</exception>
    public static NodeTls Open(
        NodeOptions options, string dataDirectory, IEnumerable<Uri> peerUrls, ILoggerFactory loggers, IMeterFactory meters,
        TimeProvider time)
    {
        Uri[] clientUrls = [.. options.ListenClientUrls.Concat(options.ListenMetricsUrls).Where(UrlScheme.IsSecured)];
        Uri[] listenedPeerUrls = [.. options.ListenPeerUrls.Where(UrlScheme.IsSecured)];
        var hasSecuredMembers = peerUrls.Any(UrlScheme.IsSecured);
        var meter = meters.Create(NodeMetrics.MeterName);
        var rejected = meter.CreateCounter<long>(
            "coordination_tls_rejected_connections_total", null, "Connections that failed in the TLS handshake or by their certificate.");
        TlsRejections RejectionsOf(string endpoint) => new(endpoint, rejected, time, loggers.CreateLogger<TlsRejections>());

        var all = new List<PortCertificates>();
        PortCertificates Read(TlsOptions settings, TlsFlags flags)
        {
            all.Add(new PortCertificates(settings, flags));
            return all[^1];
        }

        PortTls? client = null;
        if (clientUrls.Length > 0)
        {
            var settings = Complete(options.ClientTls, dataDirectory, "client", clientUrls, time);
            client = new PortTls(settings, Read(settings, TlsFlags.Client), RejectionsOf("client"), isForMembers: false)
            {
                AcceptsProxies = options.Trust is not null,
            };
        }

        PortTls? peer = null;
        OutgoingTls? outgoing = null;
        if (listenedPeerUrls.Length > 0 || hasSecuredMembers)
        {
            var settings = Complete(options.PeerTls, dataDirectory, "peer", listenedPeerUrls, time);
            var certificates = Read(settings, TlsFlags.Peer);
            peer = listenedPeerUrls.Length > 0 ? new PortTls(settings, certificates, RejectionsOf("peer"), isForMembers: true) : null;
            outgoing = new OutgoingTls(settings, certificates);
        }

        return new NodeTls(client, peer, outgoing, CertificateWatch.Start(all, meter, time, loggers.CreateLogger<CertificateWatch>()));
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    private static TlsOptions Complete(TlsOptions options, string dataDirectory, string port, Uri[] urls, TimeProvider time)
    {
        if (options.CertificateFile is not null || !options.GenerateCertificate)
        {
            return options with { GenerateCertificate = false };
        }

        var generated = GeneratedCertificate.Prepare(options, dataDirectory, port, urls, time.GetUtcNow());

        // As in etcd, members with generated certificates do not require client certificates, since these have no common authority.
        return port == "peer"
            ? generated with { AuthorityFile = null, RequireClientCertificate = false, AllowedCommonNames = [], AllowedHostNames = [] }
            : generated;
    }
}

using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>Builds the part of the <c>/admin</c> report about connections. Any thread.</summary>
internal sealed class ConnectionsView(
    IOptions<CoordinationProxyOptions> options, TcpRelays relays, StoreMembers store, ServerTls? tls = null,
    CertificateStatus? automatic = null)
{
    public AdminConnections Report() => new(
        [
            .. relays.All.Select(relay => new AdminPort(
                relay.EndPoint.ToString(), relay.Listener.Service, relay.Connections)),
        ],
        options.Value.StoreListen.Count == 0
            ? []
            :
            [
                .. store.All.Select(member => new AdminMember(
                    member.Name, member.IsListed, member.IsHealthy, member.Problem, member.Connections.Value)),
            ],
        [
            .. (tls?.Certificates ?? []).Select(shown => new AdminCertificate(
                shown.Subject, shown.Certificate.Names, shown.Certificate.Leaf.NotAfter.ToUniversalTime(), shown.Problem)),
        ])
    {
        AutomaticCertificates = automatic?.Report(),
    };
}

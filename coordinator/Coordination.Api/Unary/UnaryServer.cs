using Coordination.Api.Calls;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Unary;

/// <summary>
/// A server that handles unary gRPC calls directly on Kestrel (the fast path), and passes all other requests to ASP.NET's pipeline. The
/// pipeline and its gRPC framework need two to three times as much processor time as the rest of a put (ADR 0010).
/// </summary>
internal sealed class UnaryServer(IServer inner, UnaryCatalog catalog, ExpectedCluster cluster) : IServer
{
    public IFeatureCollection Features => inner.Features;

    public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
        where TContext : notnull =>
        inner.StartAsync(new UnaryApplication<TContext>(application, catalog, cluster), cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => inner.StopAsync(cancellationToken);

    public void Dispose() => inner.Dispose();
}

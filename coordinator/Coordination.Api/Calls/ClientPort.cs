using Coordination.Api.Admission;
using Coordination.Partitioning.Memory;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Api.Calls;

/// <summary>
/// Marks connections of the client ports. The ports for metrics belong to the same application, but must not give access to the store.
/// </summary>
internal sealed class ClientPort
{
    private static readonly ClientPort Mark = new();

    private ClientPort()
    {
    }

    /// <summary>Returns whether a request arrived on a client port.</summary>
    public static bool Has(HttpContext http) => http.Features.Get<ClientPort>() is not null;

    /// <summary>Marks all connections of an end point, and reserves their memory if the host counts it.</summary>
    public static void MarkConnections(ListenOptions listen)
    {
        var memory = listen.ApplicationServices.GetService<ClientMemory>();
        var isHttp2 = listen.Protocols == HttpProtocols.Http2;
        listen.Use(next => connection =>
        {
            connection.Features.Set(Mark);
            return memory is null ? next(connection) : ConnectionMemory.ServeAsync(memory, connection, next, isHttp2);
        });
    }
}

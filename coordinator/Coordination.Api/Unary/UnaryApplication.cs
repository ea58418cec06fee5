using Coordination.Api.Calls;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Abstractions;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Unary;

/// <summary>Passes each request to a method of the <see cref="UnaryCatalog"/>, or to ASP.NET's pipeline.</summary>
internal sealed class UnaryApplication<TContext>(IHttpApplication<TContext> behind, UnaryCatalog catalog, ExpectedCluster cluster)
    : IHttpApplication<UnaryContext>
    where TContext : notnull
{
    public UnaryContext CreateContext(IFeatureCollection contextFeatures)
    {
        var context = Find(contextFeatures);
        return catalog.Find(contextFeatures) is { } method
            ? context.Begin(method, null)
            : context.Begin(null, behind.CreateContext(contextFeatures));
    }

    public Task ProcessRequestAsync(UnaryContext context) =>
        !cluster.TryAdmit(context.Features) ? Task.CompletedTask
        : context.IsUnary ? context.Method.InvokeAsync(context.Features)
        : behind.ProcessRequestAsync((TContext)context.Behind);

    public void DisposeContext(UnaryContext context, Exception? exception)
    {
        if (!context.IsUnary)
        {
            behind.DisposeContext((TContext)context.Behind, exception);
        }
    }

    private static UnaryContext Find(IFeatureCollection features) => features is IHostContextContainer<UnaryContext> container
        ? container.HostContext ??= new UnaryContext(features)
        : new UnaryContext(features);
}

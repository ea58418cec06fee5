using System.Text;
using Coordination.Client;
using Coordination.Partitioning.Memory;
using Coordination.Protocol.V1;
using Coordination.Proxy;
using Grpc.Core;

namespace Coordination.Api.Recipes;

/// <summary>
/// Explains the route of a request with the proxy's own code, as <c>coordctl route explain</c> does. Each call reads the whole registry,
/// so the calls of a process take turns. Any thread.
/// </summary>
internal static class RouteExplainer
{
    private const int EntriesMax = 100;

    /// <summary>Each field of a text can become a route or an error message.</summary>
    private const long FieldBytes = 400;

    /// <summary>The time for the turn and the reads. The console waits 15 seconds for a response.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(14);

    private static readonly SemaphoreSlim Turn = new(1);

    public static async Task<ExplainRouteResponse> ExplainAsync(CoordinationNamespace root, ExplainRouteRequest request)
    {
        var name = RequestField.Name(request.Name, "name");
        var sample = ReadSample(request);
        using var limit = new CancellationTokenSource(WaitMax);
        try
        {
            await Turn.WaitAsync(limit.Token).ConfigureAwait(false);
            try
            {
                var sources = await RoutingSources.ReadAsync(root, name, limit.Token).ConfigureAwait(false);

                // Thousands of routes would keep a thread from consensus.
                return await Task.Factory.StartNew(
                    () => ToMessage(new RouteExplanation(Preview(sources, request), sample)), CancellationToken.None,
                    TaskCreationOptions.LongRunning, TaskScheduler.Default).ConfigureAwait(false);
            }
            finally
            {
                Turn.Release();
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw new RpcException(RecipeErrors.TimedOut);
        }
    }

    private static SampleRequest ReadSample(ExplainRouteRequest request)
    {
        var method = request.Method.Length == 0 ? HttpMethods.Get : request.Method.Trim();
        return request.Url.Length == 0 ? throw RequestField.Refuse("url", "is missing")
            : !DeclarationCheck.IsToken(method) ? throw RequestField.Refuse("method", "is not a method such as POST")
            : SampleRequest.Read(method, request.Url, request.Headers, RequestField.Refuse);
    }

    private static RoutePreview Preview(RoutingSources sources, ExplainRouteRequest request)
    {
        if (request.HasText)
        {
            var content = Encoding.UTF8.GetBytes(request.Text);
            CallMemory.Current?.Take(FieldBytes * content.AsSpan().Count((byte)','));
            sources = UnpublishedDocument.FindErrors(content) is { Length: > 0 } errors
                ? throw RequestField.Refuse("text", $"the proxy would reject {string.Join("; ", errors.Take(EntriesMax))}")
                : sources.WithVersion(content);
        }

        return new RoutePreview(sources, request.DocumentRoutesOnly, static bytes => CallMemory.Current?.Take(bytes));
    }

    private static ExplainRouteResponse ToMessage(RouteExplanation result) => new()
    {
        Route = result.Route?.Id ?? "",
        Source = result.Route?.Source ?? "",
        Service = result.Service ?? "",
        Access = result.Access ?? "",
        Response = result.Response ?? "",
        InstancePath = result.InstanceTarget ?? "",
        Instances = { result.Instances.OrderByDescending(static one => one.Part).Take(EntriesMax).Select(ToMessage) },
        InstanceCount = result.Instances.Count,
        OtherRoutes = { result.Losers.Take(EntriesMax).Select(static one => new OtherRoute { Route = one.Route.Id, Reason = one.Reason }) },
        OtherRouteCount = result.Losers.Count,
        Problems = { result.Problems.Take(EntriesMax) },
    };

    private static ExplainedInstance ToMessage(InstancePart one) =>
        new() { Id = one.Instance.Id, Address = one.Address ?? "", Percent = one.Percent, Reason = one.Reason ?? "" };
}

using System.Globalization;
using Coordination.Server.Cluster;
using Coordination.Server.Hosting;
using Coordination.Server.Http;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Server.Elastic;

/// <summary>
/// The endpoints on the peer port for the application's other processes: state reports, and store calls of processes without a node.
/// Callers have full access, like members. Thread-safe.
/// </summary>
/// <param name="reports">Receives the reports.</param>
internal sealed class ElasticEndpoints(ProcessReports reports)
{
    /// <summary>The path of reports. The body is the state, a space, and the peer URL.</summary>
    public const string ReportPath = "/processes/reports";

    /// <summary>The header of a report with the <see cref="ProcessPlace"/>.</summary>
    public const string PlaceHeader = "X-Place";

    /// <summary>The header of a response to a call, if the member also has the <see cref="RemoteStreams"/>.</summary>
    public const string StreamsHeader = "X-Streams";

    /// <summary>The path of calls, followed by the full name of a <see cref="RemoteMethod"/>. The bodies are its messages.</summary>
    public const string CallPath = "/processes/calls";

    /// <summary>The header with the gRPC status code of a failed call. Without it, 4xx and 503 mean that no call was made.</summary>
    public const string StatusHeader = "X-Call-Status";

    /// <summary>The header with the first term of the caller's incarnation. Members of earlier incarnations refuse the request.</summary>
    public const string FirstTermHeader = "X-First-Term";

    private readonly NodeCalls _calls = new();
    private volatile CoordinatorNode? _node;
    private TaskCompletionSource _detached = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets the headers of calls that fail while the member has no leader, so that the caller tries another member.</summary>
    public static Metadata LeaderRequired { get; } = new() { { "hasleader", "true" } };

    /// <summary>The custom header blocks cross-site requests: a browser would need a CORS preflight to send it.</summary>
    public static bool IsOfCluster(HttpContext context, ulong cluster) =>
        context.Request.Headers[MemberEndpoints.ClusterHeader] == MemberEndpoints.DescribeCluster(cluster);

    public static ulong FirstTermOf(HttpContext context) =>
        ulong.TryParse(context.Request.Headers[FirstTermHeader], CultureInfo.InvariantCulture, out var term) ? term : 0;

    /// <summary>Answers with a node from now on; null when it stops.</summary>
    public void Attach(CoordinatorNode? node)
    {
        _calls.Attach(node);
        _node = node;
        if (node is null)
        {
            Interlocked.Exchange(ref _detached, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }
    }

    /// <summary>Returns the calls of the node for a stream, and a task that completes when the node stops.</summary>
    /// <exception cref="RpcException">No node of the caller's cluster runs here.</exception>
    public (CallInvoker Calls, Task Stopped) AdmitStream(HttpContext context)
    {
        var stopped = Volatile.Read(ref _detached).Task;
        return _node is { } node && IsOfCluster(context, node) ? (_calls, stopped) : throw new RpcException(NodeCalls.NotStarted);
    }

    public void Map(IEndpointRouteBuilder endpoints)
    {
        endpoints.MapPost(ReportPath, context => Admit(context) is { } node ? RecordAsync(context, node) : Task.CompletedTask);
        endpoints.MapGrpcService<RemoteStreams>();
        foreach (var (name, method) in RemoteMethod.All)
        {
            endpoints.MapPost(
                CallPath + name, context => Admit(context) is { } node ? CallAsync(context, node, method) : Task.CompletedTask);
        }
    }

    private static bool IsOfCluster(HttpContext context, CoordinatorNode node) =>
        IsOfCluster(context, node.ClusterId) && FirstTermOf(context) <= (node.Foundation.Directory.Identity.Incarnation?.Term ?? 0);

    private CoordinatorNode? Admit(HttpContext context)
    {
        var node = _node;
        if (node is not null && IsOfCluster(context, node))
        {
            return node;
        }

        context.Response.StatusCode = node is null ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status403Forbidden;
        return null;
    }

    private async Task RecordAsync(HttpContext context, CoordinatorNode node)
    {
        using var body = new StreamReader(context.Request.Body);
        if ((await body.ReadToEndAsync(context.RequestAborted)).Split(' ') is not [var name, var address]
            || !Enum.TryParse<ProcessState>(name, out var state) || !MemberLocation.IsAddress(address))
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }

        state = reports.Record(address, state, ProcessPlace.Parse(context.Request.Headers[PlaceHeader]));
        if (node.Foundation.Store.Default.IsLeader)
        {
            var members = node.Foundation.Members.All;
            var isAdded = members.Any(member => !member.HasStarted && member.PeerUrls.Contains(address));
            await PlainText.WriteAsync(
                context, new ReportAnswer(state, isAdded, [.. members.Select(static member => member.PeerUrls[0])]).ToText());
        }
    }

    private async Task CallAsync(HttpContext context, CoordinatorNode node, RemoteMethod method)
    {
        if (node.Foundation.Store.Default.IsBypassed)
        {
            // Callers open their streams at a member that answers a call, and this one would refuse them.
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return;
        }

        context.Response.Headers[StreamsHeader] = "true";
        try
        {
            using var request = new MemoryStream();
            await context.Request.Body.CopyToAsync(request, context.RequestAborted);
            var options = new CallOptions(LeaderRequired, cancellationToken: context.RequestAborted);
            var response = (await method.CallAsync(_calls, request.ToArray(), options)).ToByteArray();
            context.Response.ContentLength = response.Length;
            await context.Response.Body.WriteAsync(response, context.RequestAborted);
        }
        catch (InvalidProtocolBufferException)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
        }
        catch (RpcException failure)
        {
            context.Response.StatusCode = StatusCodes.Status409Conflict;
            context.Response.Headers[StatusHeader] = ((int)failure.StatusCode).ToString(CultureInfo.InvariantCulture);
            await PlainText.WriteAsync(context, failure.Status.Detail);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // The caller has closed the connection.
        }
    }
}

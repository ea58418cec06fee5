using System.Net;
using System.Runtime.CompilerServices;
using Coordination.Api.Admission;
using Coordination.Api.Grains;
using Coordination.Api.Local;
using Coordination.Api.Tests.Access;
using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Memory;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Api.Tests.Admission;

/// <summary>Fills the memory of a node step by step, and tests that all entrances shed the same work.</summary>
/// <remarks>They run alone, because the heap of other tests would change the capacity.</remarks>
[Collection(nameof(SheddingTests)), CollectionDefinition(nameof(SheddingTests), DisableParallelization = true)]
public sealed class SheddingTests
{
    private static readonly (string Route, Priority Priority)[] Routes =
    [
        ("POST /v3/lease/leases", Priority.Bulk), ("GET /debug/vars", Priority.Bulk), ("POST /v3/kv/txn", Priority.Normal),
        ("GET /v2/keys/a", Priority.Normal), ("GET /v1/services/renew", Priority.Normal), ("POST /v3/maintenance/status", Priority.High),
        ("POST /v1/locks/a/release", Priority.High), ("GET /version", Priority.High), ("POST /v1/sessions/7/renew", Priority.Urgent),
        ("POST /v1/services/web/instances/1/heartbeat", Priority.Urgent), ("GET /v1/attach", Priority.Urgent),
        ("GET /livez", Priority.Urgent), ("GET /readyz/linearizable_read", Priority.Urgent), ("GET /health", Priority.Urgent),
    ];

    private static readonly (string Route, Priority Priority)[] ConsulRoutes =
    [
        ("GET /v1/kv/a/renew", Priority.Normal), ("GET /v1/health/service/web", Priority.Normal),
        ("PUT /v1/session/renew/7", Priority.Urgent), ("PUT /v1/agent/check/pass/a", Priority.Urgent),
    ];

    private static readonly (string Path, Priority Priority)[] Methods =
    [
        ("/etcdserverpb.Lease/LeaseLeases", Priority.Bulk), ("/etcdserverpb.KV/Txn", Priority.Normal),
        ("/etcdserverpb.Maintenance/Status", Priority.High), ("/coordination.v1.Sessions/RenewSession", Priority.Urgent),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_entrance_refuses_exactly_the_priorities_whose_memory_is_used_up()
    {
        var consul = new IPEndPoint(IPAddress.Loopback, ReservedPorts.Next());
        await using var node = await SingleNode.StartAsync(options => options with { HasV2 = true, ConsulListen = [consul] });
        var services = node.Node.Services;
        var memory = services.GetRequiredService<ClientMemory>();
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        foreach (var full in Enum.GetValues<Priority>())
        {
            foreach (var (server, routes) in new[] { (node.Node.ClientUrl, Routes), (new Uri($"http://{consul}"), ConsulRoutes) })
            {
                foreach (var (route, priority) in routes)
                {
                    using var http = new HttpClient { BaseAddress = server };
                    await CheckAsync(route, priority, () => SendAsync(http, route));
                }
            }

            foreach (var (path, priority) in Methods)
            {
                await CheckAsync($"gRPC {path}", priority, () => CallAsync(channel.CreateCallInvoker(), path));
                await CheckAsync($"grain {path}", priority, () => CallGrainAsync(services.GetRequiredService<GrainMethods>(), path));
            }

            await CheckAsync(
                "local", Priority.Urgent, () => CallAsync(services.GetRequiredService<LocalClients>().CreateCalls("a"), Methods[1].Path));

            async Task CheckAsync(string name, Priority priority, Func<Task<string>> call)
            {
                // The first call opens the connection.
                Assert.DoesNotContain(WorstRequests.TooMany, await call(), StringComparison.Ordinal);
                using var others = Fill(memory, MemoryUse.Call, full);
                var isRefused = (await call()).Contains(WorstRequests.TooMany, StringComparison.Ordinal);
                Assert.Equal((name, full, priority <= full), (name, full, isRefused));
            }
        }
    }

    [Fact]
    public async Task Locks_and_a_backup_continue_when_watches_are_refused()
    {
        await using var node = await SingleNode.StartAsync();
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        using var others = Fill(node.Node.Services.GetRequiredService<ClientMemory>(), MemoryUse.Watch, Priority.Normal);

        using var watch = new Watch.WatchClient(channel).Watch(cancellationToken: Token);
        var refusal = await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext(Token));
        Assert.Contains(WorstRequests.NoWatches, refusal.Status.Detail, StringComparison.Ordinal);

        await new Protocol.Etcd.Locks.Lock.LockClient(channel).LockAsync(
            new() { Name = ByteString.CopyFromUtf8("a") }, cancellationToken: Token);
        using var snapshot = new Maintenance.MaintenanceClient(channel).Snapshot(new(), cancellationToken: Token);
        Assert.NotEmpty(await snapshot.ResponseStream.ReadAllAsync(Token).ToListAsync(Token));
    }

    [Fact]
    public async Task The_endpoint_of_every_method_has_its_policy()
    {
        await using var node = await SingleNode.StartAsync();
        var policies = node.Node.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .ToLookup(static each => each.RoutePattern.RawText, static each => each.Metadata.GetMetadata<CallPolicy>());

        Assert.All(MethodTable.Rows.Keys, path => Assert.Equal(CallPolicies.Of(path), Assert.Single(policies[path])));
    }

    /// <summary>Fills the memory to the middle between the limit of a priority and that of the next one.</summary>
    private static Reservation Fill(ClientMemory memory, MemoryUse use, Priority priority)
    {
        // The capacity follows the heap of this process, which each full collection can change. So it is not measured again.
        _ = memory.Capacity;
        Volatile.Write(ref NextMeasurementOf(memory), long.MaxValue);
        var (levels, others) = (new MemoryLevels(memory.Capacity, 0, 0, 0), new Reservation(memory, MemoryUse.Copy));
        Assert.True(others.TryResize((levels.LimitOf(use, priority) + levels.LimitOf(use, priority + 1)) / 2));
        return others;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_measureAt")]
    private static extern ref long NextMeasurementOf(ClientMemory memory);

    private static async Task<string> SendAsync(HttpClient http, string route)
    {
        using var request = new HttpRequestMessage(new HttpMethod(route.Split(' ')[0]), route.Split(' ')[1]);
        using var response = await http.SendAsync(request, Token);
        return await response.Content.ReadAsStringAsync(Token);
    }

    private static async Task<string> CallGrainAsync(GrainMethods methods, string path) =>
        (await Record.ExceptionAsync(() => methods.GetUnary(path)([], new DefaultHttpContext().Features)))?.Message ?? "";

    /// <summary>Sends an empty message, and returns the error.</summary>
    private static async Task<string> CallAsync(CallInvoker calls, string path)
    {
        var method = new Method<TxnRequest, TxnResponse>(
            MethodType.Unary, path.Split('/')[1], path.Split('/')[2], Marshallers.Create<TxnRequest>(static _ => [], static _ => new()),
            Marshallers.Create<TxnResponse>(static _ => [], static _ => new()));
        using var call = calls.AsyncUnaryCall(method, null, new CallOptions(cancellationToken: Token), new TxnRequest());
        return (await Record.ExceptionAsync(() => call.ResponseAsync))?.Message ?? "";
    }
}

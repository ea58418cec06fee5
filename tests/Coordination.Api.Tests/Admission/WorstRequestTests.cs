using System.Diagnostics;
using System.Globalization;
using Coordination.Api.Tests.Access;
using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.Etcd.Locks;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Tests.Admission;

/// <summary>Tests that no request kills or stalls a member with the least memory.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class WorstRequestTests
{
    private const int LeaseSeconds = 15;

    /// <summary>What may stay reserved after a load: some connections, and the instances that it has registered.</summary>
    private const long KeptBytesMax = 512 << 10;

    /// <summary>The tests' setting of .NET for the size of the youngest generation would take a third of the limit.</summary>
    private static readonly ServerCommand Server = ServerCommand.Coordinator with { Runner = ["env", "-u", "DOTNET_GCgen0size"] };

    private static readonly HttpClient Http = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary><see cref="MethodAccessTests"/> compares the table of methods with those that a node serves.</summary>
    [Fact]
    public void Every_method_has_a_row() => Assert.Equal(
        MethodTable.Rows.Keys.Order(),
        WorstRequests.Rows.Where(static row => row.IsGrpc).Select(static row => row.Path).Distinct().Order());

    [Fact]
    public async Task A_client_keeps_its_lock_while_another_sends_every_request_at_its_worst()
    {
        var (consul, lists) = ($"127.0.0.1:{ReservedPorts.Next()}", $"127.0.0.1:{ReservedPorts.Next()}");
        string[] flags =
        [
            $"--memory-limit-bytes={256 << 20}", "--enable-v2", $"--consul-listen={consul}", $"--lists-listen={lists}",
            $"--dns-listen=127.0.0.1:{ReservedPorts.Next()}", "--registry-user=root", "--bcrypt-cost=4", "--auth-token-ttl=3600",
        ];
        await using var cluster = new ServerCluster(Server, 1) { FlagsOf = _ => flags };
        await cluster.StartAll(Token);
        Uri[] urls = [new(cluster.Url), new($"http://{consul}"), new($"http://{lists}")];
        using var channel = cluster.Ports[0].OpenChannel();
        var root = await Users.EnableAsync(channel);
        var users = new Users(root);
        var (userToken, rootToken) = (await users.AddAsync("greedy", "\0", "z"), await users.SignInAsync("root"));
        try
        {
            await WorstData.WriteAsync(root);
            await Eventually.Holds(async () =>
            {
                using var listed = await Http.GetAsync(new Uri(urls[2], "/text?service=small"), Token);
                return (await listed.Content.ReadAsStringAsync(Token)).Contains("127.0.0.9", StringComparison.Ordinal);
            });
            var useLock = await LockAsync(root);
            var idleBytes = await ReadReservedAsync(urls[0]);
            List<string> missed = [];
            foreach (var load in WorstRequests.Rows)
            {
                var outcomes = await SendAsync(urls[(int)load.Port], load.IsOfRoot ? rootToken : userToken, load, useLock);
                if (!Has(outcomes, load.Expected))
                {
                    missed.Add($"No call of {load.Path} ended with '{load.Expected}': {outcomes[0]}");
                }

                await Eventually.Returns(
                    async () =>
                    {
                        await useLock();
                        return await ReadReservedAsync(urls[0]);
                    },
                    bytes => bytes <= idleBytes + KeptBytesMax, () => $"{load.Path} has not returned its memory.");
            }

            Assert.True(missed.Count == 0, string.Join('\n', missed));
        }
        catch
        {
            TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', cluster[0].Output.Split('\n').TakeLast(20)));
            throw;
        }
    }

    private static bool Has(string[] outcomes, string text) => outcomes.Any(outcome => outcome.Contains(text, StringComparison.Ordinal));

    private static async Task<string[]> SendAsync(Uri server, string token, Load load, Func<Task> useLock)
    {
        var (output, began) = (TestContext.Current.TestOutputHelper!, Stopwatch.GetTimestamp());
        output.WriteLine($"{load.Count} x {load.Path}, {load.Manner}");
        await using var greedy = new GreedyClient(server, token, load);
        var sending = Task.Run(greedy.SendAsync, Token);
        await Eventually.Holds(async () =>
        {
            var isSent = sending.IsCompleted;
            await useLock();
            return isSent;
        });
        var outcomes = await sending;
        var counts = outcomes.CountBy(static outcome => outcome[..Math.Min(outcome.Length, 90)]);
        output.WriteLine($"    {Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s: {string.Join(' ', counts)}");
        Assert.DoesNotContain(outcomes, static outcome => outcome.Contains("unexpected", StringComparison.Ordinal));
        return outcomes;
    }

    /// <summary>Acquires a lock. Returns a function that renews it on a new stream and writes under it, both without retries.</summary>
    private static async Task<Func<Task>> LockAsync(CallInvoker calls)
    {
        var leases = new Lease.LeaseClient(calls);
        var lease = (await leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = LeaseSeconds }, cancellationToken: Token)).ID;
        var held = await new Protocol.Etcd.Locks.Lock.LockClient(calls).LockAsync(
            new LockRequest { Name = ByteString.CopyFromUtf8("z-lock"), Lease = lease }, cancellationToken: Token);
        var write = new TxnRequest
        {
            Compare = { new Compare { Key = held.Key, Version = 1 } },
            Success = { Requests.ShortRequests.Put("z-data") },
        };
        return async () =>
        {
            using var renewal = leases.LeaseKeepAlive(cancellationToken: Token);
            await renewal.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = lease }, Token);
            await renewal.RequestStream.CompleteAsync();
            Assert.Equal(LeaseSeconds, (await renewal.ResponseStream.ReadAllAsync(Token).SingleAsync(Token)).TTL);
            Assert.True((await new KV.KVClient(calls).TxnAsync(write, cancellationToken: Token)).Succeeded);
        };
    }

    /// <summary>Returns the reserved memory; NaN if the member has no memory even for this response.</summary>
    private static async Task<double> ReadReservedAsync(Uri server)
    {
        using var response = await Http.GetAsync(new Uri(server, "/metrics"), Token);
        return (await response.Content.ReadAsStringAsync(Token)).Split('\n')
            .Where(static line => line.StartsWith("coordination_client_memory_bytes ", StringComparison.Ordinal))
            .Select(static line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture)).SingleOrDefault(double.NaN);
    }
}

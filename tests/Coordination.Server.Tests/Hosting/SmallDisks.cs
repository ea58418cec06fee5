using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Hosting;

/// <summary>Members with 256 MiB of memory, each with its own small disk.</summary>
internal sealed class SmallDisks : IAsyncDisposable
{
    public const string DiskFull = "coordination: the server's disk is full; free some space, and try again";

    private static readonly ServerCommand Server = new(CoordinatorExecutable.Find()) { Runner = ["env", "-u", "DOTNET_GCgen0size"] };

    private readonly List<MountedDisk> _disks = [];
    private readonly GrpcChannel[] _channels;

    private SmallDisks(int members, string[] flags)
    {
        Cluster = new ServerCluster(Server, members)
        {
            FlagsOf = member =>
                [$"--data-dir={Path.Combine(_disks[member].Folder.FullName, "data")}", $"--memory-limit-bytes={256 << 20}", .. flags],
        };
        _channels = [.. Cluster.Ports.Select(static ports => ports.OpenChannel())];
    }

    /// <summary>Gets the options to repeat a request during an election or a restart.</summary>
    public static WaitOptions Unavailable { get; } = WaitOptions.Despite<RpcException>(
        static refusal => refusal.StatusCode == StatusCode.Unavailable || refusal.Status.Detail == "etcdserver: too many requests");

    public ServerCluster Cluster { get; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Starts a member for each size of a disk.</summary>
    public static async Task<SmallDisks> StartAsync(int[] megabytes, params string[] flags)
    {
        var started = new SmallDisks(megabytes.Length, flags);
        try
        {
            foreach (var size in megabytes)
            {
                started._disks.Add(await MountedDisk.Small(size));
            }

            await started.Cluster.StartAll(Token);
            return started;
        }
        catch
        {
            await started.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns bytes that cannot be compressed.</summary>
    public static ByteString Noise(int length, string prefix = "")
    {
        var bytes = new byte[length];
        Random.Shared.NextBytes(bytes);
        System.Text.Encoding.UTF8.GetBytes(prefix, bytes);
        return ByteString.CopyFrom(bytes);
    }

    public GrpcChannel Channel(int member) => _channels[member];

    public PartitionClient Client(int member = 0) => new(_channels[member]);

    public KV.KVClient Keys(int member = 0) => new(_channels[member]);

    public Lease.LeaseClient Leases(int member = 0) => new(_channels[member]);

    /// <summary>Writes keys with 500 KB of names together. Returns false if the disk is full.</summary>
    public async Task<bool> TryPutNamesAsync(string prefix, long lease = 0)
    {
        var puts = Enumerable.Range(0, 50).Select(_ => new PutRequest { Key = Noise(10_000, prefix), Lease = lease }).ToArray();
        try
        {
            await Eventually.Succeeds(() => Client().TxnAsync(puts), Unavailable, Describe);
            return true;
        }
        catch (RpcException refusal) when (refusal.Status.Detail == DiskFull)
        {
            return false;
        }
    }

    /// <summary>Writes values of 1 MB.</summary>
    public async Task PutValuesAsync(string prefix, int count)
    {
        for (var key = 0; key < count; key++)
        {
            var put = new PutRequest { Key = ByteString.CopyFromUtf8($"{prefix}{key}"), Value = Noise(1_000_000) };
            await Eventually.Succeeds(() => Keys().PutAsync(put, cancellationToken: Token).ResponseAsync, Unavailable, Describe);
        }
    }

    /// <summary>Counts the keys of a prefix that ends with a slash.</summary>
    public async Task<long> CountAsync(string prefix, int member = 0, bool isSerializable = false)
    {
        var range = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8(prefix),
            RangeEnd = ByteString.CopyFromUtf8(prefix[..^1] + "0"),
            CountOnly = true,
            Serializable = isSerializable,
        };
        var response = await Eventually.Returns(
            () => Keys(member).RangeAsync(range, cancellationToken: Token).ResponseAsync, static _ => true, options: Unavailable);
        return response.Count;
    }

    /// <summary>Compacts all history of partition 0, and rewrites the stores of these members.</summary>
    public async Task FreeHistoryAsync(params int[] members)
    {
        var compacted = 0L;
        await Eventually.Holds(
            async () => await Record.ExceptionAsync(CompactAsync)
                is null or RpcException { Status.Detail: "etcdserver: mvcc: required revision has been compacted" },
            Describe);
        foreach (var member in members)
        {
            await Eventually.Succeeds(() => RewriteAsync(member), WaitOptions.Despite<RpcException>(), Describe);
        }

        async Task CompactAsync()
        {
            var revision = (await Client().RangeAsync("any")).Header.Revision;
            if (revision > compacted)
            {
                await Keys().CompactAsync(new CompactionRequest { Revision = revision, Physical = true }, cancellationToken: Token);
                compacted = revision;
            }
        }

        async Task RewriteAsync(int member)
        {
            try
            {
                await new Maintenance.MaintenanceClient(_channels[member]).DefragmentAsync(new(), cancellationToken: Token);
            }
            catch (RpcException incomplete) when (incomplete.Status.Detail.Contains("is incomplete", StringComparison.Ordinal))
            {
                // The tombstones of the compacted revision stay for watches, and a copy of them may not fit. A later revision frees them.
                await Client().PutAsync("later");
                await CompactAsync();
                throw;
            }
        }
    }

    /// <summary>Changes the size of a disk so that about this much is free.</summary>
    public Task LeaveFreeAsync(int member, int megabytes)
    {
        var disk = new DriveInfo(_disks[member].Folder.FullName);
        return _disks[member].Resize((int)((disk.TotalSize - disk.AvailableFreeSpace) >> 20) + 1 + megabytes);
    }

    public Task AwaitOutputAsync(int member, string text) =>
        Eventually.Holds(() => Cluster[member].Output.Contains(text, StringComparison.Ordinal), Describe);

    public async Task AwaitMetricAsync(int member, string text)
    {
        using var client = new HttpClient();
        var metrics = new Uri(Cluster.Ports[member].ClientUrl, "/metrics");
        await Eventually.Holds(
            async () => (await client.GetStringAsync(metrics, Token)).Contains(text, StringComparison.Ordinal), Describe);
    }

    public string Describe() =>
        string.Join("\n\n", Enumerable.Range(0, Cluster.Size).Where(Cluster.IsStarted).Select(member => Cluster[member].Output));

    public async ValueTask DisposeAsync()
    {
        if (TestContext.Current.TestOutputHelper is { } output)
        {
            output.WriteLine(Describe());
        }

        Array.ForEach(_channels, static channel => channel.Dispose());
        await Cluster.DisposeAsync();
        foreach (var disk in _disks)
        {
            await disk.DisposeAsync();
        }
    }
}

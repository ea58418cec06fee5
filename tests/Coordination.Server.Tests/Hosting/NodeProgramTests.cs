using System.Net.Sockets;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Hosting;

/// <summary>The program as its users start and stop it.</summary>
[Trait("Tier", "System")]
public sealed class NodeProgramTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("node-program-").FullName;

    private string Data => Path.Combine(_folder, "data");

    [Fact]
    public async Task It_tells_its_version()
    {
        await using var program = NodeProgram.Start("--version");

        Assert.Equal(0, await program.ExitAsync());
        Assert.StartsWith("etcd Version: 3.", program.Output, StringComparison.Ordinal);
        Assert.Empty(program.Errors);
    }

    [Fact]
    public async Task Help_that_cannot_be_written_is_an_error()
    {
        var run = await ProgramRun.Of(
            "/bin/sh", ["-c", $"{CoordinatorExecutable.Find()} --help > /dev/full"], TimeSpan.FromSeconds(60),
            TestContext.Current.CancellationToken);

        Assert.Equal((1, "Error: No space left on device\n"), (run.ExitCode, run.Errors));
    }

    [Fact]
    public async Task It_helps()
    {
        await using var program = NodeProgram.Start("--help");

        Assert.Equal(0, await program.ExitAsync());
        Assert.Contains("--listen-client-urls", program.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_refuses_a_setting_that_it_does_not_know()
    {
        await using var program = NodeProgram.Start("--no-such-flag=1");

        Assert.Equal(2, await program.ExitAsync());
        Assert.Contains("--no-such-flag", program.Errors, StringComparison.Ordinal);
        Assert.Empty(program.Output);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task It_serves_when_it_says_so_and_ends_well_when_asked(bool isInterrupt)
    {
        await using var program = NodeProgram.StartNode(Data);
        await program.Ready;
        using var channel = GrpcChannel.ForAddress(program.ClientUrl());
        var request = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFromUtf8("v") };
        await new KV.KVClient(channel).PutAsync(request, cancellationToken: TestContext.Current.CancellationToken);

        (isInterrupt ? (Action)program.Interrupt : program.Terminate)();

        Assert.Equal(0, await program.ExitAsync());
    }

    [Fact]
    public async Task It_ends_on_an_interrupt_although_its_parent_ignores_them()
    {
        await using var program = NodeProgram.StartInBackground(Data);
        await program.Ready;

        program.Interrupt();

        Assert.Equal(0, await program.ExitAsync());
    }

    [Fact]
    public async Task Its_budgets_follow_the_memory_limit()
    {
        await using var program = NodeProgram.StartNode(Data, $"--memory-limit-bytes={1L << 30}");
        await program.Ready;
        using var http = new HttpClient();

        var metrics = await http.GetStringAsync(new Uri(program.ClientUrl(), "metrics"), TestContext.Current.CancellationToken);

        // Three quarters of the limit are available, an eighth of that is for the stores and values, and half of this for the stores.
        Assert.Contains($"\ncoordination_store_memory_limit_bytes {48 << 20}\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_open_stream_ends_with_the_server_and_does_not_hold_it_up()
    {
        await using var program = NodeProgram.StartNode(Data);
        await program.Ready;
        using var channel = GrpcChannel.ForAddress(program.ClientUrl());
        using var watch = new Watch.WatchClient(channel).Watch(cancellationToken: TestContext.Current.CancellationToken);
        var create = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("k") };
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = create }, TestContext.Current.CancellationToken);
        Assert.True(await watch.ResponseStream.MoveNext(TestContext.Current.CancellationToken));

        program.Terminate();

        var ended = await Assert.ThrowsAsync<RpcException>(
            () => watch.ResponseStream.MoveNext(TestContext.Current.CancellationToken));

        // The server closes the connection right after the status. The HTTP client of .NET may then report only that it was closed.
        Assert.True(
            (ended.StatusCode, ended.Status.Detail) is (StatusCode.Unavailable, "etcdserver: server stopped")
            || ended.Status.Detail.Contains("The HTTP/2 server closed the connection", StringComparison.Ordinal), ended.Message);
        Assert.Equal(0, await program.ExitAsync());
    }

    [Fact]
    public async Task What_was_written_is_there_after_a_restart_and_so_are_the_ids()
    {
        ResponseHeader written;
        await using (var first = NodeProgram.StartNode(Data))
        {
            await first.Ready;
            using var channel = GrpcChannel.ForAddress(first.ClientUrl());
            var request = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFromUtf8("v") };
            written = (await new KV.KVClient(channel).PutAsync(request, cancellationToken: TestContext.Current.CancellationToken)).Header;
            first.Terminate();
            Assert.Equal(0, await first.ExitAsync());
        }

        // Another token would give other ids to a new directory.
        await using var second = NodeProgram.StartNode(Data, "--initial-cluster-token=another");
        await second.Ready;
        using var again = GrpcChannel.ForAddress(second.ClientUrl());
        var read = await new KV.KVClient(again).RangeAsync(
            new RangeRequest { Key = ByteString.CopyFromUtf8("k") }, cancellationToken: TestContext.Current.CancellationToken);

        Assert.Equal("v", Assert.Single(read.Kvs).Value.ToStringUtf8());
        Assert.Equal((written.ClusterId, written.MemberId), (read.Header.ClusterId, read.Header.MemberId));
    }

    [Fact]
    public async Task A_second_node_on_the_same_directory_is_refused()
    {
        await using var first = NodeProgram.StartNode(Data);
        await first.Ready;
        await using var second = NodeProgram.StartNode(Data);

        await AssertRefusedAsync(second, $"The data directory {Data} is in use by another node.");
    }

    [Fact]
    public async Task A_directory_that_cannot_be_written_is_refused()
    {
        // Not even root can create something here.
        await using var program = NodeProgram.StartNode("/sys/coordinator");

        await AssertRefusedAsync(program, "The data directory /sys/coordinator cannot be used: ");
    }

    [Fact]
    public async Task A_port_that_is_taken_is_refused()
    {
        using var taken = new TcpListener(System.Net.IPAddress.Loopback, 0);
        taken.Start();
        var url = $"http://{taken.LocalEndpoint}";
        await using var program = NodeProgram.Start(
            $"--data-dir={Data}", $"--listen-client-urls={url}", $"--advertise-client-urls={url}", "--listen-peer-urls=http://127.0.0.1:0");

        await AssertRefusedAsync(program, "address already in use");
    }

    [Fact]
    public async Task A_damaged_file_is_named()
    {
        await using (var first = NodeProgram.StartNode(Data))
        {
            await first.Ready;
            first.Terminate();
            Assert.Equal(0, await first.ExitAsync());
        }

        var segment = Directory.EnumerateFiles(Path.Combine(Data, "wal"), "*.wal").Order(StringComparer.Ordinal).First();
        using (var file = File.OpenWrite(segment))
        {
            file.Position = 100;
            file.WriteByte(0xFF);
        }

        await using var second = NodeProgram.StartNode(Data);

        await AssertRefusedAsync(second, Path.GetFileName(segment));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>One sentence for people, and no stack trace.</summary>
    private static async Task AssertRefusedAsync(NodeProgram program, string sentence)
    {
        Assert.Equal(1, await program.ExitAsync());
        var last = program.Errors.TrimEnd('\n').Split('\n')[^1];
        Assert.Contains(sentence, last, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", program.Errors, StringComparison.Ordinal);
    }
}

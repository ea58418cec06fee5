using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Coordination.Recipes.Tests.Shards;

/// <summary>
/// A process with a sharded service. The work of each shard locks a file, so the kernel detects a second owner. The process prints
/// <c>+ SHARD TOKEN</c> and <c>- SHARD</c>, and stops when its input ends.
/// </summary>
internal sealed class ShardProgram : IDisposable
{
    public const string Argument = "--own-shards";
    public const int Shards = 256;

    private readonly Process _process;

    public ShardProgram(string folder, IEnumerable<string> endpoints)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "Coordination.Recipes.Tests");
        _process = Process.Start(new ProcessStartInfo(program, [Argument, folder, .. endpoints])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        _process.OutputDataReceived += (_, line) => Read(line.Data);
        _process.BeginOutputReadLine();
    }

    /// <summary>Gets the fencing tokens of the shards that the process works on.</summary>
    public ConcurrentDictionary<int, long> Owned { get; } = [];

    /// <summary>Gets a task that completes when the process is about to start its host.</summary>
    public TaskCompletionSource Ready { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ConcurrentQueue<string> Errors { get; } = [];

    public static async Task<int> RunAsync(string folder, string[] endpoints)
    {
        await using var client = new CoordinationClient(string.Join(',', endpoints));
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton(client).AddShardedService("outbox", Shards, (_, shard, token) => WorkAsync(folder, shard, token));
        using var host = builder.Build();
        await client.KeyValues.GetAsync("outbox");
        Console.WriteLine("ready");
        await Console.In.ReadLineAsync();
        await host.StartAsync();
        await Console.In.ReadToEndAsync();
        await host.StopAsync();
        return 0;
    }

    public void StartHost() => _process.StandardInput.WriteLine();

    public void StopHost() => _process.StandardInput.Close();

    public void Kill() => _process.Kill();

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    private static async Task WorkAsync(string folder, Shard shard, CancellationToken token)
    {
        try
        {
            await using var file = File.Open(Path.Combine(folder, $"{shard.Index}"), FileMode.Append, FileAccess.Write, FileShare.None);
            Console.WriteLine($"+ {shard.Index} {shard.Leadership.FencingToken.Value}");
            await new TaskCompletionSource().Task.WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Console.WriteLine($"- {shard.Index}");
        }
        catch (IOException failure)
        {
            Console.WriteLine($"Shard {shard.Index} has two owners: {failure.Message}");
        }
    }

    private void Read(string? line)
    {
        switch (line?.Split(' '))
        {
            case null:
                break;
            case ["ready"]:
                Ready.SetResult();
                break;
            case ["+", var shard, var token]:
                Owned[int.Parse(shard, CultureInfo.InvariantCulture)] = long.Parse(token, CultureInfo.InvariantCulture);
                break;
            case ["-", var shard]:
                Owned.TryRemove(int.Parse(shard, CultureInfo.InvariantCulture), out _);
                break;
            default:
                Errors.Enqueue(line!);
                break;
        }
    }
}

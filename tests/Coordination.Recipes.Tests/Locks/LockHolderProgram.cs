using System.Diagnostics;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>A process that holds the lock <c>report</c> until it is killed, or until its input ends.</summary>
internal sealed class LockHolderProgram(Process process) : IDisposable
{
    public const string Argument = "--hold-lock";

    public static async Task<int> RunAsync(string endpoint, string prefix)
    {
        await using var client = new CoordinationClient(new CoordinationClientOptions
        {
            Endpoints = { new Uri(endpoint) },
            Namespace = prefix,
        });
        await using var handle = await client.Locks.AcquireAsync("report", new LockOptions { TimeToLive = TimeSpan.FromMinutes(10) });
        Console.WriteLine("holds");
        await Console.In.ReadToEndAsync();
        return 0;
    }

    public static async Task<LockHolderProgram> Start(string endpoint, Key prefix, string sessionDirectory)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "Coordination.Recipes.Tests");
        var process = Process.Start(new ProcessStartInfo(program, [Argument, endpoint, prefix.ToString()])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,

            // The client must not rely on the locks of .NET.
            Environment = { ["COORDINATION_SESSION_DIRECTORY"] = sessionDirectory, ["DOTNET_SYSTEM_IO_DISABLEFILELOCKING"] = "1" },
        })!;
        Assert.Equal("holds", await process.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken));
        return new LockHolderProgram(process);
    }

    public void Send(int signal) => Signal.Send(process.Id, signal);

    public Task Kill()
    {
        process.Kill();
        return process.WaitForExitAsync(TestContext.Current.CancellationToken);
    }

    public void Dispose()
    {
        process.Kill();
        process.Dispose();
    }
}

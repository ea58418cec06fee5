using System.ComponentModel;
using System.Diagnostics;
using Coordination.Client;

namespace Coordination.Site.Tests.Applications.Mixed;

/// <summary>
/// Runs <c>etcdctl lock</c> or <c>elect</c> for each acquisition. These commands print only their key, and have no deadline for a loss. So
/// a holder does what etcd advises: it reads its key, takes the create revision as its token, and relies on the lock while the key exists.
/// </summary>
/// <param name="program">The path of etcdctl.</param>
/// <param name="connection">The flags for the endpoints and for TLS.</param>
/// <param name="root">The client that reads the keys.</param>
/// <param name="journal">The journal.</param>
internal sealed class EtcdctlContender(string program, string[] connection, CoordinationClient root, Journal journal) : IContender
{
    private static readonly TimeSpan ExitMax = TimeSpan.FromSeconds(30);

    public async Task<Grant?> Acquire(QueueName queue, CancellationToken stop)
    {
        string[] command = queue.IsElection
            ? ["elect", queue.FullName, "etcdctl"]
            : ["lock", $"--ttl={(int)Workload.TimeToLive.TotalSeconds}", queue.FullName];
        var process = Process.Start(new ProcessStartInfo(program, [.. connection, .. command])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        Grant? grant = null;
        try
        {
            if (await process.StandardOutput.ReadLineAsync(stop) is { } key && await FindToken(key) is { } token)
            {
                grant = new Grant(token, async () => await FindToken(key) != token, errors, Release);
            }

            return grant;
        }
        finally
        {
            await (grant is null ? Release() : Task.CompletedTask);
        }

        async Task Release()
        {
            await End(process, errors);
            if (process.ExitCode != 0 && !stop.IsCancellationRequested)
            {
                journal.Note($"etcdctl, {queue.FullName}: {process.ExitCode} {(await errors).TrimEnd().Split('\n')[^1]}");
            }

            process.Dispose();
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Interrupts the process, which then deletes its key. Without a response it would wait forever, so it is killed.</summary>
    private static async Task End(Process process, Task exited)
    {
        try
        {
            if (!process.HasExited)
            {
                Signal.Send(process.Id, Signal.Interrupt);
            }

            await exited.WaitAsync(ExitMax);
        }
        catch (Exception failure) when (failure is TimeoutException or Win32Exception)
        {
            process.Kill();
        }

        await process.WaitForExitAsync();
    }

    /// <summary>Returns null if the key is missing, or if no member confirms it.</summary>
    private async Task<long?> FindToken(string key)
    {
        try
        {
            return (await root.KeyValues.GetAsync(key)).KeyValue?.CreateRevision;
        }
        catch (UnavailableException)
        {
            return null;
        }
    }
}

using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Keys;
using Coordination.Ctl.Running;
using Coordination.Protocol.Etcd;
using Coordination.Recipes;
using Google.Protobuf;

namespace Coordination.Ctl.Leases;

/// <summary>The command <c>lock</c>: holds a lock until it is stopped, or while a program runs.</summary>
internal static class LockCommand
{
    public static readonly Command Command = new("lock", "Acquires a named lock", RunAsync)
    {
        Arguments = "<lockname> [exec-command arg1 arg2 ...]",
        Flags = [Flag.Number("ttl", "timeout for session", 10)],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed.Require(1, int.MaxValue, "lock takes a lock name argument and an optional command to execute");
        using var signals = new QueueSignals();
        var options = new LockOptions { TimeToLive = TimeSpan.FromSeconds(Math.Max(1, parsed.Number("ttl"))), CountsAllKeys = true };
        using var log = new RunLog();
        if (parsed[0].EndsWith('/'))
        {
            log.Write($"'{parsed[0]}' does not exclude '{parsed[0].TrimEnd('/')}', and has no timeline; remove the slash at its end");
        }

        try
        {
            _ = ShortNames.WarnOfNamesakeAsync(invocation.Client.Root, ShortNames.Locks, parsed[0], log, signals.Stopping);
            var isBlocked = await BlockingKeys.WarnAsync(invocation.Client.Root, parsed[0], log, signals.Stopping);
            var mutex = new DistributedMutex(
                invocation.Client.Root, parsed[0], options with { IsBlocked = isBlocked, ParentHolds = LockVariables.FindHolds() });
            await using var handle = await mutex.AcquireAsync(signals.Stopping);
            return parsed.Count == 1
                ? await HoldAsync(invocation, handle, log, signals.Stopping)
                : await new LockedProgram([.. parsed.Arguments.Skip(1)], handle, options.TimeToLive, log).RunAsync(signals.Stopping);
        }
        catch (OperationCanceledException) when (signals.Stopping.IsCancellationRequested)
        {
            return parsed.Count == 1
                ? ExitCode.Success
                : throw new CommandException(ExitCode.Error, "stopped by a signal, so the program was not started")
                {
                    IsInterrupt = signals.IsInterrupted,
                };
        }
    }

    private static async Task<int> HoldAsync(Invocation invocation, LockHandle handle, RunLog log, CancellationToken stop)
    {
        var key = ByteString.CopyFrom(handle.Key.Bytes.Span);
        var held = await invocation.Connection.CallAsync(
            (server, call) => server.KeyValues.RangeAsync(new RangeRequest { Key = key }, call));

        // The value describes the holder for 'coordctl locks'. Scripts that read the output of etcdctl expect an empty one.
        foreach (var pair in held.Kvs)
        {
            pair.Value = ByteString.Empty;
        }

        invocation.Output.Write(KeyReplies.Of(held, invocation.Output.IsHex));
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, handle.LostToken);
        await Task.Delay(Timeout.Infinite, end.Token).ContinueWith(static _ => { }, TaskScheduler.Default);
        if (stop.IsCancellationRequested)
        {
            return ExitCode.Success;
        }

        // Scripts expect the error of etcdctl, so the reason has its own line.
        log.Write($"the lock was lost ({await handle.FindLossReasonAsync()})");
        throw new CommandException(ExitCode.Error, "session expired");
    }
}

using System.Diagnostics;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Printing;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Ctl.Maintenance;

/// <summary>The command <c>snapshot save</c>.</summary>
internal static class SnapshotSaveCommand
{
    private const int DigestBytes = 32;
    private const int SectorBytes = 512;
    private const string Devices = "/dev";

    public static readonly Command Command = new("save", "Stores an etcd node backend snapshot to a given file", RunAsync)
    {
        Arguments = "<filename>",
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        invocation.Parsed.Require(1, "snapshot save expects one argument");
        var path = invocation.Parsed[0];
        var start = Stopwatch.GetTimestamp();
        var length = await SaveAsync(invocation.Connection, path);
        await Console.Error.WriteLineAsync(
            $"received {ByteSize.Format(length)} in {GoDuration.Format(Stopwatch.GetElapsedTime(start))}");
        invocation.Output.Line($"Snapshot saved at {path}");
        return ExitCode.Success;
    }

    /// <summary>Saves a snapshot, and returns the length of the file.</summary>
    /// <exception cref="CommandException">The file cannot be written, or the server did not send a whole snapshot.</exception>
    public static async Task<long> SaveAsync(Connection connection, string path)
    {
        if (Path.GetDirectoryName(Path.GetFullPath(path)) == Devices)
        {
            throw CommandException.BadArguments($"{path} is a device, which the snapshot would replace; name a file");
        }

        var partial = $"{path}.part";
        using var cleanup = new InterruptCleanup(() => File.Delete(partial));
        try
        {
            long length;
            await using (var file = PrivateFile.Create(partial))
            {
                await connection.OpenAsync((server, headers) => ReceiveAsync(server.Maintenance, headers, file));
                file.Flush(flushToDisk: true);
                length = file.Length;
            }

            if (length % SectorBytes != DigestBytes)
            {
                throw new CommandException(
                    ExitCode.Interrupted, $"sha256 checksum not found [bytes: {length}]; the connection broke, so try again");
            }

            File.Move(partial, path, overwrite: true);
            return length;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            var reason = failure is DirectoryNotFoundException ? $"open {partial}: no such file or directory" : failure.Message;
            throw new CommandException(ExitCode.Interrupted, $"could not open {partial} ({reason})");
        }
        catch (RpcException error) when (error.Status.DebugException is not UnreachableServerException)
        {
            throw new CommandException(ExitCode.Interrupted, ErrorText.Of(error));
        }
        finally
        {
            if (File.Exists(partial))
            {
                File.Delete(partial);
            }
        }
    }

    private static async Task<bool> ReceiveAsync(
        Protocol.Etcd.Maintenance.MaintenanceClient server, Metadata headers, FileStream file)
    {
        file.SetLength(0);
        using var stream = server.Snapshot(new SnapshotRequest(), new CallOptions(headers));
        await foreach (var part in stream.ResponseStream.ReadAllAsync())
        {
            await file.WriteAsync(part.Blob.Memory);
        }

        return true;
    }
}

using System.Text.Json;

namespace Coordination.Formats;

/// <summary>The value of a run's key, for people. Recipes do not read it.</summary>
/// <param name="State">The state, one of the constants.</param>
/// <param name="Host">The name of the machine.</param>
/// <param name="Process">The name of the program.</param>
/// <param name="Pid">The id of the process.</param>
/// <param name="Started">The time at which the run started, by the clock of its machine.</param>
/// <param name="Ended">The time at which it ended; null if it runs.</param>
/// <param name="Error">The error of a failed run.</param>
/// <param name="Attempt">The number of the attempt, if the run was repeated after an interruption.</param>
internal sealed record JobRunDocument(
    string? State, string? Host, string? Process, int? Pid, string? Started, string? Ended = null, string? Error = null,
    int? Attempt = null)
{
    /// <summary>The run has started. If the job's key <c>running</c> does not have its time, its process has crashed.</summary>
    public const string Running = "running";

    public const string Succeeded = "succeeded";
    public const string Failed = "failed";

    /// <summary>The host was stopped, or the lease was lost, before the work had ended.</summary>
    public const string Interrupted = "interrupted";

    /// <summary>The run was too late.</summary>
    public const string Skipped = "skipped";

    /// <summary>Describes a run of this process.</summary>
    public static JobRunDocument Describe(string state, DateTimeOffset started) =>
        new(state, Environment.MachineName, HolderDocument.ProcessName, Environment.ProcessId, StoredTime.Write(started));

    public byte[] Write() => JsonSerializer.SerializeToUtf8Bytes(this, StoredJson.Default.JobRunDocument);
}

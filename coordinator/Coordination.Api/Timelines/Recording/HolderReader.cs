using System.Text;
using Coordination.Formats;

namespace Coordination.Api.Timelines.Recording;

/// <summary>Reads who has written the key of a lock or an election. Only the keeper's thread uses it.</summary>
internal sealed class HolderReader(ITimelineHost host)
{
    private const int ProcessesMax = 64;

    /// <summary>The processes that were read since the last tick, by the part of their descriptions that never changes.</summary>
    private readonly List<(byte[] Beginning, Holder Holder)> _recent = [];

    private static ReadOnlySpan<byte> Since => ",\"since\""u8;

    /// <summary>Returns whether a description says that its process has the lock.</summary>
    public static bool HasAcquired(ReadOnlySpan<byte> value) => value is [(byte)'{', ..] && value.IndexOf("\"acquired\":\""u8) > 0;

    /// <summary>Returns whether a description says that its process also waits for keys outside of the queue.</summary>
    public static bool IsBlocked(ReadOnlySpan<byte> value) => value is [(byte)'{', ..] && value.IndexOf("\"blocked\":true"u8) > 0;

    /// <summary>Returns a holder that has only its user and application.</summary>
    /// <param name="user">The user; null if it is unknown, because the key was written before the recording began.</param>
    /// <param name="lease">The lease of the key.</param>
    public Holder ReadWriter(string? user, long lease) =>
        (user is null ? host.FindLeaseOwner(lease) : host.FindApplication(user)) is var application
        && (application is not null || user is { Length: > 0 })
            ? new Holder(string.Empty, application ?? string.Empty, Holder.Clean(user))
            : Holder.Unknown;

    /// <summary>Reads a description of a process, or else a proposal.</summary>
    public Holder Read(ReadOnlySpan<byte> value, string? user, long lease)
    {
        // Busy locks get the same description with another time and attempt, so most need no parsing.
        foreach (var (known, holder) in _recent)
        {
            if (value.StartsWith(known) && holder.User == user)
            {
                return holder;
            }
        }

        var beginning = user is not null && value.IndexOf(Since) is > 0 and < 2 * Holder.TextLengthMax and var end
            && value[..end].IndexOf("\"pid\""u8) > 0
                ? value[..(end + Since.Length)]
                : default;
        var read = Parse(value.Length <= RecordedKeys.ValueBytesMax ? value : default, ReadWriter(user, lease));
        if (!beginning.IsEmpty && _recent.Count < ProcessesMax)
        {
            _recent.Add((beginning.ToArray(), read));
        }

        return read;
    }

    /// <summary>Forgets the processes, because they end, and their users can change the application.</summary>
    public void Tick() => _recent.Clear();

    private static Holder Parse(ReadOnlySpan<byte> value, Holder writer)
    {
        if (value is not [(byte)'{', ..] || StoredJson.Find(value, StoredJson.Default.HolderDocument) is not { Since: not null } described)
        {
            var proposal = Holder.Clean(Encoding.UTF8.GetString(value[..Math.Min(value.Length, 4 * Holder.TextLengthMax)]));
            return proposal.Length == 0 ? writer : writer with { Name = proposal, Value = proposal };
        }

        var (machine, process, pid) = (Holder.Clean(described.Host), Holder.Clean(described.Process), described.Pid ?? 0);
        return writer with { Name = $"{process} {pid} on {machine}", Host = machine, Process = process, Pid = pid };
    }
}

using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Watching;

/// <summary>The log messages of watches, with event ids 2100 to 2149.</summary>
internal static partial class WatchLog
{
    [LoggerMessage(2100, LogLevel.Critical, "watches ended: history could not be read, or an invariant broke")]
    public static partial void Failed(ILogger logger, Exception failure);

    [LoggerMessage(
        2101, LogLevel.Warning,
        "cancelled {Watchers} watches as compacted, because the events of revision {Revision} need more than {BytesMax} bytes of memory; "
        + "their clients have to read the keys again")]
    public static partial void RevisionTooLarge(ILogger logger, int watchers, long revision, long bytesMax);
}

using System.Collections.Concurrent;

namespace Coordination.Transport.Hosting;

/// <summary>
/// Finds the peers whose connections to this member lose frames again and again. That happens on a link that drops only large packets: a
/// new connection works until its first large frame. Thread-safe.
/// </summary>
internal sealed class RepeatedLosses(TimeProvider time)
{
    /// <summary>The time within which a second loss is no accident.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    /// <summary>About the time until the next connection loses frames and a ping finds that out.</summary>
    private static readonly TimeSpan Lasting = TimeSpan.FromSeconds(8);

    private readonly ConcurrentDictionary<MemberId, (long At, bool IsRepeated)> _last = new();

    /// <summary>Called when a ping has shown that connections of a peer have lost frames.</summary>
    public void OnLoss(MemberId sender) =>
        _last[sender] = (time.GetTimestamp(), _last.TryGetValue(sender, out var last) && time.GetElapsedTime(last.At) < Window);

    /// <summary>Returns whether the connections of a peer keep losing frames.</summary>
    public bool Continue(MemberId sender) =>
        _last.TryGetValue(sender, out var last) && last.IsRepeated && time.GetElapsedTime(last.At) < Lasting;
}

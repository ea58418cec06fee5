using Coordination.StateMachine.Mvcc;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Watching;

/// <summary>
/// Sends a revision with very many events, such as the end of a lease with many keys. It reads them from history one at a time, and keeps
/// only their encodings. If even those exceed <see cref="WatchHubOptions.RevisionBytesMax"/>, the watchers with the largest responses get
/// none of them. Only the hub's turn uses it.
/// </summary>
internal sealed class LargeRevisionSender(FanOut fanOut, IWatchEventEncoder encoder, WatchHubOptions options, ILogger logger)
{
    /// <summary>Filtered events take time but no memory. After this many visits, their watchers are refused, too.</summary>
    private const int FilteredMax = 10_000_000;

    /// <summary>The responses so far; null for a group that gets none.</summary>
    private readonly Dictionary<WatcherGroup, LargeResponse?> _responses = [];
    private readonly List<TouchedRange> _touched = [];

    /// <summary>Watchers without a response leave the index until the end, so that they cost nothing for the remaining events.</summary>
    private readonly List<Watcher> _skipped = [];
    private HashSet<Watcher> _refused = [];
    private long _memoryBytes;
    private long _filtered;

    /// <summary>Sends a revision to the receiving watchers of an index that need it.</summary>
    /// <returns>The watchers for which it is too large; null if it is compacted, and nothing was sent.</returns>
    public HashSet<Watcher>? Send(WatcherIndex index, StoreView view, long revision)
    {
        (_refused, _memoryBytes, _filtered) = ([], 0, 0);
        var isComplete = view.ReadRevision(revision, index.Watches, happened => Add(index, happened, view));
        _skipped.ForEach(index.Add);
        _skipped.Clear();
        foreach (var response in isComplete ? _responses.Values.OfType<LargeResponse>() : [])
        {
            if (response.Finish(revision, view.Revision) is { Count: > 0 } notices)
            {
                response.Watchers.ForEach(watcher => fanOut.SendEvents(watcher, notices));
            }
        }

        _responses.Clear();
        _responses.TrimExcess();
        fanOut.Stopped.Clear();
        if (isComplete && _refused.Count > 0)
        {
            WatchLog.RevisionTooLarge(logger, _refused.Count, revision, options.RevisionBytesMax);
        }

        return isComplete ? _refused : null;
    }

    private void Add(WatcherIndex index, KeyEvent happened, StoreView view)
    {
        byte[]? plain = null, withPrevious = null;
        var skipped = _skipped.Count;
        index.Touch([happened.Current.Key], _touched);
        foreach (var range in _touched)
        {
            foreach (var group in range.Watched.Groups)
            {
                if (FindOrAdd(group, happened.Current.ModRevision) is not { } response)
                {
                    _skipped.AddRange(group.Watchers);
                }
                else if (FanOut.Wants(group.Traits, happened))
                {
                    _memoryBytes -= response.MemoryBytes;
                    response.Add(group.Traits.HasFlag(WatcherTraits.WithPrevious)
                        ? withPrevious ??= encoder.Encode(happened, view.FindBefore(happened))
                        : plain ??= encoder.Encode(happened, null));
                    _memoryBytes += response.MemoryBytes;
                    KeepLimit();
                }
                else if (++_filtered > FilteredMax)
                {
                    Refuse(group, response);
                }
            }
        }

        _touched.Clear();
        for (; skipped < _skipped.Count; skipped++)
        {
            index.Remove(_skipped[skipped]);
        }
    }

    private LargeResponse? FindOrAdd(WatcherGroup group, long revision)
    {
        if (!_responses.TryGetValue(group, out var response))
        {
            var watchers = new List<Watcher>(group.Watchers.Length);
            watchers.AddRange(group.Watchers);
            watchers.RemoveAll(watcher => !watcher.IsReceiving || watcher.NextRevision > revision);
            response = watchers.Count > 0 ? new LargeResponse(watchers, group.Traits.HasFlag(WatcherTraits.MayFragment), options) : null;
            _responses.Add(group, response);
        }

        return response;
    }

    private void KeepLimit()
    {
        if (_memoryBytes <= options.RevisionBytesMax)
        {
            return;
        }

        // Frees a little more than needed, because sorting thousands of responses for each refusal would take seconds.
        var target = options.RevisionBytesMax - (options.RevisionBytesMax / 32);
        var bySize = _responses.OrderByDescending(static each => each.Value?.MemoryBytes ?? 0).ToList();
        foreach (var (group, largest) in bySize.TakeWhile(_ => _memoryBytes > target))
        {
            Refuse(group, largest!);
        }
    }

    private void Refuse(WatcherGroup group, LargeResponse response)
    {
        _responses[group] = null;
        _memoryBytes -= response.MemoryBytes;
        _refused.UnionWith(response.Watchers);
    }
}

using System.Runtime.InteropServices;

namespace Coordination.Api.Timelines.Recording;

/// <summary>Limits the keys that are followed at a time. An owner gets at most as many as stay free for others. Not thread-safe.</summary>
internal sealed class OpenKeyLimit(int keysMax)
{
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);
    private int _total;

    public bool TryTake(string owner)
    {
        ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(_counts, owner, out _);
        if (count >= keysMax - _total)
        {
            _ = count == 0 && _counts.Remove(owner);
            return false;
        }

        (count, _total) = (count + 1, _total + 1);
        return true;
    }

    public void Return(string owner, int count)
    {
        _total -= count;
        _ = (CollectionsMarshal.GetValueRefOrAddDefault(_counts, owner, out _) -= count) == 0 && _counts.Remove(owner);
    }
}

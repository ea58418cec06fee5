namespace Coordination.Orleans;

/// <summary>
/// Finds the storages of a silo that have the same keys. They can share them while each state of a grain is in only one of them, and
/// adding their names to the keys would hide existing states. Thread-safe.
/// </summary>
internal sealed class SharedStateKeys
{
    private readonly Lock _lock = new();
    private readonly List<ProviderStore> _storages = [];

    /// <summary>Returns a number that is equal for storages with the same keys, also if each has its own client.</summary>
    public int Add(ProviderStore keys)
    {
        lock (_lock)
        {
            _storages.Add(keys);
            return _storages.FindIndex(other => AreSame(other, keys));
        }
    }

    private static bool AreSame(ProviderStore one, ProviderStore other) =>
        $"{one.Client.Root.Prefix}{one.Prefix}" == $"{other.Client.Root.Prefix}{other.Prefix}"
        && one.Client.Endpoints.Intersect(other.Client.Endpoints).Any();
}

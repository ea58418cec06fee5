namespace Coordination.Recipes;

/// <summary>
/// Finds the registrations that a restore has brought back at an address that another service took after the backup. They stay in the
/// store until their leases expire, and would lead to that service. Only the writer of a <see cref="RegistryCopy"/> calls it.
/// </summary>
internal sealed class RevivedKeys(TimeProvider time)
{
    private (long Revision, long Timestamp) _seen;
    private HashSet<(Key Key, long ModRevision)> _revived = [];

    /// <summary>Examines a change before it is applied.</summary>
    /// <param name="change">The change.</param>
    /// <param name="before">The state before it.</param>
    /// <param name="read">Returns the instance in a key; null if it has none.</param>
    public void Observe(PrefixChange change, RegistryState before, Func<KeyValue, ServiceInstance?> read)
    {
        if (_seen.Revision > 0 && RevisionLeap.IsLeap(change.Revision - _seen.Revision, time.GetElapsedTime(_seen.Timestamp)))
        {
            var isTaken = ReusedAddresses.TakenIn(before);
            _revived =
            [
                .. from key in change.Keys.KeyValues
                   where key.Lease != LeaseId.None && key.CreateRevision <= _seen.Revision && read(key) is { } old && isTaken(old)
                   select (key.Key, key.ModRevision),
            ];
        }

        _seen = (change.Revision, time.GetTimestamp());
    }

    /// <summary>Returns whether to leave a key out. One that was written again has a running owner.</summary>
    public bool Contains(KeyValue key) => _revived.Contains((key.Key, key.ModRevision));
}

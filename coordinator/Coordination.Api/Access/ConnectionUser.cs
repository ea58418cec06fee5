namespace Coordination.Api.Access;

/// <summary>
/// The user that has signed in on a connection with HTTP Basic. Its next requests skip the <see cref="GuessLimit"/>, so guesses from the
/// same address do not delay its renewals. Thread-safe.
/// </summary>
internal sealed class ConnectionUser
{
    private volatile string? _name;
    private volatile bool _hasGuessed;

    /// <summary>Returns the instance in the items of a connection; null for a request without a connection.</summary>
    public static ConnectionUser? Of(IDictionary<object, object?>? items)
    {
        if (items is null)
        {
            return null;
        }

        lock (items)
        {
            items.TryGetValue(typeof(ConnectionUser), out var known);
            return (ConnectionUser)(known ?? (items[typeof(ConnectionUser)] = new ConnectionUser()));
        }
    }

    public void OnSignedIn(string name) => _name = name;

    /// <summary>Returns whether a request is signed in. One other password ends that, because a balancer can share connections.</summary>
    public bool TryResume(string name, bool isPasswordKnown)
    {
        if (name != _name)
        {
            return false;
        }

        if (!isPasswordKnown)
        {
            _hasGuessed = true;
        }

        return !_hasGuessed;
    }
}

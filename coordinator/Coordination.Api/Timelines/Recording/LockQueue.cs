namespace Coordination.Api.Timelines.Recording;

/// <summary>The holders and waiters of a lock or an election, in the order of their tokens. Only the keeper's thread uses it.</summary>
internal sealed class LockQueue(string name)
{
    private readonly List<Claim> _claims = [];

    public string Name => name;

    public bool IsEmpty => _claims.Count == 0;

    /// <summary>Gets or sets the lease of the candidate that has accepted a handover, in hexadecimal digits; null for none.</summary>
    public string? Successor { get; set; }

    /// <summary>Gets or sets a value that indicates whether the recorder lists it as recently empty.</summary>
    public bool WasEmptied { get; set; }

    public bool IsFirst(Claim claim) => _claims[0] == claim;

    public Claim? Find(long lease) => _claims.Find(claim => claim.Lease == lease);

    public void Add(Claim claim)
    {
        var position = _claims.Count;
        while (position > 0 && _claims[position - 1].Token > claim.Token)
        {
            position--;
        }

        _claims.Insert(position, claim);
    }

    public Claim? Remove(long token, long lease)
    {
        for (var i = 0; i < _claims.Count; i++)
        {
            if (_claims[i] is var claim && claim.Token == token && claim.Lease == lease)
            {
                _claims.RemoveAt(i);
                return claim;
            }
        }

        return null;
    }

    /// <summary>Removes the claims after a token.</summary>
    public List<Claim> RemoveAfter(long token)
    {
        var later = _claims.FindAll(claim => claim.Token > token);
        _claims.RemoveRange(_claims.Count - later.Count, later.Count);
        return later;
    }

    /// <summary>Opens the holds of those whose turn it is: the first, and the readers before the first writer.</summary>
    public void Promote(RecordWriter writer)
    {
        for (var i = 0; i < _claims.Count && (i == 0 || (_claims[0].IsReader && _claims[i].IsReader)); i++)
        {
            if (!_claims[i].IsBlocked)
            {
                Hold(_claims[i], writer);
            }
        }
    }

    public void Hold(Claim claim, RecordWriter writer) =>
        claim.Hold ??= writer.Open(name, RecordKind.Hold, claim.Token, claim.Holder, claim.Lease);

    /// <summary>A key in the queue.</summary>
    internal sealed class Claim(long token, long lease, Holder holder, string owner, bool isReader)
    {
        public long Token => token;

        public long Lease => lease;

        /// <summary>Gets whose limit of open keys it counts for.</summary>
        public string Owner => owner;

        public bool IsReader => isReader;

        public Holder Holder { get; set; } = holder;

        /// <summary>Gets or sets a value that indicates whether it also waits for keys outside of the queue.</summary>
        public bool IsBlocked { get; set; }

        /// <summary>Gets or sets a value that indicates whether it has waited, and has not yet confirmed that it has the lock.</summary>
        public bool IsUnconfirmed { get; set; }

        /// <summary>Gets or sets its record; null while it waits.</summary>
        public OpenRecord? Hold { get; set; }
    }
}

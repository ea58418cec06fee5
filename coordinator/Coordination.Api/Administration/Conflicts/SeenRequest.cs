namespace Coordination.Api.Administration.Conflicts;

/// <summary>The kinds of requests that a new partition can break.</summary>
internal enum SeenKind
{
    /// <summary>A read of one key, whose header can serve as the revision of other keys.</summary>
    KeyRead,

    /// <summary>A range at a revision, such as the second page of a list.</summary>
    RangeAtRevision,

    /// <summary>A deletion of a range.</summary>
    Deletion,

    /// <summary>A range in a transaction.</summary>
    TxnRange,

    /// <summary>Two keys of one transaction.</summary>
    TxnKeys,
}

/// <summary>A request of a client.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Key">The first key.</param>
/// <param name="Other">The end of the range, the second key of a transaction, or empty.</param>
internal sealed record SeenRequest(SeenKind Kind, byte[] Key, byte[] Other);

namespace Coordination.Api.Applications;

/// <summary>How far a small write may exceed the budgets <c>bytes</c> and <c>history</c>, in quarters.</summary>
internal enum Reserve
{
    None = 0,

    /// <summary>Any write with a lease or a deletion. The entries of a cache can fill this part.</summary>
    Leased = 1,

    /// <summary>The writes of locks, elections, registrations, jobs and queue consumers.</summary>
    Session = 2,
}

namespace Coordination.Formats;

/// <summary>Reads the parts of a <see cref="WorkloadState"/> as some user. Methods throw <see cref="NotCheckedException"/>.</summary>
internal interface IWorkloadSource
{
    /// <summary>Lists the services. It may leave out those without a problem.</summary>
    Task<IReadOnlyList<ServiceSummary>> ListServicesAsync();

    /// <summary>Lists the queues that have dead letters.</summary>
    Task<IReadOnlyList<(string Queue, long Dead)>> ListDeadLettersAsync();

    /// <summary>Lists the elections that the user may read, and that have enough abnormal endings to be reported.</summary>
    Task<IReadOnlyList<UnstableElection>> ListUnstableElectionsAsync();

    /// <summary>Lists the prefixes that the user may read, for a user who may not read all keys.</summary>
    Task<IReadOnlyList<string>> ListReadablePrefixesAsync();

    /// <summary>Reads the first keys with a prefix.</summary>
    Task<IReadOnlyList<StoredKey>> ReadAsync(string prefix, int limit);
}

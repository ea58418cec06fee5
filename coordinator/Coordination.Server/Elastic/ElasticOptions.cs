namespace Coordination.Server.Elastic;

/// <summary>The options of a process in a cluster that chooses its members itself.</summary>
/// <param name="FindSeeds">Returns peer URLs at which members may run.</param>
/// <param name="Voters">The number of members, if there are enough processes.</param>
/// <param name="ReplaceAfter">The time after which a member that does not respond is lost.</param>
internal sealed record ElasticOptions(Func<CancellationToken, Task<IEnumerable<Uri>>> FindSeeds, int Voters, TimeSpan ReplaceAfter)
{
    /// <summary>Gets the name of this process's machine; empty if it is unknown.</summary>
    public string Machine { get; init; } = string.Empty;
}

namespace Coordination.Recipes;

/// <summary>Settings of a leader service that was added with <c>services.AddLeaderService</c>; configuration can fill them.</summary>
public sealed class LeaderServiceSettings
{
    private readonly string _generatedProposal = UniqueId.Next();

    /// <summary>Gets or sets the name of the election. Services with the same election compete for one leadership.</summary>
    /// <value>The default is null: the name of the service, after <c>elections/</c> unless it has that prefix.</value>
    public string? Election { get; set; }

    /// <summary>Gets or sets the text by which observers of the election recognise this candidate.</summary>
    /// <value>
    /// The default is a unique name that begins with the machine's name, such as <c>web-1-3f9c0a7be215-1</c>. With
    /// <c>WithLeaderElection</c>, the id of the instance takes its place.
    /// </value>
    public string Proposal { get => field ?? _generatedProposal; set; }

    /// <inheritdoc cref="ElectionOptions.TimeToLive"/>
    public TimeSpan TimeToLive { get; set; } = ElectionOptions.Default.TimeToLive;

    /// <inheritdoc cref="ElectionOptions.Priority"/>
    public int Priority { get; set; }

    /// <inheritdoc cref="LeaderServiceOptions.StopMargin"/>
    public TimeSpan StopMargin { get; set; } = LeaderServiceOptions.Default.StopMargin;

    /// <inheritdoc cref="LeaderServiceOptions.RetryDelay"/>
    public TimeSpan RetryDelay { get; set; } = LeaderServiceOptions.Default.RetryDelay;

    /// <summary>
    /// Gets or sets how long a leader that resigns waits for its running requests, with <c>WithLeaderElection</c>. New requests wait in
    /// this time, so keep it below the 5 seconds after which they fail.
    /// </summary>
    /// <value>The default is 2 seconds.</value>
    public TimeSpan HandoverTimeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Gets a value that indicates whether the proposal is the default of this release or of earlier ones.</summary>
    internal bool HasDefaultProposal => Proposal == _generatedProposal || Proposal == Environment.MachineName;
}

namespace Coordination.Site.Tests.Applications.Mixed;

/// <summary>The name of a lock or an election, as Node and Python use it.</summary>
internal sealed record QueueName(string Name, bool IsElection)
{
    /// <summary>Gets the name that <c>etcdctl</c> and the recipes use.</summary>
    public string FullName => $"{(IsElection ? "elections" : "locks")}/{Name}";
}

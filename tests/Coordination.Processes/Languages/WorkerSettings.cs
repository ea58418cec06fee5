namespace Coordination.Processes.Languages;

/// <summary>The options of a worker's client. Times are in seconds, and certificates are the paths of PEM files.</summary>
public sealed record WorkerSettings(
    IReadOnlyList<string> Endpoints, int Ttl = 15, int Timeout = 30, string? User = null, string? Password = null, string? Ca = null,
    string? Cert = null, string? Key = null, int AttemptTimeout = 3, string? SessionDirectory = null);

/// <summary>A command for a worker. Those that refer to an earlier command have its id as their name.</summary>
public sealed record WorkerCommand(string Id, string Operation, string Name, string Value);

public enum Language
{
    DotNet,
    Node,
    Python,
}

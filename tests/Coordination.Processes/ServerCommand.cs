namespace Coordination.Processes;

/// <summary>An executable that takes etcd's flags. <see cref="Runner"/> can start it through another program.</summary>
public sealed record ServerCommand(string Executable)
{
    /// <summary>Gets this project's server.</summary>
    public static ServerCommand Coordinator => new(CoordinatorExecutable.Find());

    /// <summary>Gets the build of this project's server that has a silo, whichever build the other tests use.</summary>
    public static ServerCommand WithSilo => new(CoordinatorExecutable.FindOrdinary());

    /// <summary>A program that becomes the one that its arguments end with.</summary>
    public IReadOnlyList<string> Runner { get; init; } = [];

    /// <summary>Gets additional environment variables.</summary>
    public Dictionary<string, string> Variables { get; init; } = [];

    /// <summary>Returns the command of a kind of server. Installs etcd if it is missing.</summary>
    public static async Task<ServerCommand> Find(ServerKind kind, CancellationToken cancellationToken) => kind switch
    {
        ServerKind.Etcd => new(await DebianPackage.Require("etcd-server", command: "etcd", cancellationToken)),
        ServerKind.Grains => WithSilo,
        _ => Coordinator,
    };
}

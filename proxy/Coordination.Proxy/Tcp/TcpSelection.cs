namespace Coordination.Proxy;

/// <summary>The instances of a <see cref="TcpRoute"/>: <c>SERVICE[/role=ROLE][/port=NAME]</c>. Names of services have no slash.</summary>
/// <param name="Service">The name of the service.</param>
/// <param name="Role">The role; null for that of the service.</param>
/// <param name="Port">The name of the port; null for the main one.</param>
internal sealed record TcpSelection(string Service, InstanceRole? Role = null, string? Port = null)
{
    public const string Rule = "After the service, write /role=leader, /role=follower, /role=any or /port=NAME.";

    /// <summary>Returns null for an invalid text.</summary>
    public static TcpSelection? Find(string text)
    {
        var parts = text.Split('/');
        var selection = parts[0].Length > 0 ? new TcpSelection(parts[0]) : null;
        foreach (var part in parts.Skip(1))
        {
            selection = (selection, part.Split('=')) switch
            {
                ({ Role: null }, ["role", var name]) when ServiceLeader.FindRole(name) is { } role => selection with { Role = role },
                ({ Port: null }, ["port", var name]) when NamedPorts.IsName(name) => selection with { Port = name },
                _ => null,
            };
        }

        return selection;
    }
}

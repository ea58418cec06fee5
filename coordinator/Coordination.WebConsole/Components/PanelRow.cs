namespace Coordination.WebConsole.Components;

/// <summary>A line of a <see cref="Panel"/>.</summary>
/// <param name="Kind">The kind, as that of a <see cref="StateChip"/>.</param>
/// <param name="Name">The name of the service, lock, job or route.</param>
/// <param name="Text">Its state.</param>
/// <param name="Page">The page with the details.</param>
public sealed record PanelRow(string Kind, string Name, string Text, string Page);

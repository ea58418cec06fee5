using Coordination.Server;

namespace Coordination.Tool.Dev;

/// <summary>The configuration of dev mode.</summary>
/// <param name="Node">The options of the store.</param>
/// <param name="KeepsData">Whether the user named a data directory. Otherwise the store gets a temporary one.</param>
/// <param name="ProxyUrls">The URLs that the proxy listens on.</param>
/// <param name="RunsDemo">Whether the demo runs.</param>
internal sealed record DevOptions(NodeOptions Node, bool KeepsData, IReadOnlyList<Uri> ProxyUrls, bool RunsDemo);

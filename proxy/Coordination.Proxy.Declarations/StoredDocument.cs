namespace Coordination.Proxy;

/// <summary>A readable version of the configuration document.</summary>
/// <param name="Version">Its number.</param>
/// <param name="Text">Its text.</param>
/// <param name="Key">Its key prefix; null in state files of older versions of the proxy.</param>
internal sealed record StoredDocument(long Version, string Text, string? Key = null);

/// <summary>The newest version of the configuration document, which is unreadable and not in force.</summary>
/// <param name="Version">Its number; 0 if the document's state does not say which version applies.</param>
/// <param name="Key">Its key prefix.</param>
/// <param name="Reason">The error and how to fix it.</param>
internal sealed record UnreadableDocument(long Version, string Key, string Reason);

namespace Coordination.Formats;

/// <summary>A part of the state cannot be read. The message is the reason, as the end of a sentence.</summary>
internal sealed class NotCheckedException(string reason) : Exception(reason)
{
    public const string NoPermission = "the user may not read them";
    public const string NotSupported = "the server does not have this call";
    public const string NoResponse = "the server did not return them";
    public const string NoLeader = "the cluster has no leader";
}

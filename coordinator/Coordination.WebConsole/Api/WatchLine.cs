namespace Coordination.WebConsole.Api;

/// <summary>A line in the response of <c>/v3/watch</c>.</summary>
internal sealed class WatchLine
{
    public WatchResponse? Result { get; set; }

    public ErrorBody? Error { get; set; }
}

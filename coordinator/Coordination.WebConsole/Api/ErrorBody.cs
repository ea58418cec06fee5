namespace Coordination.WebConsole.Api;

internal sealed class ErrorBody
{
    public int Code { get; set; }

    public string Message { get; set; } = string.Empty;
}

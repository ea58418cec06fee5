namespace Coordination.Proxy;

/// <summary>An error response of the proxy itself; <see cref="ErrorResponses"/> writes it.</summary>
/// <param name="Status">The status code.</param>
/// <param name="Error">The error type, one of <see cref="ProxyError"/>.</param>
/// <param name="Text">What happened, in one sentence. It contains nothing that the client sent.</param>
internal sealed record ErrorResponse(int Status, string Error, string Text)
{
    /// <summary>Sets the response of a request.</summary>
    public static void Set(HttpContext context, int status, string error, string text)
    {
        context.Response.StatusCode = status;
        context.Features.Set(new ErrorResponse(status, error, text));
    }

    /// <summary>Returns the response that was set for a request, even if the client has left and cannot get it; otherwise null.</summary>
    public static ErrorResponse? FindSet(HttpContext context) =>
        context.Features.Get<ErrorResponse>() is { } answer && answer.Status == context.Response.StatusCode
        && InstanceResponse.Find(context) is null
            ? answer
            : null;

    /// <summary>Returns the proxy's own response to a request; null if an instance responded, or if the response has started.</summary>
    public static ErrorResponse? Find(HttpContext context)
    {
        var response = context.Response;
        if (response.HasStarted || context.RequestAborted.IsCancellationRequested)
        {
            return null;
        }

        return context.Features.Get<ErrorResponse>() is { } answer && answer.Status == response.StatusCode ? answer
            : InstanceResponse.Find(context) is { } sent && sent.Status == response.StatusCode ? null
            : ForwarderErrorResponses.Find(context);
    }
}

/// <summary>Marks a request to which the proxy has sent its own response. The status on the wire is 200 for gRPC.</summary>
internal sealed record WrittenError(ErrorResponse Response);

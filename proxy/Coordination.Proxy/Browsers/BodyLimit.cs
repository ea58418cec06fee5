namespace Coordination.Proxy;

/// <summary>
/// Refuses a request whose declared length exceeds the route's limit, before an instance gets it. YARP and the server enforce the same
/// limit for bodies without a length.
/// </summary>
internal sealed class BodyLimit(long bytesMax, RequestDelegate next)
{
    public const string Text = "The body of the request is larger than this route allows.";

    public Task InvokeAsync(HttpContext context)
    {
        if (context.Request.ContentLength is not { } length || length <= bytesMax)
        {
            return next(context);
        }

        ErrorResponse.Set(context, StatusCodes.Status413PayloadTooLarge, ProxyError.RequestDenied, Text);
        return Task.CompletedTask;
    }
}

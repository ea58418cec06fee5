namespace Coordination.Proxy;

/// <summary>
/// Changes 404 to 503 while a registry or the configuration document is not loaded yet: the route may appear in a moment, but clients and
/// caches treat 404 as final. Any thread.
/// </summary>
internal sealed class RegistryReadiness(AppliedConfig applied, ServiceFailures failures) : IStartupFilter
{
    private const string RetryAfterSeconds = "1";

    private static readonly ErrorResponse Answer = new(
        StatusCodes.Status503ServiceUnavailable, ProxyError.DestinationUnavailable, "The service registry is not loaded yet.");

    public bool IsReady => applied.Complete.IsCompleted;

    /// <inheritdoc/>
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(InvokeAsync);
        next(application);
    };

    /// <summary>The middleware around everything that can respond.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next) => IsReady ? next(context) : AnswerAsync(context, next);

    private async Task AnswerAsync(HttpContext context, RequestDelegate next)
    {
        await next(context);
        if (context.Response is { HasStarted: false, StatusCode: StatusCodes.Status404NotFound } && context.GetEndpoint() is null)
        {
            context.Response.StatusCode = Answer.Status;
            context.Response.Headers.RetryAfter = RetryAfterSeconds;

            // During an ordinary start, nothing is known yet, and /readyz says so.
            if (applied.First.IsCompleted)
            {
                failures.CountError(ServiceFailures.NoService, $"status {Answer.Status} from the proxy: {Answer.Text}");
            }

            await ErrorResponses.WriteAsync(context, Answer);
        }
    }
}

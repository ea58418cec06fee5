namespace Coordination.Proxy;

/// <summary>Warns once if the document has automatic certificates, but this proxy has no secret keys.</summary>
internal sealed partial class MissingKeyWarning(AppliedConfig applied, ILogger<MissingKeyWarning> logger) : BackgroundService
{
    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await applied.Changed.WaitUntilAsync(() => applied.Plan.Certificates is not null, stoppingToken);
        Log.NoKeys(logger);
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7520, Level = LogLevel.Warning,
            Message = "the document has 'certificates', but without --secret-key-file this proxy neither uses them nor answers challenges")]
        public static partial void NoKeys(ILogger logger);
    }
}

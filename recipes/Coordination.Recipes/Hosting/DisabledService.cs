using Coordination.Client.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>Replaces a registration, leader service, job or consumer in a host whose configuration turns them off.</summary>
internal sealed partial class DisabledService(ILogger logger, string name) : IHostedService
{
    private const string Setting = $"Coordination:{SettingsReader.RunHostedServices}";

    /// <exception cref="InvalidOperationException">The setting is neither true nor false.</exception>
    public static bool Applies(IServiceProvider services) => services.GetService<IConfiguration>()?[Setting] switch
    {
        null or "" => false,
        var text when bool.TryParse(text, out var runs) => !runs,
        var text => throw new InvalidOperationException($"{Setting} is '{text}'. Write true or false."),
    };

    public Task StartAsync(CancellationToken cancellationToken)
    {
        LogDisabled(logger, name);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(7690, LogLevel.Warning, "'{Name}' does not run, because " + Setting + " is false.")]
    private static partial void LogDisabled(ILogger logger, string name);
}

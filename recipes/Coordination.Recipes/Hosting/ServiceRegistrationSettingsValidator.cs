using Microsoft.Extensions.Options;

namespace Coordination.Recipes;

/// <summary>Rejects invalid settings of an instance when the host starts, with a message for each error.</summary>
internal sealed class ServiceRegistrationSettingsValidator(IServiceProvider services) : IValidateOptions<ServiceRegistrationSettings>
{
    private const int PortMax = 65535;

    public ValidateOptionsResult Validate(string? name, ServiceRegistrationSettings options)
    {
        List<string> errors = [];
        if (string.IsNullOrWhiteSpace(options.Address) && !WebServer.Exists(services))
        {
            errors.Add($"{nameof(options.Address)} is missing: set the host name or IP address by which callers reach this instance.");
        }

        foreach (var (setting, text) in new[] { (nameof(options.Service), options.Service ?? name), (nameof(options.Id), options.Id) })
        {
            if (text is not null && (text.Length == 0 || text.Contains('/', StringComparison.Ordinal)))
            {
                errors.Add($"{setting} is '{text}', but must not be empty or contain a slash.");
            }
        }

        if (options.Port is < 0 or > PortMax)
        {
            errors.Add($"{nameof(options.Port)} is {options.Port}, which is not between 0 and {PortMax}.");
        }

        if (NamedPorts.FindError(options.Ports) is { } error)
        {
            errors.Add(error);
        }

        if (options.Weight < 0)
        {
            errors.Add($"{nameof(options.Weight)} is {options.Weight}, which is below 0.");
        }

        string?[] durations =
        [
            SettingErrors.OfTimeToLive(nameof(options.TimeToLive), options.TimeToLive),
            SettingErrors.OfDelay(nameof(options.DrainTime), options.DrainTime),
            SettingErrors.OfDelay(nameof(options.DrainTimeout), options.DrainTimeout),
            options.DeregisterCriticalAfter is { } limit
                ? Durations.FindError(nameof(options.DeregisterCriticalAfter), limit, TimeSpan.Zero, TimeSpan.MaxValue)
                : null,
        ];
        errors.AddRange(durations.OfType<string>());
        return errors.Count == 0
            ? ValidateOptionsResult.Success
            : ValidateOptionsResult.Fail($"Service registration '{name}': {string.Join(' ', errors)}");
    }
}

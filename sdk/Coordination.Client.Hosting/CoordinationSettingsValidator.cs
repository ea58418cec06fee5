using System.Security.Cryptography;
using Microsoft.Extensions.Options;

namespace Coordination.Client.Hosting;

/// <summary>Rejects invalid settings, with a message for each error.</summary>
internal sealed class CoordinationSettingsValidator : IValidateOptions<CoordinationSettings>
{
    public ValidateOptionsResult Validate(string? name, CoordinationSettings options)
    {
        List<string> errors = [];
        try
        {
            errors.AddRange(ClientOptionsFactory.Create(options).FindErrors());
        }
        catch (Exception unreadable) when (unreadable is IOException or CryptographicException or UnauthorizedAccessException)
        {
            errors.Add($"{nameof(CoordinationSettings.Tls)}: {unreadable.Message}");
        }

        if (options.Tls is { KeyFile: not null, CertificateFile: null })
        {
            errors.Add($"{nameof(CoordinationSettings.Tls)}: a key without a certificate.");
        }

        errors.AddRange(
            from setting in DayLongSettings.Find(options)
            where errors.Any(error => error.StartsWith(setting.Name, StringComparison.Ordinal))
            select setting.Advice);
        var title = $"{nameof(CoordinationSettings)}{(string.IsNullOrEmpty(name) ? "" : $" '{name}'")}";
        return errors.Count == 0
            ? ValidateOptionsResult.Success
            : ValidateOptionsResult.Fail($"{title}: {string.Join(' ', errors.Concat(options.Misspelt))}");
    }
}

using Microsoft.Extensions.Options;

namespace Coordination.ServiceDiscovery;

/// <summary>Stops the start of a host with invalid options.</summary>
internal sealed class DiscoveryOptionsValidator : IValidateOptions<CoordinationServiceDiscoveryOptions>
{
    /// <inheritdoc/>
    public ValidateOptionsResult Validate(string? name, CoordinationServiceDiscoveryOptions options)
    {
        List<string> errors = [.. options.Sites.SelectMany(static site => site.Client.FindErrors(), Describe)];
        if (options.Sites.Any(static site => string.IsNullOrEmpty(site.Name))
            || options.Sites.DistinctBy(static site => site.Name).Count() < options.Sites.Count)
        {
            errors.Add("Each site needs its own name.");
        }

        if (options.StaleKeep < TimeSpan.Zero || options.StaleKeep > SiteSet.StaleKeepMax)
        {
            errors.Add($"{nameof(options.StaleKeep)} is {options.StaleKeep}: it must be from zero to a day.");
        }

        if (options.SiteReturnTime < TimeSpan.Zero)
        {
            errors.Add($"{nameof(options.SiteReturnTime)} is {options.SiteReturnTime}: it must not be negative.");
        }

        if (options.StateFile is { Length: > 0 } file
            && (Directory.Exists(file) || !Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(file)))))
        {
            errors.Add($"{nameof(options.StateFile)} is '{file}': it must name a file in an existing folder.");
        }

        return errors.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(errors);
    }

    private static string Describe(DiscoverySite site, string error) => $"The site '{site.Name}': {error}";
}

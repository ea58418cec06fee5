using Microsoft.Extensions.Options;

namespace Coordination.Recipes;

/// <summary>Rejects invalid settings of a sharded service when the host starts, with a message for each error.</summary>
internal sealed class ShardedServiceSettingsValidator : IValidateOptions<ShardedServiceSettings>
{
    public ValidateOptionsResult Validate(string? name, ShardedServiceSettings options) => SettingErrors.Combine(
        $"Sharded service '{name}'",
        options.Shards is < 1 or > ShardedServiceSettings.ShardsMax
            ? $"{nameof(options.Shards)} is {options.Shards}: choose a number from 1 to {ShardedServiceSettings.ShardsMax}."
            : null,
        SettingErrors.OfTimeToLive(nameof(options.TimeToLive), options.TimeToLive)
            ?? LeaderService.FindMarginError(options.StopMargin, options.TimeToLive),
        SettingErrors.OfDelay(nameof(options.RetryDelay), options.RetryDelay));
}

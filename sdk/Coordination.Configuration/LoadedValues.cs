using System.Security.Cryptography;
using Coordination.Certificates;

namespace Coordination.Configuration;

/// <summary>The values of a source.</summary>
/// <param name="Stored">The values as the store has them. The cache file gets these, so secrets stay encrypted on disk.</param>
/// <param name="Plain">The values for the application.</param>
internal sealed record LoadedValues(Dictionary<string, string?> Stored, Dictionary<string, string?> Plain)
{
    /// <summary>Decrypts the secret values. The key file is read each time, so new keys need no restart.</summary>
    /// <param name="stored">The stored values.</param>
    /// <param name="keyFile">The key file; null to leave secret values encrypted.</param>
    /// <param name="problems">Receives a problem if values stay encrypted.</param>
    /// <exception cref="CryptographicException">A value cannot be decrypted.</exception>
    public static LoadedValues Decrypt(Dictionary<string, string?> stored, string? keyFile, ICollection<string> problems)
    {
        string[] secrets = [.. stored.Keys.Where(name => SecretKeys.IsEncrypted(stored[name]))];
        Dictionary<string, string?> plain = new(stored, StringComparer.OrdinalIgnoreCase);
        if (keyFile is null)
        {
            if (secrets.Length > 0)
            {
                problems.Add($"Set {nameof(CoordinationConfigurationSource.SecretKeyFile)} to decrypt {string.Join(", ", secrets)}.");
            }

            return new LoadedValues(stored, plain);
        }

        SecretKeys? keys = null;
        foreach (var name in secrets)
        {
            try
            {
                keys ??= SecretKeys.Read(keyFile);
                plain[name] = keys.Decrypt(stored[name]!, SecretKeys.Configuration);
            }
            catch (Exception failure) when (PemFiles.IsUnreadable(failure))
            {
                throw new CryptographicException($"The setting {name} cannot be decrypted. {failure.Message}", failure);
            }
        }

        return new LoadedValues(stored, plain);
    }
}

using Coordination.Client.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Coordination.Configuration;

/// <summary>Where the configuration is, and how it is followed.</summary>
public sealed class CoordinationConfigurationSource : IConfigurationSource
{
    /// <summary>Gets the client addresses of the cluster.</summary>
    public IList<string> Endpoints { get; } = [];

    /// <summary>Gets or sets a function that creates the client, for users and TLS; null to use <see cref="Endpoints"/>.</summary>
    public Func<CoordinationClient>? CreateClient { get; set; }

    /// <summary>
    /// Gets or sets the prefix of the keys. <c>app/database/host</c> becomes <c>database:host</c> with the prefix <c>app/</c>. If a
    /// <see cref="ConfigurationDocument"/> with the name <c>app</c> exists, the settings in its current version are included, and override
    /// single keys.
    /// </summary>
    public string Prefix { get; set; } = "config/";

    /// <summary>Gets the labels of this instance, which select the version of a document during a gray release.</summary>
    public IDictionary<string, string> Labels { get; } = new Dictionary<string, string>();

    /// <summary>
    /// Gets or sets the id under which the loaded version of a document is reported while changes are followed; null for no reports. See
    /// <see cref="ConfigurationDocument.InstanceId"/>.
    /// </summary>
    public string? InstanceId { get; set; }

    /// <summary>Gets or sets the key of a JSON document to read in place of single keys; null for none.</summary>
    public string? Document { get; set; }

    /// <summary>
    /// Gets or sets a file for the last known values. The application starts with them while the cluster does not answer.
    /// </summary>
    public string? CacheFile { get; set; }

    /// <summary>
    /// Gets or sets the file with the keys that decrypt the values from <c>coordctl secret encrypt</c>; null to leave them encrypted. If a
    /// value cannot be decrypted, the known values stay in use; without any, loading throws a
    /// <see cref="System.Security.Cryptography.CryptographicException"/>.
    /// </summary>
    public string? SecretKeyFile { get; set; }

    /// <summary>Gets or sets <see cref="CacheFile"/>.</summary>
    [Obsolete("Use CacheFile.")]
    public string? BackupFile { get => CacheFile; set => CacheFile = value; }

    /// <summary>Gets or sets a value that indicates whether the application starts without values if nothing can be read.</summary>
    public bool IsOptional { get; set; }

    /// <summary>Gets or sets a value that indicates whether changes are loaded while the application runs.</summary>
    public bool ReloadOnChange { get; set; } = true;

    /// <summary>
    /// Gets or sets a function that gets the reasons why values could not be loaded or used, such as a value that an option cannot have.
    /// The known values stay in use.
    /// </summary>
    /// <value>The default writes them to the log of the client, or to the standard error output if it has none.</value>
    public Action<Exception>? OnReloadException { get; set; }

    /// <summary>
    /// Uses the addresses, the user, the TLS files and the namespace of a section, as <c>services.AddCoordination</c> does.
    /// </summary>
    /// <param name="settings">The section, usually <c>Coordination</c>. It cannot come from the cluster itself.</param>
    /// <exception cref="OptionsValidationException">A setting is invalid. The message has every error.</exception>
    public void UseSettings(IConfiguration settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        var options = ClientOptionsFactory.Read(settings);
        CreateClient = () => new CoordinationClient(options);
    }

    /// <inheritdoc/>
    public IConfigurationProvider Build(IConfigurationBuilder builder) => new CoordinationConfigurationProvider(this);
}

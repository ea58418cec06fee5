using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coordination.DataProtection;

/// <summary>Configures ASP.NET Core Data Protection.</summary>
public static class CoordinationDataProtectionBuilderExtensions
{
    /// <summary>
    /// Keeps the key ring in the store, so that all instances of an application can read each other's cookies. Needs a registered
    /// <see cref="CoordinationClient"/>. The keys are not encrypted: restrict who may read them, or add a <c>ProtectKeysWith</c> method.
    /// If the store loses its data, running instances write the keys again.
    /// </summary>
    /// <param name="builder">The builder.</param>
    /// <param name="prefix">The beginning of the names in the store.</param>
    public static IDataProtectionBuilder PersistKeysToCoordination(this IDataProtectionBuilder builder, string prefix = "data-protection/")
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddSingleton<IConfigureOptions<KeyManagementOptions>>(services =>
        {
            var repository = new CoordinationXmlRepository(services.GetRequiredService<CoordinationClient>().Root, prefix);
            return new ConfigureOptions<KeyManagementOptions>(options => options.XmlRepository = repository);
        });
        builder.Services.AddSingleton<IHostedService>(services => new KeyRingKeeper(
            services.GetRequiredService<CoordinationClient>().Root, prefix, services.GetRequiredService<ILogger<KeyRingKeeper>>()));
        return builder;
    }
}

using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;

namespace Coordination.Orleans.Tests.Embedded;

/// <summary>Shorthands for the services of a silo or an Orleans client.</summary>
internal static class SiloHosts
{
    public static T Get<T>(this IHost host)
        where T : notnull => host.Services.GetRequiredService<T>();

    public static T GetGrain<T>(this IHost host, string key)
        where T : IGrainWithStringKey => host.Get<IGrainFactory>().GetGrain<T>(key);
}

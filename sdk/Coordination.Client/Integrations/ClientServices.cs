using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Client;

/// <summary>Adds the services that belong to a host's client. Each way to register a client calls it.</summary>
internal abstract class ClientServices
{
    /// <summary>That package depends on this one, and is optional. The trimmer keeps a type whose name is a constant.</summary>
    private const string Recipes = "Coordination.Recipes.RecipeServices, Coordination.Recipes";

    /// <summary>Adds the services for the client with a key; null for the default client.</summary>
    public static void AddTo(IServiceCollection services, string? key = null)
    {
        if (Type.GetType(Recipes) is { } recipes)
        {
            ((ClientServices)Activator.CreateInstance(recipes)!).Add(services, key);
        }
    }

    public abstract void Add(IServiceCollection services, string? key);
}

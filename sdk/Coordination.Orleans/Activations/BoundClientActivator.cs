using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>Creates grains as Orleans does, but passes the constructor a client that is bound to the activation. Thread-safe.</summary>
internal sealed class BoundClientActivator : IGrainActivator
{
    private readonly DefaultGrainActivator _default;
    private readonly GrainConstructorArgumentFactory _arguments;
    private readonly ObjectFactory _factory;

    public BoundClientActivator(IServiceProvider services, Type grainClass)
    {
        _default = new DefaultGrainActivator(services, grainClass);
        _arguments = new GrainConstructorArgumentFactory(services, grainClass);
        _factory = ActivatorUtilities.CreateFactory(grainClass, [.. _arguments.ArgumentTypes, typeof(CoordinationClient)]);
    }

    public object CreateInstance(IGrainContext context)
    {
        var services = context.ActivationServices;
        var client = services.GetRequiredService<CoordinationClient>().ForGrain(context);
        return _factory(services, [.. _arguments.CreateArguments(context), client]);
    }

    public ValueTask DisposeInstance(IGrainContext context, object instance) => _default.DisposeInstance(context, instance);
}

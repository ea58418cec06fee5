using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace Coordination.Orleans;

/// <summary>
/// Lets the exceptions of the client and the recipes, with their causes, cross grain calls. Orleans' general codec transfers the message,
/// the stack trace and <see cref="Exception.Data"/>, where these exceptions keep their properties. The receiver needs no setup.
/// </summary>
internal static class ExceptionTypes
{
    private static readonly string[] Namespaces = ["Coordination.Client", "Coordination.Recipes", "Google.Protobuf", "Grpc.", "Polly"];

    public static void AddTo(IServiceCollection services) =>
        services.Configure<ExceptionSerializationOptions>(static options => options.SupportedNamespacePrefixes.UnionWith(Namespaces));
}

using Aspire.Hosting.ApplicationModel;
using Coordination.Aspire.Hosting;

namespace Aspire.Hosting;

/// <summary>Adds the coordinator and its proxy to Aspire applications.</summary>
public static class CoordinationBuilderExtensions
{
    /// <summary>The folder in which the images keep their data.</summary>
    private const string ContainerFolder = "/home/app";

    /// <summary>
    /// Adds a coordinator with one member. It runs as the .NET tool <c>coordinator</c> of this package's release, which is downloaded when
    /// it is first used. Each run of the application begins without data, unless <see cref="WithDataFolder"/> keeps it. In a
    /// published application, it is a container of the image <c>coordinator</c>, with a volume for its data.
    /// </summary>
    /// <param name="builder">The application.</param>
    /// <param name="name">The name of the resource, and of the connection string that other resources get by <c>WithReference</c>.</param>
    /// <param name="port">The port for clients; null for a free one.</param>
    /// <example><code>
    /// var coordination = builder.AddCoordinator("coordination");
    /// builder.AddDotnetProject("orders", "../Orders").WithReference(coordination).WaitFor(coordination);
    /// </code></example>
    public static IResourceBuilder<CoordinatorResource> AddCoordinator(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int? port = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var resource = new CoordinatorResource(name);
        if (builder.ExecutionContext.IsPublishMode)
        {
            AddContainer(builder, resource, new CoordinatorContainer(resource))
                .WithHttpEndpoint(port, targetPort: 2379, name: CoordinatorResource.ClientEndpointName)

                // Platforms with an ingress forward gRPC only to endpoints of this kind.
                .WithEndpoint(CoordinatorResource.ClientEndpointName, static endpoint => endpoint.Transport = "http2")
                .WithEnvironment("ETCD_ADVERTISE_CLIENT_URLS", resource.ClientEndpoint)
                .WithVolume($"{name}-data", ContainerFolder);
            return builder.CreateResourceBuilder(resource);
        }

        var folder = Directory.CreateTempSubdirectory("coordinator-").FullName;
        return builder.AddResource(resource)
            .WithWorkingDirectory(builder.AppHostDirectory)
            .WithHttpEndpoint(port, name: CoordinatorResource.ClientEndpointName)
            .WithHttpEndpoint(name: CoordinatorResource.PeerEndpointName)
            .WithArgs(context =>
            {
                var peer = Listen(resource.PeerEndpoint);
                AddRange(context, resource.GetToolArguments());
                Add(context, "--listen-client-urls", Listen(resource.ClientEndpoint));
                Add(context, "--advertise-client-urls", resource.ConnectionStringExpression);
                Add(context, "--listen-peer-urls", peer);
                Add(context, "--initial-advertise-peer-urls", peer);
                Add(context, "--initial-cluster", ReferenceExpression.Create($"default={peer}"));
            })
            .WithDataFolder(folder)
            .WithHttpHealthCheck("/health", endpointName: CoordinatorResource.ClientEndpointName);
    }

    /// <summary>Keeps the data of a coordinator in a folder. A published application uses a volume instead.</summary>
    /// <param name="builder">The coordinator.</param>
    /// <param name="path">The folder, relative to the project of the application.</param>
    public static IResourceBuilder<CoordinatorResource> WithDataFolder(this IResourceBuilder<CoordinatorResource> builder, string path)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.ApplicationBuilder.ExecutionContext.IsPublishMode
            ? builder
            : builder.WithEnvironment("ETCD_DATA_DIR", Path.GetFullPath(path, builder.ApplicationBuilder.AppHostDirectory));
    }

    /// <summary>
    /// Adds a proxy that routes <c>/NAME/...</c> to the instances of the service NAME in a coordinator. It runs as the .NET tool
    /// <c>coordination-proxy</c>, and starts after the coordinator. In a published application, it is a container of the image with
    /// that name.
    /// </summary>
    /// <param name="builder">The application.</param>
    /// <param name="name">The name of the resource.</param>
    /// <param name="coordinator">The coordinator in which the services are registered.</param>
    /// <param name="port">The port for requests; null for a free one.</param>
    public static IResourceBuilder<CoordinationProxyResource> AddCoordinationProxy(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, IResourceBuilder<CoordinatorResource> coordinator,
        int? port = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(coordinator);
        var resource = new CoordinationProxyResource(name);
        if (builder.ExecutionContext.IsPublishMode)
        {
            AddContainer(builder, resource, new ServerContainer(resource))
                .WithHttpEndpoint(port, targetPort: 8080, name: CoordinationProxyResource.HttpEndpointName)
                .WithHttpEndpoint(targetPort: 8081, name: CoordinationProxyResource.AdminEndpointName);
        }
        else
        {
            builder.AddResource(resource)
                .WithWorkingDirectory(builder.AppHostDirectory)
                .WithHttpEndpoint(port, name: CoordinationProxyResource.HttpEndpointName)
                .WithHttpEndpoint(name: CoordinationProxyResource.AdminEndpointName)
                .WithArgs(context =>
                {
                    AddRange(context, resource.GetToolArguments());
                    Add(context, "--listen", Listen(resource.HttpEndpoint));
                    Add(context, "--admin", Listen(resource.AdminEndpoint));

                    // The instances of an earlier run do not exist any more.
                    context.Args.Add("--state-file=");
                })
                .WithHttpHealthCheck("/readyz", endpointName: CoordinationProxyResource.AdminEndpointName);
        }

        // Not an argument, because the connection string of an existing cluster can contain a password.
        return builder.CreateResourceBuilder(resource)
            .WithEnvironment("COORDINATION_PROXY_COORDINATORS", new ConnectionStringReference(coordinator.Resource, optional: false))
            .WithOtlpExporter()
            .WaitFor(coordinator);
    }

    private static IResourceBuilder<ContainerResource> AddContainer(
        IDistributedApplicationBuilder builder, CoordinationToolResource server, ContainerResource container) =>
        server.Container = builder.AddResource(container).WithImage(server.Program, server.ToolVersion);

    /// <summary>The URL that the program listens on. Aspire forwards the public port to it.</summary>
    private static ReferenceExpression Listen(EndpointReference endpoint) =>
        ReferenceExpression.Create($"http://127.0.0.1:{endpoint.Property(EndpointProperty.TargetPort)}");

    private static void AddRange(CommandLineArgsCallbackContext context, string[] arguments)
    {
        foreach (var argument in arguments)
        {
            context.Args.Add(argument);
        }
    }

    private static void Add(CommandLineArgsCallbackContext context, string flag, ReferenceExpression value)
    {
        context.Args.Add(flag);
        context.Args.Add(value);
    }
}

// A shop as an Aspire application: three services, the coordinator in which they are registered, and the proxy for customers.
// usage: dotnet run --project examples/Shop/Shop.AppHost
using Aspire.Hosting.Dotnet;
using Shop.AppHost;

var builder = DistributedApplication.CreateBuilder(args);

var coordination = builder.AddCoordinator("coordination");
builder.AddCoordinationProxy("proxy", coordination, port: 8080);

IResourceBuilder<DotnetProjectResource>[] services =
[
    builder.AddDotnetProject("catalogue", "../Shop.Catalogue"),
    builder.AddDotnetProject("orders", "../Shop.Orders"),
    builder.AddDotnetProject("shipping", "../Shop.Shipping").WithReplicas(2),
];
foreach (var service in services)
{
    service.WithReference(coordination).WaitFor(coordination).WithHttpEndpoint().WithHttpHealthCheck("/health");
}

// Only inside this repository. Without this line, the .NET SDK downloads the servers as tools.
builder.UseBuiltServers();

builder.Build().Run();

using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Client.Tests.Samples;

/// <summary>The program of docs/guides/services.md.</summary>
public static class ServiceSamples
{
    public static async Task Program(string[] args)
    {
        // sample
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddHealthChecks();                       // add the checks of your dependencies here
        builder.Services.AddCoordination("127.0.0.1:2379").AddServiceRegistration("orders").WithHealthChecks();

        var app = builder.Build();
        app.MapGet("/", () => "Hello from orders");
        await app.RunAsync();

        // end
    }
}

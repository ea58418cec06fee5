// Takes orders for products of the catalogue, and queues them for shipping.
using System.Net;
using Coordination.Client;
using Coordination.Recipes;
using Coordination.ServiceDiscovery;

var builder = WebApplication.CreateBuilder(args);
builder.AddCoordinationClient("coordination");

// Responses link to /shipping, which is another service, so the proxy must not put /orders in front of the link.
builder.Services.AddServiceRegistration("orders", registration => registration.Metadata["proxy.rewrite"] = "false");
builder.Services.AddDistributedQueue<Order>("orders");

// HTTP clients find registered services by their names, and repeat a request whose instance is killed.
builder.Services.AddCoordinationServiceDiscovery();
builder.Services.ConfigureHttpClientDefaults(http =>
{
    http.AddStandardResilienceHandler();
    http.AddServiceDiscovery();
});

var app = builder.Build();

// The customer chooses the id, and shipping ignores an id that it has seen. So the proxy and this service can repeat an order safely.
app.MapPut("/{id:long}", async (long id, string product, HttpClient http, DistributedQueue<Order> orders, CancellationToken aborted) =>
{
    using var found = await http.GetAsync($"http://catalogue/{Uri.EscapeDataString(product)}", aborted);
    if (found.StatusCode == HttpStatusCode.NotFound)
    {
        return Results.NotFound($"The shop has no {product}.");
    }

    var order = new Order(id, product, await found.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<decimal>(aborted));
    while (true)
    {
        try
        {
            await orders.EnqueueAsync(order, cancellationToken: aborted);
            return Results.Accepted($"/shipping/{id}", order);
        }
        catch (OutcomeUnknownException)
        {
            // A member of the coordinator ended before it responded.
        }
    }
});
app.MapHealthChecks("/health");
app.Run();

/// <summary>An order for the service "shipping".</summary>
internal sealed record Order(long Id, string Product, decimal Price);

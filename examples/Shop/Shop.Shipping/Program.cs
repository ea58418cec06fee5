// Ships the orders. Several processes of this service share the work.
using Coordination.Client;
using Shop.Shipping;

var builder = WebApplication.CreateBuilder(args);
builder.AddCoordinationClient("coordination");
builder.Services.AddServiceRegistration("shipping");
builder.Services.AddQueueConsumer<Order, ShippingWork>("orders");

// Each runs in only one of the processes: the first every night, the second all the time.
builder.Services.AddScheduledJob<SalesReport>("sales-report", "0 2 * * *").BindConfiguration("SalesReport");
builder.Services.AddLeaderService<BacklogReport>("backlog-report");

var app = builder.Build();
app.MapGet("/{id:long}", async (long id, CoordinationClient client) =>
{
    var parcel = (await client.KeyValues.GetAsync($"parcels/{id}")).KeyValue;
    return parcel is null ? Results.NotFound($"Order {id} was not shipped yet.") : Results.Ok(parcel.Value.ToString());
});
app.MapHealthChecks("/health");
app.Run();

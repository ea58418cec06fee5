namespace Shop.Shipping;

/// <summary>An order, as the service "orders" enqueues it.</summary>
internal sealed record Order(long Id, string Product, decimal Price);

namespace Keelson.Samples.Orders;

internal sealed record Order(int Number, string Customer, string Item, DateTimeOffset Placed, bool IsOpen);

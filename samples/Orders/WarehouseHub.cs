using Microsoft.AspNetCore.SignalR;

namespace Keelson.Samples.Orders;

/// <summary>Its clients hear of each new order, whichever instance has taken it.</summary>
internal sealed class WarehouseHub : Hub;

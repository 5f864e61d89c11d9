// An order service with the store as its only database. Open http://127.0.0.1:5000/?ada, and watch the page:
//   dotnet run -- --urls http://127.0.0.1:5000
//   curl -X POST 'http://127.0.0.1:5000/stock/sextant?count=3'
//   curl -X POST 'http://127.0.0.1:5000/orders/1001?customer=ada&item=sextant'
//   curl -X POST http://127.0.0.1:5000/orders/1001/ship
//   keelson keys list ./data --prefix orders/
// With the connection string of the sample WebChat, three instances share all of it.
using Keelson.Caching;
using Keelson.Cluster;
using Keelson.Samples.Orders;
using Keelson.SignalR;
using Keelson.Store;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddKeelson(
    builder.Configuration.GetConnectionString("Keelson") ?? "Directory=./data;LocalAccess=Read");
builder.Services.AddKeelsonHybridCache();
builder.Services.AddSignalR().AddKeelsonBackplane();

var app = builder.Build();
HybridCache cache = app.Services.GetRequiredService<HybridCache>();
IKeelsonStore store = app.Services.GetRequiredService<IKeelsonStore>();
StoreCollection<int> stock = store.GetCollection<int>("stock/");
StoreCollection<Order> orders = store.GetCollection<Order>("orders/");
var byNumber = orders.AddIndex("number", order => order.Number, isUnique: true);
var byCustomer = orders.AddIndex("customer", order => (order.Customer, order.Placed));
var open = orders.AddIndex("open", order => order.IsOpen ? order.Customer : null);

app.MapPost("/stock/{item}", (string item, int count) => stock.ChangeAsync(item, left => left + count));

app.MapPost("/orders/{number:int}", async (int number, string customer, string item, IHubContext<WarehouseHub> hub) =>
{
    var order = new Order(number, customer, item, DateTimeOffset.UtcNow, IsOpen: true);
    try
    {
        // The order and the stock change together, so the last item is sold only once.
        bool isInStock = await store.TransactAsync(async tx =>
        {
            int left = await tx.GetAsync(stock, item);
            if (left > 0)
            {
                tx.Put(stock, item, left - 1);
                tx.Create(orders, $"{Guid.CreateVersion7()}", order);
            }

            return left > 0;
        });
        if (!isInStock)
        {
            return Results.Conflict($"no {item} is in stock");
        }
    }
    catch (UniqueIndexException)
    {
        return Results.Conflict($"there is an order {number} already");
    }

    await cache.RemoveAsync($"count/{customer}");
    await hub.Clients.All.SendAsync("Placed", order);
    return Results.Ok(order);
});

app.MapPost("/orders/{number:int}/ship", async (int number) => await byNumber.FindAsync(number) is { } found
    ? Results.Ok(await orders.ChangeAsync(found.Key, order => order! with { IsOpen = false }))
    : Results.NotFound());

// The newest twenty. The token of one page leads to the next, also on another instance.
app.MapGet("/customers/{customer}/orders", async (string customer, string? token) =>
{
    try
    {
        return Results.Ok(await byCustomer.WithFirst(customer).Descending().GetPageAsync(20, token));
    }
    catch (StoreException refusal)
        when (refusal.Error is StoreError.Malformed or StoreError.Compacted or StoreError.FutureRevision)
    {
        return Results.BadRequest("this token leads nowhere: begin at the first page");
    }
});

app.MapGet("/customers/{customer}/count", (string customer) =>
    cache.GetOrCreateAsync($"count/{customer}", stop => byCustomer.WithFirst(customer).CountAsync(stop)));

// Each browser has a query that stays current, and costs only what happens to its customer's orders.
app.MapGet("/customers/{customer}/open", (string customer) => TypedResults.ServerSentEvents(
    open.EqualTo(customer).WatchAsync(app.Lifetime.ApplicationStopping).Select(state => state.Items.Values)));

app.MapGet("/", () => Results.Content(
    """
    <!doctype html>
    <title>Open orders</title>
    <h1>Open orders</h1>
    <ul></ul>
    <script>
      new EventSource(`/customers/${location.search.slice(1) || 'ada'}/open`).onmessage = event =>
        document.querySelector('ul').replaceChildren(...JSON.parse(event.data).map(order =>
          Object.assign(document.createElement('li'), { textContent: `${order.number}: ${order.item}` })));
    </script>
    """,
    "text/html"));

app.MapHub<WarehouseHub>("/warehouse");
app.Run();

// A web application that serves PUT and GET /ships/{name} from an embedded store.
using Keelson.Store;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddKeelsonStore(builder.Configuration["data"] ?? "./my-store");
var app = builder.Build();

app.MapGet("/ships/{name}", (string name, IKeelsonStore store) =>
    store.Get($"ships/{name}") is { } ship ? Results.Text(ship.Value.ToString()) : Results.NotFound());

app.MapPut("/ships/{name}", async (string name, HttpRequest request, IKeelsonStore store) =>
{
    using var reader = new StreamReader(request.Body);
    var put = await store.PutAsync($"ships/{name}", await reader.ReadToEndAsync(request.HttpContext.RequestAborted));
    return Results.Text($"revision {put.Revision}");
});

app.Run();

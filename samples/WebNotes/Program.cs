// A web service whose store is embedded, replicated or remote, as one line of its configuration says:
//   dotnet run -- --ConnectionStrings:Keelson Endpoints=http://127.0.0.1:2379
// statefulset.yaml runs it as three replicas.
using Keelson.Cluster;
using Keelson.Store;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddKeelson(builder.Configuration.GetConnectionString("Keelson") ?? "Directory=./data");

var app = builder.Build();
StoreCollection<string> notes = app.Services.GetRequiredService<IKeelsonStore>().GetCollection<string>("notes/");
app.MapGet("/notes", () => notes.EnumerateAsync().Select(note => note.Key));
app.MapGet("/notes/{name}", async (string name) =>
    await notes.GetAsync(name) is { } text ? Results.Text(text) : Results.NotFound());
app.MapPut("/notes/{name}", async (string name, Stream body) =>
{
    using var reader = new StreamReader(body);
    await notes.PutAsync(name, await reader.ReadToEndAsync());
});
app.Run();

// A counter replicated across three web applications: stop one of them, and the others keep counting.
// Without arguments it runs alone. For three, start this command, and the same with the names b and c:
//   dotnet run -- --name a --members a=http://127.0.0.1:7001,b=http://127.0.0.1:7002,c=http://127.0.0.1:7003
using Keelson.Cluster;
using Keelson.Store;

var builder = WebApplication.CreateBuilder(args);
string name = builder.Configuration["name"] ?? "alone";
builder.Services.AddKeelsonCluster(new ClusterStoreOptions
{
    Name = name,
    Directory = builder.Configuration["directory"] ?? $"./data/{name}",
    Members = (builder.Configuration["members"] ?? "alone=http://127.0.0.1:7001").Split(',')
        .Select(member => member.Split('=')).ToDictionary(member => member[0], member => new Uri(member[1])),
});

var app = builder.Build();
app.MapGet("/", (IKeelsonStore store) => $"{store.Get("count")?.Value}");
app.MapPost("/", async (IKeelsonStore store) =>
{
    KeyValue? counted = await store.ChangeAsync("count", found => $"{int.Parse(found?.Value.ToString() ?? "0") + 1}");
    return $"{counted?.Value}";
});
app.Run();

// Chat rooms whose members may be connected to any instance. Stop one of three, and the others keep talking.
// Without arguments it runs alone. For three, start this command, and the same with 1 and 2 for each last 0:
//   dotnet run -- --urls http://127.0.0.1:5000 \
//     --ConnectionStrings:Keelson 'Replicas=3;Address=http://127.0.0.1:700{n};Ordinal=0;Directory=./data/0'
using Keelson.Cluster;
using Keelson.Samples.WebChat;
using Keelson.SignalR;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddKeelson(builder.Configuration.GetConnectionString("Keelson") ?? "Directory=./data/alone");
builder.Services.AddSignalR().AddKeelsonBackplane();

var app = builder.Build();
app.MapHub<ChatHub>("/chat");
app.Run();

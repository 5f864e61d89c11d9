// An operator with a kind of its own: every Greeting gets a config map with its text, and keeps it.
using Keelson.Operators;
using Keelson.Samples.Operator;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

var builder = WebApplication.CreateSlimBuilder(args);
// The host's configuration also has the variable KUBECONFIG, which may be empty or a list.
var settings = new ConfigurationBuilder().AddCommandLine(args).Build();
Greeter.AddTo(builder.Services.AddOperator("greeter", options => options.Kubeconfig = settings["kubeconfig"]));
builder.Services.AddHealthChecks().AddOperatorCheck();

await using var app = builder.Build();
if (settings["manifests"] is { } image)
{
    app.WriteOperatorManifests(Console.Out, new() { Image = image, HealthPath = "/healthz" });
    return;
}

app.MapHealthChecks("/healthz");
await app.RunAsync();

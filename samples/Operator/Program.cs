// An operator with a kind of its own: every Greeting gets a config map with its text, and keeps it.
using Keelson.Operators;
using Keelson.Samples.Operator;
using Microsoft.Extensions.Hosting;

var builder = Host.CreateApplicationBuilder();
Greeter.AddTo(builder.Services.AddOperator("greeter", options => options.Kubeconfig = args.FirstOrDefault()));
await builder.Build().RunAsync();

using Keelson.Objects.CoreV1;
using Keelson.Operators;
using Keelson.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NUnit.Framework;

namespace Keelson.Samples.Operator.Tests;

public sealed class GreeterTests
{
    private const string Hi = "{apiVersion: example.com/v1, kind: Greeting, metadata: {name: hi}, spec: {whom: crew}}";

    [Test]
    public async Task Greeting_Created_IsSaid()
    {
        await using var cluster = await TestCluster.StartAsync();
        using var greeter = await StartGreeterAsync(cluster);

        await cluster.ApplyAsync(Hi);

        await cluster.WaitForAsync<Greeting>("default", "hi", greeting => greeting.Status?.Said == "ahoy, crew");
    }

    [Test]
    public async Task Map_IsRepaired_AndGoesWithItsGreeting()
    {
        await using var cluster = await TestCluster.StartAsync();
        using var greeter = await StartGreeterAsync(cluster);
        await cluster.ApplyAsync(Hi);
        await cluster.WaitForAsync<ConfigMap>("default", "hi");

        await cluster.ApplyAsync("{apiVersion: v1, kind: ConfigMap, metadata: {name: hi}, data: {text: go away}}");
        await cluster.WaitForAsync<ConfigMap>("default", "hi", map => map.Data!["text"] == "ahoy, crew");

        await cluster.Client.DeleteAsync<Greeting>("default", "hi");
        await cluster.WaitForDeletionAsync<ConfigMap>("default", "hi");
    }

    private static Task<IHost> StartGreeterAsync(TestCluster cluster) => new HostBuilder()
        .ConfigureServices(services =>
            Greeter.AddTo(services.AddSingleton(cluster.Client).AddSingleton(cluster.Clock).AddOperator("greeter")))
        .StartAsync();
}

using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Keelson.Objects.CoreV1;

namespace Keelson.Client.Tests;

/// <summary>Goal: the operators in the documentation work.</summary>
[Category("Long")]
public sealed partial class OperatorSampleTests
{
    [Test]
    public async Task Sample_GreetsNamespaces_AndRepairsWhatOthersChange()
    {
        await using TestServer server = await TestServer.StartAsync();
        ApiClient client = server.Connect();
        using var sample = KeelsonProcess.StartSample("NamespaceOperator", server.KubeconfigPath);
        Namespace fleet = await client.GetAsync<Namespace>("", "default");
        fleet.Metadata.Labels = new Dictionary<string, string> { ["greeting"] = "ahoy" };
        await client.UpdateAsync(fleet);
        ConfigMap map = await FindAsync(client, "ahoy");
        map.Data!["text"] = "good day";
        await client.UpdateAsync(map);
        await FindAsync(client, "ahoy");
        await client.DeleteAsync(map);
        await FindAsync(client, "ahoy");
        Assert.That(sample.HasExited, Is.False);
    }

    [Test]
    public async Task Sample_InstallsItsKind_AndKeepsAMapForEachGreeting()
    {
        await using TestServer server = await TestServer.StartAsync();
        ApiClient client = server.Connect();
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        using var sample = KeelsonProcess.StartSample(
            "Operator", "--kubeconfig", server.KubeconfigPath, "--urls", "http://127.0.0.1:0");
        while (!(await client.DiscoverAsync(limit.Token)).Any(static kind => kind.Name == nameof(Greeting)))
        {
            await Task.Delay(20, limit.Token);
        }

        Greeting created = await client.CreateAsync(
            new Greeting { Metadata = { Namespace = "default", Name = "greeting" }, Spec = new("crew") });
        ConfigMap map = await FindAsync(client, "ahoy, crew");
        Assert.That(map.Metadata.OwnerReferences![0].Uid, Is.EqualTo(created.Metadata.Uid));
        map.Data!["text"] = "good day";
        await client.UpdateAsync(map);
        await FindAsync(client, "ahoy, crew");
        await client.PatchAsync(created, """{"spec":{"word":"hello"}}"""u8.ToArray(), PatchType.Merge);
        await FindAsync(client, "hello, crew");
        while ((await client.GetAsync<Greeting>("default", "greeting", limit.Token)).Status?.Said != "hello, crew")
        {
            await Task.Delay(20, limit.Token);
        }
    }

    [TestCase("Operator/Greeting.cs")]
    [TestCase("Operator/Greeter.cs")]
    [TestCase("Operator/Program.cs")]
    public void Guide_ShowsTheSample(string file)
    {
        string sample = File.ReadAllText(Path.Combine(Root(), "samples", file));
        string shown = File.ReadAllText(Path.Combine(Root(), "docs/kubernetes/operators.md"));
        Assert.That(shown, Does.Contain(sample[(sample.IndexOf('\n') + 1)..]));
    }

    private static async Task<ConfigMap> FindAsync(ApiClient client, string text)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (true)
        {
            if (await client.FindAsync<ConfigMap>("default", "greeting", limit.Token) is { } map
                && map.Data!["text"] == text)
            {
                return map;
            }

            await Task.Delay(20, limit.Token);
        }
    }

    private static string Root([CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "..", ".."));

    /// <summary>Without the default, which has to come from the sample's definition.</summary>
    [CustomKind<GreetingJson>("example.com/v1")]
    private sealed class Greeting : CustomResource<Greeting, Wish, Report>;

    private sealed record Wish(string Whom);

    private sealed record Report(string Said);

    [JsonSerializable(typeof(Wish)), JsonSerializable(typeof(Report))]
    private sealed partial class GreetingJson : JsonSerializerContext;
}

using System.Net;
using System.Text.RegularExpressions;

namespace Keelson.Cli.Tests;

/// <summary>The sample of a web program with a store inside.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
public sealed partial class WebSampleTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task Sample_StoppedAndStarted_StillHasWhatItWasTold()
    {
        var beagle = new Uri("ships/beagle", UriKind.Relative);
        await ServeAsync(async client =>
        {
            Assert.That((await client.GetAsync(beagle)).StatusCode, Is.EqualTo(HttpStatusCode.NotFound));
            using var content = new StringContent("at anchor");
            HttpResponseMessage put = await client.PutAsync(beagle, content);
            Assert.That(await put.Content.ReadAsStringAsync(), Is.EqualTo("revision 2"));
        });
        await ServeAsync(async client =>
            Assert.That(await client.GetStringAsync(beagle), Is.EqualTo("at anchor")));
    }

    private async Task ServeAsync(Func<HttpClient, Task> use)
    {
        string data = Path.Combine(_directory, "data");
        using var sample = KeelsonProcess.StartSample("WebStore", "--urls", "http://127.0.0.1:0", "--data", data);
        string line = await sample.WaitForLineAsync("Now listening on");
        using var client = new HttpClient { BaseAddress = new Uri(Address().Match(line).Value) };
        await use(client);
        sample.Terminate();
        Assert.That(await sample.WaitForExitAsync(), Is.Zero, () => sample.Text);
    }

    [GeneratedRegex("http://127.0.0.1:[0-9]+")]
    private static partial Regex Address();
}

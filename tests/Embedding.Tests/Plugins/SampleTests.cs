using System.Net.ServerSentEvents;
using Keelson.Processes;
using Keelson.Wire;

namespace Keelson.Embedding.Tests.Plugins;

/// <summary>Goal: the samples work, as programs of their own.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
public sealed class SampleTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task LiveSettings_Run_SeesTheChange()
    {
        using var sample = KeelsonProcess.StartSample("LiveSettings", _directory);
        string printed = (await sample.WaitForEndAsync()).Output;
        Assert.That(printed, Is.EqualTo("It begins with ahoy\nIt continues with good day\n"));
    }

    [Test]
    public async Task LogsAndMetrics_Run_TellsWhatTheStoreDid()
    {
        using var sample = KeelsonProcess.StartSample("LogsAndMetrics", _directory);
        string printed = (await sample.WaitForEndAsync()).Output;
        Assert.That(printed, Does.Contain($"Keelson.Store[1] Opened the store in {_directory} at revision 1\n"));
        Assert.That(printed, Does.Contain("keelson.store.puts: 1\n").And.Contains("keelson.store.revision: 2\n"));
    }

    [Test]
    public async Task WebSession_StartedAgain_StillKnowsItsVisitor()
    {
        using var browser = new HttpClient();
        string[] arguments = [$"--Keelson:Directory={_directory}", "--urls=http://127.0.0.1:0"];
        for (int run = 0; run < 2; run++)
        {
            using var sample = KeelsonProcess.StartSample("WebSession", arguments);
            string address = await ReadAddressAsync(sample);
            Assert.That(await browser.GetStringAsync($"{address}/health"), Is.EqualTo("Healthy"));
            Assert.That(await browser.GetStringAsync(address), Is.EqualTo($"visit {(run * 2) + 1}"));
            Assert.That(await browser.GetStringAsync(address), Is.EqualTo($"visit {(run * 2) + 2}"));
        }
    }

    [Test]
    public async Task Orders_PlacedAndShipped_ShowOnTheLivePage()
    {
        using var sample = KeelsonProcess.StartSample(
            "Orders", $"--ConnectionStrings:Keelson=Directory={_directory}", "--urls=http://127.0.0.1:0");
        using var client = new HttpClient { BaseAddress = new Uri(await ReadAddressAsync(sample)) };
        async Task<int> PostAsync(string path) => (int)(await client.PostAsync(path, content: null)).StatusCode;
        await using Stream live = await client.GetStreamAsync("/customers/ada/open");
        await using IAsyncEnumerator<SseItem<string>> states =
            SseParser.Create(live).EnumerateAsync().GetAsyncEnumerator();
        async Task<string> NextAsync() => await states.MoveNextAsync() ? states.Current.Data : "the end";
        Assert.That((await NextAsync(), await client.GetStringAsync("/customers/ada/count")), Is.EqualTo(("[]", "0")));

        await Task.WhenAll(PostAsync("/stock/sextant?count=1"), PostAsync("/stock/rope?count=1"));
        Assert.That(await PostAsync("/orders/7?customer=ada&item=sextant"), Is.EqualTo(200));
        Assert.That(await PostAsync("/orders/8?customer=bob&item=sextant"), Is.EqualTo(409));
        Assert.That(await PostAsync("/orders/7?customer=bob&item=rope"), Is.EqualTo(409));
        Assert.That(await PostAsync("/orders/9?customer=bob&item=rope"), Is.EqualTo(200));
        Assert.That(await NextAsync(), Does.Contain("sextant"));
        Assert.That(await PostAsync("/orders/7/ship"), Is.EqualTo(200));
        Assert.That((await NextAsync(), await client.GetStringAsync("/customers/ada/count")), Is.EqualTo(("[]", "1")));
        Assert.That(await client.GetStringAsync("/customers/ada/orders"), Does.Contain("\"isOpen\":false"));
    }

    [Test]
    [RetryOnTakenPort]
    public async Task ClusterCounter_OneOfThreeIsKilled_GoesOnCounting()
    {
        string members = string.Join(
            ',', "abc".Select(static name => $"{name}=http://127.0.0.1:{LoopbackPort.FindFree()}"));
        KeelsonProcess[] programs =
        [
            .. "abc".Select(name => KeelsonProcess.StartSample(
                "ClusterCounter", $"--name={name}", $"--members={members}", $"--directory={_directory}/{name}",
                "--urls=http://127.0.0.1:0")),
        ];
        try
        {
            string[] addresses = await Task.WhenAll(programs.Select(ReadAddressAsync));
            using var client = new HttpClient();
            int before = await CountAsync(client, addresses, last: 0);
            Assert.That(before, Is.EqualTo(addresses.Length), "each program counts further");
            programs[0].Kill();
            int after = await CountAsync(client, addresses[1..], before);
            Assert.That(after, Is.GreaterThanOrEqualTo(before + 2), "nothing that was counted is lost");
        }
        finally
        {
            Array.ForEach(programs, static program => program.Dispose());
        }
    }

    /// <summary>Counts once through each program; again where no response came: the leader may have changed.</summary>
    private static async Task<int> CountAsync(HttpClient client, string[] addresses, int last)
    {
        foreach (string address in addresses)
        {
            HttpResponseMessage response;
            do
            {
                response = await client.PostAsync(address, content: null);
            }
            while (!response.IsSuccessStatusCode);

            int count = int.Parse(await response.Content.ReadAsStringAsync(), CultureInfo.InvariantCulture);
            Assert.That(count, Is.GreaterThan(last));
            last = count;
        }

        return last;
    }

    private static async Task<string> ReadAddressAsync(KeelsonProcess sample)
    {
        const string Before = "Now listening on: ";
        return (await sample.WaitForLineAsync(Before)).Split(Before)[1];
    }
}

using System.Diagnostics;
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
        using Process sample = Start("LiveSettings", _directory);
        string printed = await sample.StandardOutput.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(1));
        Assert.That(printed, Is.EqualTo("It begins with ahoy\nIt goes on with good day\n"));
    }

    [Test]
    public async Task LogsAndMetrics_Run_TellsWhatTheStoreDid()
    {
        using Process sample = Start("LogsAndMetrics", _directory);
        string printed = await sample.StandardOutput.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(1));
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
            using Process sample = Start("WebSession", arguments);
            try
            {
                string address = await ReadAddressAsync(sample);
                Assert.That(await browser.GetStringAsync($"{address}/health"), Is.EqualTo("Healthy"));
                Assert.That(await browser.GetStringAsync(address), Is.EqualTo($"visit {(run * 2) + 1}"));
                Assert.That(await browser.GetStringAsync(address), Is.EqualTo($"visit {(run * 2) + 2}"));
            }
            finally
            {
                sample.Kill();
                await sample.WaitForExitAsync();
            }
        }
    }

    [Test]
    [RetryOnTakenPort]
    public async Task ClusterCounter_OneOfThreeIsKilled_GoesOnCounting()
    {
        string members = string.Join(
            ',', "abc".Select(static name => $"{name}=http://127.0.0.1:{LoopbackPort.FindFree()}"));
        Process[] programs =
        [
            .. "abc".Select(name => Start(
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
            Array.ForEach(programs, static program => program.Kill());
            await Task.WhenAll(programs.Select(static program => program.WaitForExitAsync()));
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

    private static async Task<string> ReadAddressAsync(Process sample)
    {
        const string Before = "Now listening on: ";
        while (await sample.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(1)) is { } line)
        {
            if (line.IndexOf(Before, StringComparison.Ordinal) is var at and >= 0)
            {
                return line[(at + Before.Length)..];
            }
        }

        throw new InvalidOperationException($"the sample ended: {await sample.StandardError.ReadToEndAsync()}");
    }

    /// <summary>From where it was built.</summary>
    private static Process Start(string name, params string[] arguments)
    {
        var folder = new DirectoryInfo(TestContext.CurrentContext.TestDirectory);
        string project = $"Keelson.Samples.{name}";
        string program = Path.Combine(folder.Parent!.Parent!.FullName, project, folder.Name, $"{project}.dll");
        return Process.Start(new ProcessStartInfo("dotnet", [program, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
    }
}
